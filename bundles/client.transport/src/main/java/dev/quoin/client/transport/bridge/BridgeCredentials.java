package dev.quoin.client.transport.bridge;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** gRPC's {@code CallCredentials}. */
public interface BridgeCredentials {
    /** Calls either {@code apply} or {@code fail}, at once or later. */
    void applyRequestMetadata(
            Request request, Executor executor, Consumer<List<Header>> apply, Consumer<CallStatus> fail);

    /** What only the transport knows of a call. The security level is the name of a {@code SecurityLevel}. */
    record Request(String securityLevel, String authority, ConnectionAttributes connection) {}
}
