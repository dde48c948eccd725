package dev.quoin.calls;

import dev.quoin.api.operations.Absence;
import dev.quoin.api.server.Member;
import dev.quoin.common.errors.SafeCaller;
import io.netty.util.concurrent.EventExecutor;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds client requests while the member starts or is restarted by an update. Requests are not held if the member has
 * failed, is stopping or lacks a bundle.
 *
 * <p>Waiting requests poll the member. A service event would reach them only after other bundles' listeners, which may
 * block.
 *
 * <p>gRPC calls, the JSON gateway, v2, {@code /debug/pprof} and third parties' routes wait until their deadline, or
 * until the client disconnects. They count against the memory budget, and get {@code UNAVAILABLE} or status 503 beyond
 * it. {@code /version} answers as soon as the store is open, {@code /metrics} answers as usual, and {@code /health} and
 * the console say what the member waits for.
 */
public final class ReadinessGate {
    /** The error for a request that does not fit the memory budget while the gate is closed. */
    public static final String FULL = "the member is starting, and too many requests wait for it; try another member";

    private static final Logger LOG = LoggerFactory.getLogger(ReadinessGate.class);

    private static final int POLL_MILLIS = 10;

    /** The interval grows by a millisecond for this many waiters, so that polling does not slow the start. */
    private static final int WAITERS_PER_MILLI = 100;

    private final Supplier<@Nullable Member> member;
    private final Supplier<@Nullable Absence> absence;
    private final AtomicInteger count = new AtomicInteger();

    /** The waiters of each event loop that has a poll scheduled. Each set is confined to its loop. */
    private final Map<EventExecutor, Set<Waiter>> waiters = new ConcurrentHashMap<>();

    public ReadinessGate(Supplier<@Nullable Member> member, Supplier<@Nullable Absence> absence) {

        this.member = member;
        this.absence = absence;
    }

    /** Whether requests have to wait for the member. */
    public boolean closed() {
        Member present = member.get();
        if (present == null) {
            return replacing();
        }
        // serving() is checked twice: the member may have become ready before waitingFor() was read.
        return !present.serving() && (!present.waitingFor().isEmpty() || replacing()) && !present.serving();
    }

    /**
     * Whether new gRPC connections wait too. While a bundle is missing they do not, so that their calls fail with an
     * error that names the bundle.
     */
    public boolean closedToConnections() {
        Absence known = absence.get();
        return closed()
                && (known == null || known.replacing() || known.missing().isEmpty());
    }

    /** Whether a bundle is being replaced, so that a missing handler will be back in a moment. */
    public boolean replacing() {
        Absence known = absence.get();
        return known != null && known.replacing();
    }

    /** Names the missing bundles and how to restore them; empty if none is missing. */
    public String absenceReason() {
        Absence known = absence.get();
        return known == null ? "" : known.reason();
    }

    public int waiting() {
        return count.get();
    }

    /**
     * Holds a request, which keeps its memory charge meanwhile. Must be called on {@code loop}.
     *
     * @param resume runs once, on {@code loop}, when {@code waits} has become false
     */
    public Waiter hold(EventExecutor loop, BooleanSupplier waits, Runnable resume) {
        Waiter waiter = new Waiter(loop, waits, resume);

        Set<Waiter> ofLoop = waiters.get(loop);
        if (ofLoop == null) {
            // Drops the waiters of terminated loops, whose connections are closed.
            waiters.keySet().removeIf(EventExecutor::isTerminated);
            ofLoop = new LinkedHashSet<>();
            waiters.put(loop, ofLoop);
            schedule(loop, ofLoop);
        }
        ofLoop.add(waiter);
        count.incrementAndGet();
        return waiter;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a poll catches what its waiters throw
    private void schedule(EventExecutor loop, Set<Waiter> ofLoop) {
        loop.schedule(() -> poll(loop, ofLoop), POLL_MILLIS + ofLoop.size() / WAITERS_PER_MILLI, TimeUnit.MILLISECONDS);
    }

    private void poll(EventExecutor loop, Set<Waiter> ofLoop) {
        for (Waiter waiter : List.copyOf(ofLoop)) {
            SafeCaller.run(
                    () -> {
                        if (ofLoop.contains(waiter) && !waiter.waits.getAsBoolean()) {
                            waiter.cancel();
                            waiter.resume.run();
                        }
                    },
                    e -> {
                        LOG.error("failed to resume a waiting request", e);
                        waiter.cancel();
                    });
        }
        if (ofLoop.isEmpty()) {
            waiters.remove(loop);
        } else {
            schedule(loop, ofLoop);
        }
    }

    /** A request that waits. Confined to its event loop. */
    public final class Waiter {
        private final EventExecutor loop;
        private final BooleanSupplier waits;
        private final Runnable resume;

        private Waiter(EventExecutor loop, BooleanSupplier waits, Runnable resume) {
            this.loop = loop;
            this.waits = waits;
            this.resume = resume;
        }

        /** Ends the wait without resuming the request. */
        public void cancel() {

            Set<Waiter> ofLoop = waiters.get(loop);
            if (ofLoop != null && ofLoop.remove(this)) {
                count.decrementAndGet();
            }
        }
    }
}
