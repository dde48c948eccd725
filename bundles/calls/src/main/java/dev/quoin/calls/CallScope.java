package dev.quoin.calls;

import io.netty.util.concurrent.EventExecutor;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** The calls that one bundle serves between its start and its stop. Any thread. */
public final class CallScope implements AutoCloseable {
    /** How long calls that end by themselves may go on after the bundle has stopped. */
    private static final long DRAIN_MILLIS_MAX = 250;

    /** How long the event loops may take to end the others. */
    private static final long END_MILLIS_MAX = 2_000;

    /** A call in progress. */
    public interface Call {
        EventExecutor loop();

        /** Whether it is likely to end by itself in a moment. */
        boolean drains();

        /** Tells the client and the bundle that the call is over, and leaves the scope. On the call's loop. */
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
