package dev.quoin.calls;

import dev.quoin.api.trial.CallCounter;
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
    private final CallCounter counter;
    /** Quoin's own services are not timed, because that would slow down every request. */
    private final boolean timed;

    /** Creates a scope for a service of Quoin itself. */
    public CallScope() {
        this("dev.quoin.calls");
    }

    CallScope(String bundle) {
        counter = new CallCounter(CallCounter.Kind.ENDPOINT, bundle);
        timed = !bundle.startsWith("dev.quoin.");
    }

    public CallCounter counter() {
        return counter;
    }

    /** Notes that this thread runs the bundle's code until it calls {@link #returned}. */
    public void calling() {
        if (timed) {
            counter.enter();
        }
    }

    public void returned() {
        if (timed) {
            counter.leave();
        }
    }

    /** Adds a call; false if the scope is closed. */
    public boolean enter(Call call) {
        counter.count();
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
