package dev.quoin.backend.xodus;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.jvm.MemberJvm;
import java.io.File;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import jetbrains.exodus.core.execution.Job;
import jetbrains.exodus.core.execution.JobProcessor;
import jetbrains.exodus.env.EnvironmentImpl;
import jetbrains.exodus.gc.UtilizationProfile;

/**
 * Decides when files are cleaned: whenever too little of the log is live, unless an old snapshot would prevent the deletion of
 * the files that were copied. It replaces Xodus's own cleaning job, which has no limit on the heap, and runs on that job's thread.
 *
 * <p>This class and {@link FileCleaning} call internal methods of Xodus. Review them when the version of Xodus changes.
 */
final class Cleaner {

    /** Share of live bytes below which files are rewritten. With Xodus's own records, the log stays below twice the data. */
    private static final int LIVE_PERCENT_MIN = 75;

    /** How long the cleaner may keep one commit waiting: about this and the copying of one file. */
    private static final int STEP_MILLIS = 20;

    /** The same below {@link #LIVE_PERCENT_BEHIND}: it takes turns with the commits, and must outrun them. */
    private static final int STEP_MILLIS_BEHIND = 200;

    private static final int LIVE_PERCENT_BEHIND = 70;

    /** More than a long step copies. */
    private static final long FREE_BYTES_FOR_LONG_STEPS = 1L << 30;

    /** The heap for one transaction of a step. The minimum holds a file of large values. */
    private static final long STEP_HEAP_BYTES = Math.max(12L << 20, MemberJvm.heapBytes() / 12);

    /** How long one run of steps lasts, and the rest after it. Files are deleted between two runs. */
    private static final int RUN_MILLIS = 50;

    /** The rest after a run that failed or found nothing more to clean. */
    private static final int IDLE_MILLIS = 1_000;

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
    private final FileCleaning files;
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

    /** @param oldestSnapshotEnd the log address at which the oldest open snapshot ends; {@link Long#MAX_VALUE} for none */
    Cleaner(EnvironmentImpl environment, LongSupplier oldestSnapshotEnd, BooleanSupplier writeFailed) {
        this.environment = environment;
        this.oldestSnapshotEnd = oldestSnapshotEnd;
        this.writeFailed = writeFailed;
        this.utilization = environment.getGC().getUtilizationProfile();
        this.thread = environment.getGC().getCleanerJobProcessor();
        this.files = new FileCleaning(environment, STEP_HEAP_BYTES);
    }

    void start() {
        environment.suspendGC();
        environment.getEnvironmentConfig().setGcMinUtilization(LIVE_PERCENT_MIN);
        thread.queue(job);
    }

    /** Waits for the current step, after which none begins. */
    void stop() {
        stopped = true;
        synchronized (this) {
            paused = false;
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
        int rest = IDLE_MILLIS;
        try {
            long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RUN_MILLIS);
            while (!stopped && step()) {
                if (System.nanoTime() - end >= 0) {
                    rest = RUN_MILLIS;
                    break;
                }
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
        if (livePercent >= LIVE_PERCENT_BEHIND) {
            return clean(STEP_MILLIS);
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
                if (writeFailed.getAsBoolean() || !clean((int) left)) {
                    return false;
                }
                left = millis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
            }
            return true;
        } finally {
            turn.unlock();
        }
    }

    private boolean clean(int millis) {
        environment.getEnvironmentConfig().setGcTransactionTimeout(millis);
        if (!files.cleanNext()) {
            return false;
        }
        // The next commit saves how full each file is.
        utilization.setDirty(true);
        return true;
    }
}
