package dev.quoin.api.endpoint;

import dev.quoin.api.memory.Charge;
import org.jspecify.annotations.Nullable;

/** What the endpoint tells a gRPC service while a call starts: in an interceptor, or in {@code ServerCallHandler.startCall}. */
public final class CallContext {
    private static final ThreadLocal<@Nullable Charge> MEMORY = new ThreadLocal<>();

    private CallContext() {}

    /**
     * The call's part of the memory budget, which is given back when the call ends. It covers the call, its request and its unread
     * responses; a request of a stream only until the service has taken it. A service adds what else it builds or keeps.
     */
    public static Charge memory() {
        Charge charge = MEMORY.get();
        return charge == null ? Charge.uncounted() : charge;
    }

    /** For a transport: starts a call, during which {@link #memory} is the given charge. */
    public static void start(Charge memory, Runnable start) {
        Charge outer = MEMORY.get();
        MEMORY.set(memory);
        try {
            start.run();
        } finally {
            MEMORY.set(outer);
        }
    }
}
