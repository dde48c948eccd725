package dev.quoin.backend.migration;

import dev.quoin.api.backend.MoveProgress;
import dev.quoin.api.backend.MoveProgress.Step;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds up how far a move has come, and tells whoever listens. One thread writes, any reads. */
final class ProgressReport {

    private static final Logger LOG = LoggerFactory.getLogger(ProgressReport.class);
    private static final long TELL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final double NANOS_PER_SECOND = 1e9;

    private Consumer<MoveProgress> listener;
    private final long begunNanos = System.nanoTime();
    private long copyBegunNanos = begunNanos;
    private long copyEndedNanos;
    private long toldNanos = begunNanos - TELL_NANOS;
    private Step step = Step.COPY;
    private long total;
    private long copied;
    private long bytes;
    private long checked;
    private long toSave;
    private long catchUpBegunNanos;
    private int behindAtFirst;
    private int behind;
    private volatile MoveProgress latest = new MoveProgress(Step.COPY, 0, 0, 0, 0, 0, -1);

    ProgressReport(Consumer<MoveProgress> listener) {
        this.listener = listener;
    }

    MoveProgress latest() {
        return latest;
    }

    void step(Step next) {
        step = next;
        tell(true);
    }

    /** So much of a checkpoint is written. No total: it is being laid out, or all is written and made to count. */
    void saved(long savedBytes, long bytesTotal) {
        if (bytesTotal > 0) {
            bytes = savedBytes;
            toSave = bytesTotal;
        } else if (bytes == 0) {
            copyBegunNanos = System.nanoTime();
        }
        tell(false);
    }

    /** The copy begins. */
    void copying(long keysTotal) {
        total = keysTotal;
        bytes = 0;
        copyBegunNanos = System.nanoTime();
        step(Step.COPY);
    }

    void copied(long keys, long pairBytes) {
        copied += keys;
        bytes += pairBytes;
        tell(false);
    }

    void checking() {
        copyEndedNanos = System.nanoTime();
        step(Step.CHECK);
    }

    void checked(long keys) {
        checked += keys;
        tell(false);
    }

    /** The copy is whole but for so many batches, which were written meanwhile. */
    void catchingUp(int batches) {
        catchUpBegunNanos = System.nanoTime();
        behindAtFirst = batches;
        behind = batches;
        step(Step.CATCH_UP);
    }

    void behind(int batches) {
        behind = batches;
        tell(false);
    }

    private void tell(boolean now) {
        long nanos = System.nanoTime();
        boolean due = now || nanos - toldNanos >= TELL_NANOS;
        latest = at(nanos);
        if (due) {
            toldNanos = nanos;
            try {
                listener.accept(latest);
            } catch (RuntimeException | Error e) {
                // Its bundle may have been updated since it began the move.
                LOG.warn("the listener of a backend migration failed; continuing without it", e);
                listener = progress -> {};
            }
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
            case COPY, CHECK -> millisLeft(nanos - copyBegunNanos, copied + checked, 2 * total);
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
