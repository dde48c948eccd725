package dev.quoin.api.peer;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ProviderType;

/** Plain HTTP requests to other members' peer ports, over their TLS. Any thread; does not block. */
@ProviderType
public interface PeerRequests {

    /**
     * Sends one request. Completes exceptionally with {@link java.io.IOException} when no answer came in time, on an event
     * loop: dependants must not block.
     */
    CompletableFuture<PeerResponse> send(PeerRequest request);

    /**
     * Sends several requests to the same peer URL without waiting for the responses in between, on one connection if the provider
     * can. The other member may serve them one after another, and may receive a request twice, so each must be quick and idempotent.
     *
     * @return a future for each request, in the same order, which completes as that of {@link #send} does
     * @since 1.1
     */
    default List<CompletableFuture<PeerResponse>> sendPipelined(List<PeerRequest> requests) {
        return requests.stream().map(this::send).toList();
    }
}
