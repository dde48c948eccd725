package dev.quoin.api.providers;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The service through which a new member gets the providers of its cluster's deployment before it creates its log. The rest of a
 * deployment is read through the member, which is too late for a provider. The methods are thread-safe, and do not block.
 */
@ProviderType
public interface DeployedProviders {

    /** The beginning of a non-empty result of {@link #awaited}. */
    String WAITING = "waiting for the providers of the cluster's deployment";

    /**
     * Asks the other members whether their deployment has providers that this member lacks. If so, {@link #awaited} names them from then on.
     *
     * @param peerUrls those of the other members, by their IDs
     */
    CompletableFuture<Boolean> areMissing(long clusterId, Map<Long, List<String>> peerUrls);

    /**
     * Returns which providers the member must wait for, or the empty string. The first call that names any starts their installation, so
     * the caller must have closed its files.
     */
    String awaited();
}
