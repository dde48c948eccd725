package dev.quoin.backend.xodus;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import java.io.File;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import jetbrains.exodus.core.execution.Job;
import jetbrains.exodus.core.execution.JobProcessor;
import jetbrains.exodus.env.EnvironmentImpl;
import jetbrains.exodus.env.Store;
import jetbrains.exodus.gc.UtilizationProfile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when files are cleaned: whenever too little of the log is live, unless an old snapshot would prevent the deletion of
 * the files that were copied. It replaces Xodus's own cleaning job, and runs on that job's thread.
 *
 * <p>This class and {@link FileCleaning} call internal methods of Xodus. Review them when the version of Xodus changes.
 */
final class Cleaner {

    private static final Logger log = LoggerFactory.getLogger(Cleaner.class);

    /** Share of live bytes below which files are rewritten. With Xodus's own records, the log stays below twice the data. */
    private static final int LIVE_PERCENT_MIN = 75;

    /** Xodus's default for the number of newest files that are left alone. */
    private static final int NEWEST_FILES_KEPT = 2;

    /** How long a cleaner that is behind keeps one commit waiting on a nearly full disk: about this and the copying of one file. */
    private static final int STEP_MILLIS = 20;

    /** The same with room on the disk: it takes turns with the commits, and must outrun them. */
    private static final int STEP_MILLIS_BEHIND = 200;

    private static final int LIVE_PERCENT_BEHIND = 70;

    /** More than a long step copies. */
    private static final long FREE_BYTES_FOR_LONG_STEPS = 1L << 30;

    /** How long one run of steps lasts, and the rest after it. Files are deleted between two runs. */
    private static final int RUN_MILLIS = 50;

    /** The rest after a run that failed or found nothing more to clean. */
    private static final int IDLE_MILLIS = 1_000;

    /** A run that has failed, perhaps at the end of a walk of the whole store, is followed by a rest of so many times its length. */
    private static final int REST_FACTOR_AFTER_FAILURE = 10;

    /** Growth of the log since the oldest snapshot at which the cleaner pauses. */
    private static final long PINNED_BYTES_MAX = 32L << 20;

    /** On a nearly full disk it pauses at this fraction of the free space. */
    private static final int PINNED_SHARE_OF_FREE = 8;

    /** Up to about this many files, the share of live bytes is estimated before every batch. */
    private static final long FEW_FILES = 128;

    private final EnvironmentImpl environment;
    private final LongSupplier oldestSnapshotEnd;
    private final BooleanSupplier writeFailed;
    private final UtilizationProfile utilization;
    private final JobProcessor thread;
    private final LiveRecords live;
    private final FileCleaning files;
    private final Job deletion = new Job() {
        @Override
        protected void execute() {
            deleteUnlessStopped();
        }
    };
    private final Job job = new Job() {
        @Override
        protected void execute() {
            runAndSchedule();
        }
    };

    /** Held for a batch, and for all transactions of a step while the cleaner is behind. It is fair, so they alternate. */
    private final Lock turn = new ReentrantLock(true);

    private volatile boolean paused;
    private volatile boolean stopped;
    private long batchesSinceEstimate;
    private long restsUntilNanos = System.nanoTime();

    /** @param oldestSnapshotEnd the log address at which the oldest open snapshot ends; {@link Long#MAX_VALUE} for none */
    Cleaner(
            EnvironmentImpl environment,
            Map<Bucket, Store> stores,
            TrieReader tries,
            Supplier<XodusSnapshot> snapshots,
            LongSupplier oldestSnapshotEnd,
            BooleanSupplier writeFailed) {
        this.environment = environment;
        this.oldestSnapshotEnd = oldestSnapshotEnd;
        this.writeFailed = writeFailed;
        this.utilization = environment.getGC().getUtilizationProfile();
        this.thread = environment.getGC().getCleanerJobProcessor();
        this.live = new LiveRecords(tries, environment.getLog().getFileLengthBound(), snapshots, () -> stopped);
        this.files = new FileCleaning(environment, stores, snapshots, live);
    }

    /** Throws if the log has lost a file. */
    void start() {
        environment.suspendGC();
        LogGaps.verify(environment.getLog(), live::updateIndex);
        environment.getEnvironmentConfig().setGcMinUtilization(LIVE_PERCENT_MIN).setGcFileMinAge(NEWEST_FILES_KEPT);
        utilization.estimateTotalBytes$xodus_environment();
        thread.queue(job);
    }

    /** Waits for the current step, after which none begins. */
    void stop() {
        stopped = true;
        synchronized (this) {
            paused = false;
            try {
                if (!writeFailed.getAsBoolean()) {
                    files.deleteUnread();
                }
            } catch (RuntimeException e) {
                log.warn(
                        "failed to delete the cleaned files of {}; they are cleaned again after the next start",
                        environment.getLocation(),
                        e);
            }
        }
    }

    private synchronized void deleteUnlessStopped() {
        if (!stopped) {
            files.deleteUnread();
        }
    }

    /** Starts the cleaner if it has work, without its usual rest between two runs. Does not wait for it. */
    void wake() {
        utilization.estimateTotalBytes$xodus_environment();
        startIfDue();
    }

    /** Runs the transaction of a batch between two steps. */
    void runBatch(BatchTransaction transaction) throws BackendException {
        beforeBatch();
        turn.lock();
        try {
            transaction.run();
        } finally {
            turn.unlock();
        }
    }

    interface BatchTransaction {
        void run() throws BackendException;
    }

    /**
     * Acts like {@link #wake} for the thread that writes. The time that Xodus takes to estimate the live bytes grows with the
     * square of the number of files, so a large store repeats that estimate less often.
     */
    private void beforeBatch() {
        long scale = environment.getLog().getNumberOfFiles() / FEW_FILES;
        if (++batchesSinceEstimate >= scale * scale) {
            batchesSinceEstimate = 0;
            wake();
        } else {
            startIfDue();
        }
    }

    /** Ends a pause if its reason has passed. Any thread. */
    void resume() {
        if (paused) {
            startIfDue();
        }
    }

    private void startIfDue() {
        if (utilization.totalUtilizationPercent() < LIVE_PERCENT_MIN) {
            thread.queue(job);
        }
    }

    private synchronized void runAndSchedule() {
        long rest = IDLE_MILLIS;
        long begun = System.nanoTime();
        try {
            // After a deletion has failed, nothing else asks for the files that were queued behind it.
            if (!writeFailed.getAsBoolean()) {
                deleteUnlessStopped();
            }
            while (!stopped && begun - restsUntilNanos >= 0 && step()) {
                if (System.nanoTime() - begun >= TimeUnit.MILLISECONDS.toNanos(RUN_MILLIS)) {
                    rest = RUN_MILLIS;
                    break;
                }
            }
        } catch (RuntimeException e) {
            long now = System.nanoTime();
            restsUntilNanos = now
                    + Math.max(TimeUnit.MILLISECONDS.toNanos(IDLE_MILLIS), REST_FACTOR_AFTER_FAILURE * (now - begun));
            if (!stopped) {
                throw e;
            }
        } finally {
            if (!stopped) {
                thread.queueIn(job, rest);
            }
        }
    }

    /** Returns whether there was anything to clean. */
    private boolean step() {
        int livePercent = utilization.totalUtilizationPercent();
        if (livePercent >= LIVE_PERCENT_MIN || writeFailed.getAsBoolean()) {
            return false;
        }
        long free = new File(environment.getLocation()).getUsableSpace();
        long pinned = environment.getLog().getHighAddress() - oldestSnapshotEnd.getAsLong();
        paused = pinned > Math.min(PINNED_BYTES_MAX, free / PINNED_SHARE_OF_FREE);
        if (paused) {
            return false;
        }
        // This may take long, so it is done while no batch waits.
        live.updateIndex();
        if (livePercent >= LIVE_PERCENT_BEHIND) {
            return clean();
        }
        return catchUp(free >= FREE_BYTES_FOR_LONG_STEPS ? STEP_MILLIS_BEHIND : STEP_MILLIS);
    }

    /** Keeps batches waiting for the whole step, because one transaction in a small heap frees less than one batch writes. */
    private boolean catchUp(int millis) {
        turn.lock();
        try {
            long begun = System.nanoTime();
            long left = millis;
            while (left > 0 && !stopped) {
                if (writeFailed.getAsBoolean() || !clean()) {
                    return false;
                }
                left = millis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
            }
            return true;
        } finally {
            turn.unlock();
        }
    }

    private boolean clean() {
        return files.cleanNext(() -> thread.queue(deletion));
    }
}
