package dev.quoin.api.discovery;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Finds the members of a cluster through a discovery service or DNS SRV records.
 *
 * <p>The methods do not block. Their futures fail with a {@link DiscoveryException}. An unreachable discovery service
 * is retried until the caller cancels the future.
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

    /**
     * Looks up the members as {@link #join} does, but without registering a member. A DNS record that matches one of
     * the peer URLs gets the given name.
     *
     * @return the members, in the form of {@code --initial-cluster}
     */
    CompletableFuture<String> members(DiscoverySettings settings, String name, List<String> peerUrls);

    /**
     * Looks up the {@code _etcd-client-ssl} and {@code _etcd-client} SRV records of a domain.
     *
     * @param serviceName the suffix of the SRV service name, or the empty string for none
     */
    CompletableFuture<List<SrvRecord>> clientEndpoints(String domain, String serviceName);
}
