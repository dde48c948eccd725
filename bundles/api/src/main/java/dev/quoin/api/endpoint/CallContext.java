package dev.quoin.api.endpoint;

import dev.quoin.api.memory.Charge;
import io.grpc.Context;

/** What the endpoint tells a gRPC service while a call starts: in an interceptor, or in {@code ServerCallHandler.startCall}. */
public final class CallContext {
    /** The key of {@link #memory}. */
    public static final Context.Key<Charge> MEMORY = Context.key("quoin-memory");

    private CallContext() {}

    /**
     * The call's part of the memory budget, which is given back when the call ends. It covers the call, its request and its unread
     * responses; a request of a stream only until the service has taken it. A service adds what else it builds or keeps.
     */
    public static Charge memory() {
        Charge charge = MEMORY.get();
        return charge == null ? Charge.uncounted() : charge;
    }
}
