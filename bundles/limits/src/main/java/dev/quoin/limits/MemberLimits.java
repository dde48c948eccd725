package dev.quoin.limits;

import com.google.protobuf.ByteString;
import dev.quoin.api.filter.FilteredRequest;
import dev.quoin.api.filter.RequestFilter;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the filter of one member in line with the stored limits. It is registered unless there are known to be none: the limits
 * can only be read once the member serves, and the requests that have waited for the member come at that very moment.
 *
 * <p>The limits are polled, because a learner has no watchers, and because a store without any watcher applies faster. Prefixes
 * are counted on a second thread, so that a large one delays no change of the limits.
 */
final class MemberLimits implements RequestFilter, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberLimits.class);
    private static final long POLL_MILLIS = 250;

    /** Well below the second that a filter may take. */
    private static final long FIRST_COUNT_MILLIS_MAX = 600;

    /** A first count that is late after fewer chunks than these is late because the member is slow, not because it is large. */
    private static final int LARGE_COUNT_CHUNKS = 6;

    private static final long UNREAD = -1;
    private static final long CLOSE_SECONDS_MAX = 2;

    /** Registers a filter, and returns what unregisters it. */
    interface Registry {
        Runnable register(RequestFilter filter);
    }

    private interface Step {
        void run() throws MemberException;
    }

    final LimitsFilter filter;
    private final LocalKeys keys;
    private final Registry registry;
    private final ScheduledExecutorService polling = thread("quoin-limits");
    private final ScheduledExecutorService counting = thread("quoin-limits-count");
    private volatile boolean closed;
    private volatile boolean retired;

    private final Map<ByteString, PrefixUsage> usages = new ConcurrentHashMap<>();
    private final AtomicBoolean countPending = new AtomicBoolean();

    /** Open once the limits were read and their prefixes counted, or a request has waited for that in vain. */
    private final CountDownLatch firstCount = new CountDownLatch(1);

    private final AtomicLong chunksCounted = new AtomicLong();

    /** Of the counting thread: those that may have a watcher. */
    private final Set<PrefixUsage> followed = new HashSet<>();

    // Of the polling thread.
    private List<KeyValue> stored = List.of();
    private long readRevision = UNREAD;

    /** Guarded by this. */
    private @Nullable Runnable unregister;

    MemberLimits(Member member, Refusals refusals, Registry registry) {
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
        setRegistered(true);
        var unused = polling.scheduleWithFixedDelay(() -> attempt(this::poll), 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void check(FilteredRequest request) throws MemberException {
        refuseIfRetired();
        if (firstCount.getCount() > 0 && member().filterSettingsReserved()) {
            awaitFirstCount();
        }
        filter.check(request);
        // Retiring may have removed the limits under this check.
        refuseIfRetired();
    }

    private void refuseIfRetired() throws MemberException {
        if (retired) {
            throw new MemberException(EtcdError.STOPPED);
        }
    }

    private void awaitFirstCount() throws MemberException {
        try {
            polling.execute(() -> attempt(this::poll));
            if (!firstCount.await(FIRST_COUNT_MILLIS_MAX, TimeUnit.MILLISECONDS)) {
                if (chunksCounted.get() < LARGE_COUNT_CHUNKS) {
                    throw new MemberException(EtcdError.STOPPED, "the member is starting: reading its limits");
                }
                // A large prefix must not hold up the member's clients.
                firstCount.countDown();
            }
        } catch (RejectedExecutionException e) {
            LOG.trace("the limits were stopped", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void poll() throws MemberException {
        if (!member().serving()) {
            // It may come back with other data at the same revision.
            readRevision = UNREAD;
            return;
        }
        readLimits();
        if (usages.isEmpty()) {
            firstCount.countDown();
        } else if (!closed && countPending.compareAndSet(false, true)) {
            counting.execute(this::count);
        }
        if (!closed) {
            setRegistered(!filter.prefixes().isEmpty() || !filter.users().isEmpty());
        }
    }

    private synchronized void setRegistered(boolean wanted) {
        if (wanted && unregister == null && !closed) {
            unregister = registry.register(this);
        } else if (!wanted && unregister != null) {
            unregister.run();
            unregister = null;
        }
    }

    private void readLimits() throws MemberException {
        List<KeyValue> now = new ArrayList<>();
        if (!member().filterSettingsReserved()) {
            // Any user may have written these keys, so they are not trusted as limits.
            readRevision = UNREAD;
        } else if (keys.revision() == readRevision) {
            return;
        } else {
            readRevision = keys.scan(
                    StoredLimits.KEYS,
                    2L * StoredLimits.COUNT_MAX,
                    () -> closed,
                    limit -> now.add(StoredLimits.shortened(limit)));
        }
        if (!now.equals(stored)) {
            stored = now;
            enforce(StoredLimits.of(
                    now, why -> LOG.atWarn().addKeyValue("error", why).log("ignored an invalid limit")));
        }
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
            firstCount.countDown();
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
        } catch (RuntimeException e) {
            LOG.atError().setCause(e).log("failed to follow the limits");
        }
        return false;
    }

    /**
     * The member's service is going. It takes requests until every edge has let go of it, so a filter that is registered stays, and
     * refuses them until {@link #close}.
     */
    void retire() {
        retired = true;
        stopThreads();
    }

    @Override
    public void close() {
        if (!closed) {
            stopThreads();
        }
        setRegistered(false);
    }

    /** They are not interrupted: they may be reading the backend. */
    private void stopThreads() {
        closed = true;
        firstCount.countDown();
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
