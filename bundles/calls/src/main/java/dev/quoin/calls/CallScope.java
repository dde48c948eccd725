package dev.quoin.calls;

import io.netty.util.concurrent.EventExecutor;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** The calls in progress that one bundle serves; closing the scope ends them. Thread-safe. */
public final class CallScope implements AutoCloseable {
    /** How long {@link #close} waits for the calls that {@linkplain Call#drains drain}. */
    private static final long DRAIN_MILLIS_MAX = 250;

    /** How long {@link #close} then waits for the event loops to end the remaining calls. */
    private static final long END_MILLIS_MAX = 2_000;

    /** A call in progress. */
    public interface Call {
        EventExecutor loop();

        /** Whether the call is likely to finish shortly by itself, as a unary call does. */
        boolean drains();

        /** Ends the call for both client and service, and leaves the scope. Called on {@link #loop}. */
        void end();
    }

    private final Set<Call> calls = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /** Adds a call; false if the scope is closed. */
    public boolean enter(Call call) {
        calls.add(call);
        if (closed) {
            calls.remove(call);
            return false;
        }
        return true;
    }

    public void leave(Call call) {
        calls.remove(call);
    }

    /** Ends all calls, and returns when none of them can run the bundle's code any more. */
    @Override
    public void close() {
        closed = true;
        end(call -> !call.drains());
        awaitEmpty(DRAIN_MILLIS_MAX);
        end(call -> true);
        awaitEmpty(END_MILLIS_MAX);
    }

    private void end(Predicate<Call> chosen) {
        for (Call call : calls) {
            if (!chosen.test(call)) {
                continue;
            }
            try {
                call.loop().execute(() -> {
                    if (calls.contains(call)) {
                        call.end();
                    }
                });
            } catch (RejectedExecutionException loopEnded) {
                leave(call);
            }
        }
    }

    private void awaitEmpty(long millis) {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        while (!calls.isEmpty() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }
}
