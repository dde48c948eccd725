package dev.quoin.server.access.filter;

import dev.quoin.api.filter.RequestFilter;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.FilterState.Condition;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.trial.CallCounter;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.server.concurrent.MemberExecutors;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls one filter on threads of its own. Each user has a queue and a few of the threads, and users take turns, so a flood delays
 * and overflows only its sender's queue. Any thread.
 *
 * <p>Time is counted in ticks of a timer, so that a pause of the whole process makes no filter late. A late filter is not
 * interrupted: it may be reading the backend.
 *
 * <p>A request is refused if the filter takes more than a second, or keeps it waiting in the queue for three seconds. A
 * user with four calls that have not returned is refused, and other users are still served. The filter is {@code hung}
 * when such calls occupy all 16 threads, or four without authentication.
 */
final class FilterRunner implements AutoCloseable {
    static final int USER_THREADS_MAX = 4;
    static final int USER_WAITING_MAX = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(FilterRunner.class);
    private static final int THREADS = 16;
    private static final int TURNS_WAITING_MAX = 4_096 * USER_THREADS_MAX;
    private static final long TICK_MILLIS = 100;
    private static final int RUNNING_TICKS_MAX = 10;
    private static final int WAITING_TICKS_MAX = 30;
    private static final int HUNG_TICKS_MIN = 30;
    private static final int WARNING_TICKS_MIN = 50;

    final CallCounter calls;

    private final RequestFilter filter;
    private final String name;
    private final FilterCounts counts;
    private final MemberExecutors.Pool pool;
    private final MemberExecutors.Timer timer;
    private final RefusalPacer pacer;

    // Guarded by this. The thread that removes a check from a queue or from running answers it.
    private final Map<String, UserQueue> queues = new HashMap<>();
    private final Set<Check> running = new HashSet<>();

    /** The checks whose call has not returned, also those that were refused as late. */
    private final Set<Check> onThreads = new HashSet<>();

    private long ticks;
    /** The number of ticks at which a thread was in the filter's code. */
    private long busyTicks;

    /** The last tick at which a request that had been held left a queue. The filter is not to blame for the wait behind those. */
    private long backlogTick = -2 * WAITING_TICKS_MAX;

    private long warnedAt = -WARNING_TICKS_MIN;
    private boolean closed;

    private static final class Check {
        final Passage passage;
        long firstTick;
        long lastTick;
        long busyTicksBefore;

        Check(Passage passage) {
            this.passage = passage;
        }
    }

    private static final class UserQueue {
        final String user;
        final Queue<Check> waiting = new ArrayDeque<>();

        /** The number of this user's tasks in the pool, queued or running. */
        int turns;

        UserQueue(String user) {
            this.user = user;
        }
    }

    FilterRunner(RequestFilter filter, String bundle, FilterCounts counts, MemberExecutors executors) {
        this.calls = new CallCounter(CallCounter.Kind.FILTER, bundle);
        this.filter = filter;
        this.counts = counts;
        this.name = filter.getClass().getName();
        this.pool = executors.pool("quoin-filter", THREADS, TURNS_WAITING_MAX);
        this.timer = executors.timer("quoin-filter-timer");
        this.pacer = new RefusalPacer(task -> timer.after(RefusalPacer.PAUSE_MILLIS, task));
        timer.every(TICK_MILLIS, this::refuseLate);
    }

    String name() {
        return name;
    }

    /** Lets the request proceed, defers it or fails it, once. After {@link #close} it proceeds without having passed this filter. */
    void submit(Passage passage) {
        enqueue(new Check(passage)).run();
    }

    /** {@code ACTIVE}, {@code DEGRADED} or {@code HUNG}. */
    synchronized Condition condition() {
        List<ClientRequest> hung = onThreads.stream()
                .filter(check -> ticks - check.firstTick >= HUNG_TICKS_MIN)
                .map(check -> check.passage.request)
                .toList();
        // Without authentication all clients are one user.
        long ofAllClients = hung.stream()
                .filter(request -> request.isRoot() && request.user().isEmpty())
                .count();
        if (hung.size() == THREADS || ofAllClients == USER_THREADS_MAX) {
            return Condition.HUNG;
        }
        return hung.isEmpty() ? Condition.ACTIVE : Condition.DEGRADED;
    }

    /** Queues a check, and returns an action to run outside the lock. */
    private synchronized Runnable enqueue(Check check) {
        if (closed) {
            return check.passage::proceed;
        }
        UserQueue queue = queues.computeIfAbsent(check.passage.request.user(), UserQueue::new);
        if (queue.waiting.size() >= USER_WAITING_MAX) {
            return check.passage::overflow;
        }
        check.lastTick = ticks + WAITING_TICKS_MAX;
        check.busyTicksBefore = busyTicks;
        queue.waiting.add(check);
        if (queue.turns >= USER_THREADS_MAX) {
            return () -> {};
        }
        queue.turns++;
        return () -> schedule(queue);
    }

    private void schedule(UserQueue queue) {
        if (pool.execute(() -> takeTurn(queue))) {
            return;
        }
        List<Check> stranded;
        synchronized (this) {
            stranded = endTurn(queue) ? List.copyOf(queue.waiting) : List.of();
        }
        stranded.forEach(check -> check.passage.overflow());
    }

    private void takeTurn(UserQueue queue) {
        try {
            Check check = begin(queue);
            if (check != null) {
                run(check);
            }
        } finally {
            if (needsAnotherTurn(queue)) {
                schedule(queue);
            }
        }
    }

    private synchronized @Nullable Check begin(UserQueue queue) {
        Check check = queue.waiting.poll();
        if (check != null) {
            dequeued(check);
            check.lastTick = ticks + RUNNING_TICKS_MAX;
            check.firstTick = ticks;
            running.add(check);
            onThreads.add(check);
        }
        return check;
    }

    private void dequeued(Check check) {
        backlogTick = check.passage.heldMillis > 0 ? ticks : backlogTick;
    }

    /** The threads also serve the requests that have passed, and the filter is not to blame for that time. */
    private boolean waitedForFilter(Check check) {
        return busyTicks - check.busyTicksBefore > WAITING_TICKS_MAX / 2 && ticks - backlogTick > 2 * WAITING_TICKS_MAX;
    }

    private synchronized boolean needsAnotherTurn(UserQueue queue) {
        if (queue.waiting.isEmpty()) {
            endTurn(queue);
        }
        return !queue.waiting.isEmpty();
    }

    /** Returns whether that was the user's last task in the pool; the user's queue is removed then. */
    private boolean endTurn(UserQueue queue) {
        return --queue.turns == 0 && queues.remove(queue.user, queue);
    }

    private void run(Check check) {
        counts.called();
        long began = System.nanoTime();
        Runnable outcome = ask(check.passage);
        counts.returned(System.nanoTime() - began);
        synchronized (this) {
            onThreads.remove(check);
            if (!running.remove(check)) {
                return;
            }
        }
        outcome.run();
    }

    /** Calls the filter, and returns what is to become of the request. */
    private Runnable ask(Passage passage) {
        calls.count();
        calls.enter();
        try {
            return SafeCaller.call(() -> decide(passage), failure -> {
                counts.failed();
                calls.failed(failure);
                warn("a request filter failed; refused the request", failure);
                String text = "etcdserver: request filter " + name + " failed; see the member's log";
                return () -> refuse(passage, new MemberException(EtcdError.Code.INTERNAL, text));
            });
        } finally {
            calls.leave();
            // The request is served on this thread, and an interrupt would close the backend's files.
            Thread.interrupted();
        }
    }

    private Runnable decide(Passage passage) {
        try {
            if (filter.defers(passage.request, Duration.ofMillis(passage.heldMillis))) {
                return () -> passage.defer(this);
            }
            filter.check(passage.request);
            return () -> {
                passage.passed.add(this);
                passage.proceed();
            };
        } catch (MemberException refusal) {
            return () -> {
                passage.refused = true;
                refuse(passage, refusal);
            };
        }
    }

    private void refuse(Passage passage, MemberException refusal) {
        counts.refused();
        if (refusal.code() == EtcdError.Code.RESOURCE_EXHAUSTED) {
            pacer.refuse(passage.request.user(), () -> passage.reply.failed(refusal));
        } else {
            passage.reply.failed(refusal);
        }
    }

    private void refuseLate() {
        List<Check> late;
        int failures;
        synchronized (this) {
            ticks++;
            busyTicks += onThreads.isEmpty() ? 0 : 1;
            late = new ArrayList<>(running);
            late.removeIf(check -> check.lastTick >= ticks);
            late.forEach(running::remove);
            failures = late.size();
            for (UserQueue queue : queues.values()) {
                while (!queue.waiting.isEmpty() && queue.waiting.element().lastTick < ticks) {
                    Check check = queue.waiting.remove();
                    late.add(check);
                    dequeued(check);
                    failures += waitedForFilter(check) ? 1 : 0;
                }
            }
        }
        if (!late.isEmpty()) {
            warn("a request filter is too slow; refused the request", null);
            MemberException refusal = new MemberException(
                    EtcdError.Code.UNAVAILABLE, "etcdserver: request filter " + name + " did not answer in time");
            for (int i = 0; i < failures; i++) {
                counts.failed();
                calls.failed("it did not answer in time");
            }
            late.forEach(check -> refuse(check.passage, refusal));
        }
    }

    /** A broken filter fails with every request, and must not fill the log. */
    private void warn(String message, @Nullable Throwable cause) {
        synchronized (this) {
            if (ticks - warnedAt < WARNING_TICKS_MIN) {
                return;
            }
            warnedAt = ticks;
        }
        // A warning has no stack trace, and the filter's author needs one.
        (cause == null ? LOG.atWarn() : LOG.atError().setCause(cause))
                .addKeyValue("filter", name)
                .log(message);
    }

    @Override
    public void close() {
        List<Check> waiting = new ArrayList<>();
        synchronized (this) {
            closed = true;
            for (UserQueue queue : queues.values()) {
                waiting.addAll(queue.waiting);
                queue.waiting.clear();
            }
        }
        waiting.forEach(check -> check.passage.proceed());
        pacer.close();
        pool.close();
        timer.close();
        List<Check> unanswered;
        synchronized (this) {
            unanswered = List.copyOf(running);
            running.clear();
        }
        unanswered.forEach(check -> check.passage.proceed());
    }
}
