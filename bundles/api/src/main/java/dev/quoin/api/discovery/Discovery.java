package dev.quoin.api.discovery;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Runs discovery. The methods return at once. Their futures fail with a {@link DiscoveryException}, and cancelling one ends
 * its work. An unreachable discovery service is retried until then.
 */
@ProviderType
public interface Discovery {

    /**
     * Registers a new member and waits until the cluster is complete.
     *
     * @param memberId the ID that the member has under {@link DiscoverySettings#clusterToken}
     * @return the members, in the form of {@code --initial-cluster}
     */
    CompletableFuture<String> join(DiscoverySettings settings, long memberId, String name, List<String> peerUrls);

    /** As {@link #join}, but registers nothing. DNS records that match one of the peer URLs get the given name. */
    CompletableFuture<String> members(DiscoverySettings settings, String name, List<String> peerUrls);

    /** The {@code _etcd-client-ssl} and {@code _etcd-client} records of a domain; {@code serviceName} may be empty. */
    CompletableFuture<List<SrvRecord>> clientEndpoints(String domain, String serviceName);
}
