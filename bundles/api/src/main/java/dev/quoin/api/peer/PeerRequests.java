package dev.quoin.api.peer;

import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * An HTTP client for other members' peer ports, which uses the peer TLS settings. It is thread-safe, and does not
 * block.
 */
@ConsumerType
public interface PeerRequests {

    /**
     * Sends a request. The future fails with a {@link java.io.IOException} if no response arrives in time. It completes
     * on a network event loop, so dependent actions must not block.
     */
    CompletableFuture<PeerResponse> send(PeerRequest request);
}
