package dev.quoin.mvcc.watch;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.jvm.Threshold;
import dev.quoin.mvcc.work.Workers;
import dev.quoin.mvcc.work.Workers.Worker;
import dev.quoin.rpc.mvccpb.Event;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves unsynced watchers on a worker of its own. A round reads a bounded number of events for one {@link Cohort}.
 *
 * <p>Reading and choosing happen without the hub's lock; only handing over holds it, for a bounded number of watchers at a
 * time. A watcher that ends a few revisions behind takes its last step under the lock, from what is in memory: so it
 * arrives even while revisions are published all the time.
 *
 * <p>A read that fails is repeated for fewer revisions. If a single revision cannot be read twice in a row, only the watchers
 * that need that revision next are canceled.
 *
 * <p>Such a watcher is canceled even if the unreadable record is of another key. It first gets the events before that
 * revision, and its {@code compact_revision} is the next one. If only an event's previous value is unreadable, the
 * event is sent without {@code prev_kv}, as in etcd.
 */
final class CatchUp {

    /** Number of events after which a response ends, as soon as the current revision is complete. */
    static final Threshold EVENTS_MAX = Threshold.count("catch-up-events", 1000);

    /** A round for many ranges reads more events than a response holds, so that each response has several. */
    private static final int EVENTS_PER_RANGE = 16;

    private static final Threshold ROUND_EVENTS_MAX = Threshold.count("round-events", 16_000);

    /**
     * Bytes of events after which a round ends, as soon as the current revision is complete. This leaves room for previous
     * values within the 4 MiB that gRPC clients accept by default.
     */
    static final Threshold BYTES_MAX = Threshold.bytes("catch-up-bytes", 1 << 20);

    /** Watchers that are handed their batch under one hold of the lock. */
    private static final Threshold CHUNK = Threshold.count("watchers-per-lock", 64);

    /** Revisions that a watcher may be behind to be synced under the lock. */
    private static final Threshold LAST_STEP = Threshold.count("last-step", 16);

    private static final Logger LOGGER = LoggerFactory.getLogger(CatchUp.class);

    private final WatchHub hub;
    private final History history;
    private final Handover handover;
    private final CohortQueue cohorts = new CohortQueue();
    final LargeCatchUp large;

    /** Watchers that have ended since the last round and may still be in a cohort. The hub's lock guards it. */
    private final List<Watcher> ended = new ArrayList<>();

    /** Null until it is started. */
    private @Nullable Worker worker;

    /** The revision whose failure was logged last, so that clients that keep asking for it do not flood the log. */
    private long loggedRevision;

    CatchUp(WatchHub hub, History history, LongSupplier nanoClock) {
        this.hub = hub;
        this.history = history;
        this.handover = new Handover(hub, history);
        this.large = new LargeCatchUp(hub, history, handover, nanoClock);
    }

    void start(Workers workers) {
        Worker started = workers.worker("quoin-watch-catch-up", this::step);
        hub.lock();
        try {
            worker = started;
            wakeIfWaiting();
        } finally {
            hub.unlock();
        }
    }

    /** Wakes the worker if a watcher is waiting. The caller must hold the hub's lock. */
    void wakeIfWaiting() {
        if (worker != null && hub.hasWork()) {
            worker.wake();
        }
    }

    void close() {
        Worker started;
        hub.lock();
        try {
            started = worker;
        } finally {
            hub.unlock();
        }
        if (started != null) {
            started.close();
        }
    }

    /** Reports that a watcher has ended while this class owned it. The caller must hold the hub's lock. */
    void ended(Watcher watcher) {
        ended.add(watcher);
    }

    private boolean step() {
        boolean more = round();
        if (large.dropUnclaimed()) {
            Objects.requireNonNull(worker).wakeAfter(LargeCatchUp.KEPT_MILLIS);
        }
        return more;
    }

    /** Runs one round, and returns false if there was nothing to do. */
    boolean round() {
        boolean admitted = admit();
        Cohort cohort = cohorts.poll();
        if (cohort == null) {
            return admitted;
        }
        long from = cohort.next;
        List<Watcher> stuck = new ArrayList<>();
        try {
            serve(cohort, stuck);
        } catch (Throwable e) {
            stuck.addAll(cohort.watchers());
            roundFailed(stuck, from, e);
        }
        cohorts.add(cohort);
        return true;
    }

    /** Moves the waiting watchers into cohorts, and returns whether there were any. */
    private boolean admit() {
        List<Watcher> waiting;
        hub.lock();
        try {
            ended.forEach(Cohort::leave);
            ended.clear();
            waiting = hub.waiting();
        } finally {
            hub.unlock();
        }
        inChunks(hub, waiting, watcher -> {
            if (watcher.state == Watcher.State.WAITING) {
                hub.move(watcher, Watcher.State.TAKEN);
                if (!large.offerAgain(watcher) && handover.verify(watcher)) {
                    cohorts.add(watcher);
                }
            }
        });
        return !waiting.isEmpty();
    }

    /** Runs an action for each watcher under the hub's lock, which it releases regularly because every write needs it. */
    static void inChunks(WatchHub hub, List<Watcher> watchers, Consumer<Watcher> action) {
        int chunk = CHUNK.get();
        for (int from = 0; from < watchers.size(); from += chunk) {
            hub.lock();
            try {
                watchers.subList(from, Math.min(from + chunk, watchers.size())).forEach(action);
            } finally {
                hub.unlock();
            }
        }
    }

    /** @param stuck receives the watchers that leave the cohort because its next revision is too large for their batch */
    private void serve(Cohort cohort, List<Watcher> stuck) throws BackendException {
        long from = cohort.next;
        int events =
                Math.max(EVENTS_MAX.get(), Math.min(ROUND_EVENTS_MAX.get(), EVENTS_PER_RANGE * cohort.rangeCount()));
        long target;
        long limit;
        EventRun run;
        hub.lock();
        try {
            target = hub.current();
            limit = cohorts.readLimit(cohort, events, target);
            run = hub.recent().from(from, limit, newBatch(events), history);
        } finally {
            hub.unlock();
        }
        run = run == null ? read(from, limit, events) : run;
        if (run.upTo() < from) {
            stuck.addAll(cohort.watchers());
            stuck.forEach(Cohort::leave);
        } else {
            cohorts.mergeInto(cohort, run.upTo());
            if (from <= history.reclaimedRevision()) {
                // All are checked: a watcher that has no event in the run may have lost one.
                inChunks(hub, cohort.watchers(), handover::verify);
            }
            deliver(cohort.watching(run.events()), new Selections(run, target), stuck);
            moveOn(cohort, run.upTo());
        }
        large.serve(stuck, from, target);
    }

    private static EventBatch newBatch(int events) {
        return new EventBatch(events, BYTES_MAX.get());
    }

    private void deliver(List<Watcher> watchers, Selections selections, List<Watcher> stuck) {
        Set<HubStream> full = new HashSet<>();
        List<Watcher> putOff = new ArrayList<>();
        Map<Watcher, Selections.Selection> chosen = new LinkedHashMap<>();
        for (Watcher watcher : watchers) {
            if (full.contains(watcher.stream)) {
                putOff.add(watcher);
                continue;
            }
            Selections.Selection selection = selections.of(watcher);
            if (watcher.next == selections.from() && selection.upTo() < watcher.next) {
                Cohort.leave(watcher);
                stuck.add(watcher);
                continue;
            }
            if (selection.batch() != null) {
                // Encodes before taking the lock, so that no large batch is encoded while it is held.
                selection.batch().encoded();
            }
            chosen.put(watcher, selection);
            if (chosen.size() == CHUNK.get() || selections.full()) {
                handOver(chosen, selections.upTo(), full);
            }
        }
        handOver(chosen, selections.upTo(), full);
        inChunks(hub, putOff, watcher -> {
            if (watcher.state == Watcher.State.TAKEN) {
                handover.putOff(watcher);
            }
        });
    }

    /** Hands each watcher its selection, and empties the map. A watcher that does not get as far as {@code upTo} leaves its cohort. */
    private void handOver(Map<Watcher, Selections.Selection> chosen, long upTo, Set<HubStream> full) {
        hub.lock();
        try {
            chosen.forEach((watcher, selection) -> {
                if (watcher.state != Watcher.State.TAKEN) {
                    return;
                }
                if (!handover.advance(watcher, selection.batch(), selection.upTo())) {
                    full.add(watcher.stream);
                } else if (watcher.next <= upTo) {
                    handover.putBack(watcher);
                }
            });
        } finally {
            hub.unlock();
        }
        chosen.clear();
    }

    /** Advances a cohort, and returns its watchers to the hub if it is near the last published revision. */
    private void moveOn(Cohort cohort, long upTo) {
        hub.lock();
        try {
            cohort.next = upTo + 1;
            if (hub.current() - upTo > LAST_STEP.get()) {
                return;
            }
        } finally {
            hub.unlock();
        }
        inChunks(hub, cohort.watchers(), new LastStep());
    }

    /**
     * Cancels the watchers that need {@code revision} next, and returns the others to the queue. They are canceled as compacted,
     * because that is the error after which every etcd client lists its keys again; after others it asks for the same revision.
     */
    private void roundFailed(List<Watcher> taken, long revision, Throwable failure) {
        boolean storeFailed = history.failed();
        if (!storeFailed && revision != loggedRevision) {
            loggedRevision = revision;
            LOGGER.atError()
                    .addKeyValue("revision", revision)
                    .setCause(failure)
                    .log("failed to read a revision; its watchers are canceled as compacted. Check the disk");
        }
        hub.lock();
        try {
            for (Watcher watcher : taken) {
                Cohort.leave(watcher);
                if (!handover.verify(watcher)) {
                    continue;
                }
                if (storeFailed) {
                    // The member is about to stop, and the client then resumes at another member without losing events.
                    hub.move(watcher, Watcher.State.STALLED);
                } else if (watcher.next == revision) {
                    hub.endAsCompacted(watcher, revision + 1);
                } else {
                    handover.putBack(watcher);
                }
            }
        } finally {
            hub.unlock();
        }
    }

    /** Reads as many revisions as fit a batch and can be read. Throws only if {@code from} itself cannot be read. */
    private EventRun read(long from, long target, int eventsMax) throws BackendException {
        long to = target;
        boolean repeated = false;
        while (true) {
            EventBatch eventBatch = newBatch(eventsMax);
            try {
                long upTo = history.read(from, to, eventBatch);
                return new EventRun(history, from, eventBatch.upTo(upTo), eventBatch.events());
            } catch (BackendException | RuntimeException e) {
                if (repeated && to == from) {
                    throw e;
                }
                repeated = true;
                // The revision of the last event may be incomplete.
                List<Event> events = eventBatch.events();
                to = events.isEmpty()
                        ? from
                        : Math.max(from, events.get(events.size() - 1).getKv().getModRevision() - 1);
            }
        }
    }

    /** Hands the watchers of one cohort the last few revisions from memory, and returns them to the hub. It requires the hub's lock. */
    private final class LastStep implements Consumer<Watcher> {
        /** The revisions up to {@link #current}, or null if they are not in memory or exceed one batch. */
        private @Nullable Selections rest;

        private long current;

        @Override
        public void accept(Watcher watcher) {
            Cohort.leave(watcher);
            if (watcher.state != Watcher.State.TAKEN) {
                return;
            }
            Selections.Selection selection = null;
            if (watcher.next <= hub.current()
                    && hub.current() - watcher.next < LAST_STEP.get()
                    && hub.previousValueTime.tryBegin(watcher.filter)) {
                selection = select(watcher);
                hub.previousValueTime.end(watcher.filter);
            }
            if (selection == null || handover.advance(watcher, selection.batch(), selection.upTo())) {
                handover.putBack(watcher);
            }
        }

        private Selections.@Nullable Selection select(Watcher watcher) {
            if (current != hub.current()) {
                current = hub.current();
                EventRun run = hub.recent().from(watcher.next, current, newBatch(EVENTS_MAX.get()), history);
                rest = run == null || run.upTo() < current ? null : new Selections(run, current);
            }
            return rest == null ? null : rest.of(watcher);
        }
    }
}
