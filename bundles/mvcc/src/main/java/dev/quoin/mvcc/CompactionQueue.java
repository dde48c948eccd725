package dev.quoin.mvcc;

import dev.quoin.api.backend.BackendException;
import dev.quoin.mvcc.work.Workers;
import dev.quoin.mvcc.work.Workers.Worker;
import java.util.OptionalInt;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs compactions one at a time on a worker. At most one is queued: a later compaction replaces it, because it also does
 * the earlier one's work.
 */
final class CompactionQueue implements AutoCloseable {

    private static final Logger LOGGER = LoggerFactory.getLogger(CompactionQueue.class);

    /** Records read for a hash between two rests: about a millisecond's work. */
    private static final int READ_MAX = 1000;

    /**
     * Length of a pause in hashing, which leaves half of a processor to requests. Only a physical compaction waits for the
     * hash.
     */
    private static final long READ_REST_MILLIS = 1;

    /** How often a compaction that waits for watchers or readers asks again. */
    private static final long POLL_MILLIS = 20;

    private final Compactor compactor;
    private final @Nullable Hashing hashing;
    private final CompactionHashes hashes;
    private final Pins pins;
    private final LongPredicate neededByWatchers;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition stop = lock.newCondition();
    private @Nullable Compaction waiting;
    private final Worker worker;
    private volatile boolean stopping;
    private boolean running;

    /** The compaction that is next and waits for watchers or readers; used by the worker, and by {@link #close} after its end. */
    private @Nullable Compaction held;

    /** Number of records read for hashes. Only the worker uses it. */
    private long read;

    /** Whether the last compaction failed. Other members have deleted the records that it left, so their next hash differs. */
    private boolean lastFailed;

    /**
     * Hashes the records up to a revision, given the compaction before it; calls {@code afterEach} after each record that it
     * has read, which may end the reading with an exception.
     */
    interface Hashing {
        int hash(long revision, long before, Runnable afterEach) throws BackendException;
    }

    /**
     * A queued compaction.
     *
     * @param before the revision of the previous compaction
     * @param hashed whether to compute a hash. The previous compaction must have finished before this one was requested, or
     *     members that delete at different speeds would hash different records.
     */
    private record Compaction(long revision, long before, boolean hashed, CompletableFuture<Void> done) {}

    /**
     * @param hashing computes a compaction's hash before anything is deleted; null disables hashing
     * @param hashes receives the hash when the compaction has finished
     * @param neededByWatchers whether the compaction at a revision must wait for watchers that are behind
     */
    CompactionQueue(
            Compactor compactor,
            @Nullable Hashing hashing,
            CompactionHashes hashes,
            Pins pins,
            LongPredicate neededByWatchers,
            Workers workers) {
        this.neededByWatchers = neededByWatchers;
        this.pins = pins;
        this.compactor = compactor;
        this.hashing = hashing;
        this.hashes = hashes;
        this.worker = workers.worker("quoin-compaction", this::step);
    }

    Pins pins() {
        return pins;
    }

    /** Goes on with a compaction that an earlier process began. */
    void resume(long revision) {
        var unused = schedule(revision, revision, false);
    }

    /**
     * Queues a compaction. The returned stage completes when its records are deleted.
     *
     * @param before the revision of the previous compaction, or -1 if there was none
     */
    CompletionStage<Void> schedule(long revision, long before) {
        return schedule(revision, before, hashing != null);
    }

    private CompletableFuture<Void> schedule(long revision, long before, boolean wanted) {
        lock.lock();
        try {
            CompletableFuture<Void> done = waiting == null ? new CompletableFuture<>() : waiting.done;
            if (stopping) {
                done.cancel(false);
                return done;
            }
            waiting = new Compaction(revision, before, wanted && waiting == null && !running, done);
            worker.wake();
            return done;
        } finally {
            lock.unlock();
        }
    }

    private boolean step() {
        Compaction next = held == null ? take() : held;
        if (next == null) {
            return false;
        }
        if (neededByWatchers.test(next.revision) || !pins.admits(next.revision, worker::wake)) {
            worker.wakeAfter(POLL_MILLIS);
            held = next;
            return false;
        }
        held = null;
        try {
            OptionalInt hash = hash(next);
            if (compactor.compact(next.revision, () -> stopping, this::pause)) {
                hash.ifPresent(value -> hashes.add(value, next.before, next.revision));
                lastFailed = false;
                ended();
                next.done.complete(null);
            } else {
                next.done.cancel(false);
            }
        } catch (Throwable e) {
            lastFailed = true;
            if (stopping) {
                next.done.cancel(false);
            } else {
                LOGGER.warn("failed compaction at revision {}", next.revision, e);
                next.done.completeExceptionally(e);
            }
        } finally {
            ended();
        }
        return true;
    }

    /** Empty if no hash is wanted or a record cannot be read. The compaction goes on, and may delete that very record. */
    private OptionalInt hash(Compaction next) throws BackendException {
        if (hashing == null || !next.hashed || lastFailed) {
            return OptionalInt.empty();
        }
        try {
            return OptionalInt.of(hashing.hash(next.revision, next.before, this::hasRead));
        } catch (BackendException | RuntimeException e) {
            if (stopping) {
                throw e;
            }
            LOGGER.warn("failed to hash the compaction at revision {}; compacting without a hash", next.revision, e);
            return OptionalInt.empty();
        }
    }

    private void hasRead() {
        read++;
        if (read % READ_MAX == 0 && !pause(READ_REST_MILLIS)) {
            throw new CancellationException("the queue is being closed");
        }
    }

    private void ended() {
        lock.lock();
        try {
            running = false;
        } finally {
            lock.unlock();
        }
    }

    private @Nullable Compaction take() {
        lock.lock();
        try {
            Compaction next = waiting;
            waiting = null;
            running = next != null;
            return next;
        } finally {
            lock.unlock();
        }
    }

    /** Sleeps for the given time. Returns false as soon as the queue is closed. */
    private boolean pause(long millis) {
        lock.lock();
        try {
            long nanos = TimeUnit.MILLISECONDS.toNanos(millis);
            while (nanos > 0 && !stopping) {
                nanos = stop.awaitNanos(nanos);
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException("the compaction thread is never interrupted", e);
        } finally {
            lock.unlock();
        }
        return !stopping;
    }

    /** Ends the compaction that runs after its current batch, and waits for it; the next start resumes it. */
    @Override
    public void close() {
        lock.lock();
        try {
            stopping = true;
            stop.signalAll();
        } finally {
            lock.unlock();
        }
        worker.close();
        if (held != null) {
            held.done.cancel(false);
        }
        Compaction left = take();
        if (left != null) {
            left.done.cancel(false);
        }
    }
}
