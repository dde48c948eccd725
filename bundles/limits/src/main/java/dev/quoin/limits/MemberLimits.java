package dev.quoin.limits;

import com.google.protobuf.ByteString;
import dev.quoin.api.filter.FilteredRequest;
import dev.quoin.api.filter.RequestFilter;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the filter of one member in line with the stored limits. It is idle only while there are known to be none: the limits
 * can only be read once the member serves, and the requests that have waited for the member come at that very moment.
 *
 * <p>The limits are polled, because a learner has no watchers, and because a store without any watcher applies faster. Prefixes
 * are counted on a second thread, so that a large one delays no change of the limits.
 */
final class MemberLimits implements RequestFilter, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberLimits.class);
    private static final long POLL_MILLIS = 250;

    /** Then requests stop waiting for the first count of a large prefix. */
    private static final Duration FIRST_COUNT_WAIT_MAX = Duration.ofMillis(600);

    /** A first count that is late after fewer chunks than these is late because the member is slow, not because it is large. */
    private static final int LARGE_COUNT_CHUNKS = 6;

    private static final long UNREAD = -1;
    private static final long CLOSE_SECONDS_MAX = 2;

    /** Registers a filter that is not idle. */
    interface Registry {
        Registration register(RequestFilter filter);
    }

    interface Registration {
        void setIdle(boolean idle);

        /** Returns when the member has stopped calling the filter. */
        void unregister();
    }

    private interface Step {
        void run() throws MemberException;
    }

    final LimitsFilter filter;
    private final LocalKeys keys;
    private final Registry registry;
    private final BooleanSupplier updating;
    private final ScheduledExecutorService polling = thread("quoin-limits");
    private final ScheduledExecutorService counting = thread("quoin-limits-count");
    private volatile boolean closed;

    private final Map<ByteString, PrefixUsage> usages = new ConcurrentHashMap<>();
    private final AtomicBoolean countPending = new AtomicBoolean();

    /** Whether the limits were read and their prefixes counted, or a request has waited for that in vain. */
    private volatile boolean countedOnce;

    private final AtomicBoolean pollPending = new AtomicBoolean();

    private final AtomicLong chunksCounted = new AtomicLong();

    /** Of the counting thread: those that may have a watcher. */
    private final Set<PrefixUsage> followed = new HashSet<>();

    // Of the polling thread.
    private List<KeyValue> stored = List.of();
    private long readRevision = UNREAD;
    private boolean served;

    // Guarded by this.
    private @Nullable Registration registration;
    private boolean idle;

    /** @param updating whether a bundle is being updated, during which requests queue up */
    MemberLimits(Member member, Refusals refusals, Registry registry, BooleanSupplier updating) {
        this.updating = updating;
        this.keys = new LocalKeys(member);
        this.filter = new LimitsFilter(keys::sizeOf, refusals, System::nanoTime);
        this.registry = registry;
    }

    Member member() {
        return keys.member();
    }

    /** How full the fullest prefix is, where 1 is at its limit. */
    double highestUsage(ToLongFunction<Size> measure) {
        return filter.prefixes().stream()
                .filter(limit -> measure.applyAsLong(limit.max()) > 0)
                .mapToDouble(
                        limit -> (double) measure.applyAsLong(limit.used().get()) / measure.applyAsLong(limit.max()))
                .max()
                .orElse(0);
    }

    void start() {
        Registration made = registry.register(this);
        synchronized (this) {
            registration = made;
        }
        var unused = polling.scheduleWithFixedDelay(() -> attempt(this::poll), 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public boolean defers(FilteredRequest request, Duration waited) throws MemberException {
        refuseIfClosed();
        boolean unread = !countedOnce && member().filterSettingsReserved() && !hasFirstCount(waited);
        return unread || filter.defers(request, waited);
    }

    @Override
    public void check(FilteredRequest request) throws MemberException {
        filter.check(request);
        // Closing may have removed the limits under this check.
        refuseIfClosed();
    }

    private void refuseIfClosed() throws MemberException {
        if (closed) {
            throw new MemberException(EtcdError.STOPPED);
        }
    }

    private boolean hasFirstCount(Duration waited) {
        if (waited.compareTo(FIRST_COUNT_WAIT_MAX) >= 0 && chunksCounted.get() >= LARGE_COUNT_CHUNKS) {
            // A large prefix must not hold up the member's clients.
            countedOnce = true;
        } else if (pollPending.compareAndSet(false, true)) {
            try {
                polling.execute(() -> {
                    attempt(this::poll);
                    pollPending.set(false);
                });
            } catch (RejectedExecutionException e) {
                LOG.trace("the limits were stopped", e);
            }
        }
        return countedOnce;
    }

    private void poll() throws MemberException {
        if (!member().serving()) {
            // It may come back with other data at the same revision.
            readRevision = UNREAD;
            served = false;
            return;
        }
        readLimits();
        if (!served || updating.getAsBoolean()) {
            filter.users.beginRecovery();
        }
        served = true;
        filter.users.forgetUnused();
        if (usages.isEmpty()) {
            countedOnce = true;
        } else if (!closed && countPending.compareAndSet(false, true)) {
            counting.execute(this::count);
        }
        setIdle(filter.users.limits().isEmpty());
    }

    private synchronized void setIdle(boolean now) {
        if (now != idle && registration != null && !closed) {
            idle = now;
            registration.setIdle(now);
        }
    }

    private void readLimits() throws MemberException {
        List<KeyValue> now = new ArrayList<>();
        long revision;
        if (!member().filterSettingsReserved()) {
            // Any user may have written these keys, so they are not trusted as limits.
            revision = UNREAD;
        } else if (keys.revision() == readRevision) {
            return;
        } else {
            revision = keys.scan(
                    StoredLimits.KEYS,
                    2L * StoredLimits.COUNT_MAX,
                    () -> closed,
                    limit -> now.add(StoredLimits.shortened(limit)));
        }
        if (!now.equals(stored)) {

            enforce(StoredLimits.of(
                    now, why -> LOG.atWarn().addKeyValue("error", why).log("ignored an invalid limit")));
            stored = now;
        }
        // Last, so that the next poll repeats whatever has failed.
        readRevision = revision;
    }

    private void enforce(StoredLimits limits) {
        boolean removed = usages.keySet().retainAll(limits.prefixes().keySet());
        filter.enforce(limits, prefix -> usages.computeIfAbsent(prefix, key -> new PrefixUsage(keys, key))::size);
        if (removed) {
            counting.execute(this::count);
        }
    }

    private void count() {
        countPending.set(false);
        Set<PrefixUsage> wanted = Set.copyOf(usages.values());
        followed.stream().filter(usage -> !wanted.contains(usage)).forEach(PrefixUsage::close);
        followed.clear();
        followed.addAll(wanted);
        boolean counted = true;
        for (PrefixUsage usage : wanted) {
            counted &= attempt(() -> usage.refresh(() -> {
                chunksCounted.incrementAndGet();
                return closed;
            }));
        }
        if (counted) {
            countedOnce = true;
        }
    }

    /** What fails is tried again at the next poll. Returns whether it did not fail. */
    private boolean attempt(Step step) {
        try {
            if (!closed) {
                step.run();
            }
            return true;
        } catch (MemberException | IllegalStateException e) {
            // The member stops, is busy, or has compacted the revision that was being read.
            LOG.atDebug().setCause(e).log("failed to read the limits or their keys");
        } catch (Throwable e) {
            LOG.atError().setCause(e).log("failed to follow the limits");
        }
        return false;
    }

    /**
     * The member's service is going. It takes requests until every edge has let go of it, so the filter stays registered, and
     * refuses them until {@link #close}.
     */
    void retire() {
        stopThreads();
    }

    @Override
    public void close() {
        Registration open;
        synchronized (this) {
            open = registration;
            registration = null;
        }
        // First, so that the member holds the requests that this filter can no longer check.
        if (open != null) {
            open.unregister();
        }
        if (!closed) {
            stopThreads();
        }
    }

    /** They are not interrupted: they may be reading the backend. */
    private void stopThreads() {
        closed = true;
        polling.execute(() -> enforce(StoredLimits.NONE));
        end(polling);
        end(counting);
    }

    private static void end(ScheduledExecutorService thread) {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
                LOG.warn("a read of the limits goes on after they were stopped");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static ScheduledExecutorService thread(String name) {
        return Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        });
    }
}
