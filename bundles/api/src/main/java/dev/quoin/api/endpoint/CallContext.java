package dev.quoin.api.endpoint;

import dev.quoin.api.memory.Charge;
import org.jspecify.annotations.Nullable;

/**
 * Gives a gRPC service access to the memory charge of a call. The context is thread-local and is set only while the
 * call starts, so read it in an interceptor or in {@code ServerCallHandler.startCall}.
 */
public final class CallContext {
    private static final ThreadLocal<@Nullable Charge> MEMORY = new ThreadLocal<>();

    private CallContext() {}

    /**
     * Returns the current call's charge against the memory budget, or an uncounted charge if no call is starting. The
     * endpoint closes the charge when the call ends.
     *
     * <p>The charge covers the call, its request and its unread responses. A streamed request is covered only until it
     * is delivered to the service. The service must add any other memory that it allocates or keeps.
     */
    public static Charge memory() {
        Charge charge = MEMORY.get();
        return charge == null ? Charge.uncounted() : charge;
    }

    /**
     * Runs the task that starts a call on the current thread, while {@link #memory} returns the given charge.
     * Transports call this method; services do not need it.
     */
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
