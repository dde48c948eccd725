package dev.quoin.backend.migration;

import dev.quoin.api.backend.MoveProgress;
import dev.quoin.api.backend.MoveProgress.Step;
import dev.quoin.common.errors.SafeCaller;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks a migration's progress, and reports it to the listener. The copier writes, and any thread reads or reports the end. */
final class ProgressReport {

    private static final Logger LOG = LoggerFactory.getLogger(ProgressReport.class);
    private static final long REPORT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final double NANOS_PER_SECOND = 1e9;

    private Consumer<MoveProgress> listener;
    private final long begunNanos = System.nanoTime();
    private long copyBegunNanos = begunNanos;
    private long copyEndedNanos;
    private long reportedNanos = begunNanos - REPORT_NANOS;
    private Step step = Step.COPY;
    private long total;
    private long copied;
    private long bytes;
    private long checked;
    private long toSave;
    private long catchUpBegunNanos;
    private int behindAtFirst;
    private int behind;
    private boolean onTrial;
    private volatile MoveProgress latest = new MoveProgress(Step.COPY, 0, 0, 0, 0, 0, -1);

    ProgressReport(Consumer<MoveProgress> listener) {
        this.listener = listener;
    }

    MoveProgress latest() {
        return latest;
    }

    synchronized void step(Step next) {
        step = next;
        report(true);
    }

    /** Reports the written bytes of a checkpoint. {@code bytesTotal} is 0 while it is laid out, and while it is made durable. */
    void saved(long savedBytes, long bytesTotal) {
        if (bytesTotal > 0) {
            bytes = savedBytes;
            toSave = bytesTotal;
        } else if (bytes == 0) {
            copyBegunNanos = System.nanoTime();
        }
        report(false);
    }

    void copying(long keysTotal) {
        total = keysTotal;
        bytes = 0;
        copyBegunNanos = System.nanoTime();
        step(Step.COPY);
    }

    void copied(long keys, long pairBytes) {
        copied += keys;
        bytes += pairBytes;
        report(false);
    }

    /** Reports a trial as the first part of the check, which has no estimate. */
    synchronized void trying() {
        copyEndedNanos = step == Step.COPY ? System.nanoTime() : copyEndedNanos;
        onTrial = true;
        step = Step.CHECK;
        report(false);
    }

    void checking() {
        copyEndedNanos = step == Step.COPY ? System.nanoTime() : copyEndedNanos;
        onTrial = false;
        step(Step.CHECK);
    }

    void checked(long keys) {
        checked += keys;
        report(false);
    }

    /** Starts the replay of the batches that were written during the copy. */
    void catchingUp(int batches) {
        catchUpBegunNanos = System.nanoTime();
        behindAtFirst = batches;
        behind = batches;
        step(Step.CATCH_UP);
    }

    void behind(int batches) {
        behind = batches;
        report(false);
    }

    private synchronized void report(boolean now) {
        if (latest.step().isEnd()) {
            return; // a copier that was given up has woken
        }
        long nanos = System.nanoTime();
        boolean due = now || nanos - reportedNanos >= REPORT_NANOS;
        latest = at(nanos);
        if (due) {
            reportedNanos = nanos;
            SafeCaller.run(() -> listener.accept(latest), e -> {
                // Its bundle may have been updated since it started the migration.
                LOG.warn("the listener of a backend migration failed; continuing without it", e);
                listener = progress -> {};
            });
        }
    }

    private MoveProgress at(long nanos) {
        long copyNanos = Math.max(1, (copyEndedNanos == 0 ? nanos : copyEndedNanos) - copyBegunNanos);
        return new MoveProgress(
                step,
                copied,
                Math.max(total, copied),
                bytes,
                (long) (bytes * NANOS_PER_SECOND / copyNanos),
                TimeUnit.NANOSECONDS.toMillis(nanos - begunNanos),
                millisLeft(nanos));
    }

    /** Each pair is copied and read back. How long it takes to catch up is not known before that begins. */
    private long millisLeft(long nanos) {
        return switch (step) {
            case CHECKPOINT -> millisLeft(nanos - copyBegunNanos, bytes, toSave);
            case COPY, CHECK -> onTrial ? -1 : millisLeft(nanos - copyBegunNanos, copied + checked, 2 * total);
            case CATCH_UP -> millisLeft(nanos - catchUpBegunNanos, behindAtFirst - behind, behindAtFirst);
            case DONE, CANCELED, FAILED -> 0;
        };
    }

    private static long millisLeft(long nanosSoFar, long done, long all) {
        if (done <= 0) {
            return -1;
        }
        double nanosEach = (double) nanosSoFar / done;
        return TimeUnit.NANOSECONDS.toMillis((long) (nanosEach * Math.max(0, all - done)));
    }
}
