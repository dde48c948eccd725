package dev.quoin.backend;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.MoveProgress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;

/**
 * Keeps a copy from taking the machine: it works for a moment, rests, and looks whether to go on. While nobody writes it rests
 * as long as it worked; while somebody does, longer, and it gives a disk only so much in a second. Where the disk or the
 * processors are busy the same work takes longer, and so does the rest: the busier they are, the less is added.
 */
final class Pace implements PairCopy.Progress {

    /** Soon enough for whoever cancels. */
    private static final long REST_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /** Between two rests while nobody writes. */
    private static final long WORK_NANOS_MAX = TimeUnit.MICROSECONDS.toNanos(500);

    /**
     * Between two rests while the store is written to. A thread that wakes on this one's processor gets it no sooner than it rests,
     * and a request wakes a handful of them one after the other.
     */
    private static final long WORK_NANOS_FOR_WRITERS = TimeUnit.MICROSECONDS.toNanos(100);

    /** How much longer than the work the rest after it is while the store is written to. */
    private static final int RESTS_FOR_WRITERS = 4;

    /**
     * The same for the first pair. What a process does for the first time is compiled meanwhile, which takes more of the
     * processors than the copy itself.
     */
    private static final int RESTS_AT_FIRST = 40;

    /** The pace is the usual one once this part of the pairs is copied. */
    private static final double SLOW_SHARE = 0.05;

    /**
     * Bytes copied to a disk in a second while the store is written to. Each piece may hold up a write or two, for a millisecond
     * or more.
     */
    private static final long BYTES_PER_SECOND_MAX = 8L << 20;

    /** Without a batch for so long, nobody writes. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Whether to go on. */
    interface Question {
        void check() throws BackendException;
    }

    private final ProgressReport report;
    private final Schedule schedule;
    private final Room room;
    private final boolean onDisk;
    private final Question question;
    private final IntSupplier behind;
    private long workBegunNanos = System.nanoTime();
    private long pieceBegunNanos = workBegunNanos;
    private int behindBefore;
    private long writtenNanos = workBegunNanos - QUIET_NANOS;
    private long workNanos = WORK_NANOS_MAX;
    private boolean checking;

    /**
     * @param behind how many batches that were written to the store since the copy began are not in the copy yet
     */
    Pace(ProgressReport report, Schedule schedule, Room room, boolean onDisk, Question question, IntSupplier behind) {
        this.behind = behind;
        this.report = report;
        this.schedule = schedule;
        this.room = room;
        this.onDisk = onDisk;
        this.question = question;
    }

    @Override
    public void goingOn() throws BackendException {
        if (System.nanoTime() - workBegunNanos >= workNanos) {
            rest(0);
        }
    }

    /** After each batch of those that were written meanwhile. No rest is owed for one that was {@code hurried}. */
    void replayed(boolean hurried) throws BackendException {
        report.behind(behind.getAsInt());
        requireRoom();
        if (hurried) {
            question.check();
            workBegunNanos = System.nanoTime();
        } else {
            goingOn();
        }
    }

    private void requireRoom() throws BackendException {
        if (onDisk) {
            room.requireReserve();
        }
    }

    @Override
    public void copied(long keys, long bytes) throws BackendException {
        report.copied(keys, bytes);
        requireRoom();
        rest(onDisk ? bytes * TimeUnit.SECONDS.toNanos(1) / BYTES_PER_SECOND_MAX : 0);
        pieceBegunNanos = workBegunNanos;
    }

    @Override
    public void checked(long keys) throws BackendException {
        if (!checking) {
            checking = true;
            report.checking();
        }
        report.checked(keys);
        rest(0);
    }

    /**
     * Rests after work.
     *
     * @param pieceNanos how long the piece that was begun last is to take at least, rests included
     */
    private void rest(long pieceNanos) throws BackendException {
        question.check();
        long now = System.nanoTime();
        long worked = now - workBegunNanos;
        boolean writers = isWrittenTo(now);
        long rest =
                writers ? Math.max((long) (restsForWriters() * worked), pieceBegunNanos + pieceNanos - now) : worked;
        rest = Math.min(rest, schedule.spareNanos(now, report.share()));
        pause(rest);
        workBegunNanos = System.nanoTime();
        workNanos = writers ? workAfter(workBegunNanos - now - rest) : WORK_NANOS_MAX;
    }

    /** On a busy machine a rest takes longer than it was meant to; without more work after it such a copy would hardly get on. */
    private static long workAfter(long restedTooLong) {
        return Math.min(WORK_NANOS_MAX, WORK_NANOS_FOR_WRITERS + Math.max(0, restedTooLong) / RESTS_FOR_WRITERS);
    }

    private static void pause(long nanos) {
        LockSupport.parkNanos(Math.min(REST_NANOS_MAX, nanos));
    }

    private double restsForWriters() {
        MoveProgress soFar = report.latest();
        double done = soFar.keys() / Math.max(1, SLOW_SHARE * soFar.keysTotal());
        return RESTS_FOR_WRITERS + (RESTS_AT_FIRST - RESTS_FOR_WRITERS) * Math.max(0, 1 - done);
    }

    private boolean isWrittenTo(long now) {
        int batches = behind.getAsInt();
        if (batches != behindBefore) {
            behindBefore = batches;
            writtenNanos = now;
        }
        return now - writtenNanos < QUIET_NANOS;
    }
}
