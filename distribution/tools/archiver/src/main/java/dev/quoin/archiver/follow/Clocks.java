package dev.quoin.archiver.follow;

import dev.quoin.api.env.Clock;
import dev.quoin.archiver.store.ClockError;
import dev.quoin.archiver.store.Point;
import dev.quoin.rpc.archive.LogEntry;
import dev.quoin.rpc.archive.ReadLogResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Compares the member's clock with this machine's, and records when the times of entries are in doubt. One thread.
 *
 * <p>It warns of a difference of more than two seconds and of a clock that was set. It also warns when the clocks agree
 * again, and when the times of entries go back.
 */
final class Clocks {

    static final long TOLERANCE_MILLIS = 2_000;

    /** Beyond this number the oldest two are merged. */
    static final int ERRORS_MAX = 64;

    private final Clock clock;
    private final Consumer<String> log;

    /** Those that have ended, oldest first. */
    private final List<ClockError> ended = new ArrayList<>();

    /** The member's clock minus this machine's, since {@link #offsetFrom}; 0 while they agree. */
    private long offset;

    private long offsetFrom;
    private boolean observed;
    private long lastMember;
    private long lastWall;
    private long lastNanos;

    /** The time of the last entry that the current member has sent, or 0. */
    private long lastEntry;

    /** The member's time when the archiver last had all entries, or 0. */
    private long caughtUp;

    /** @param lastMember the member's time when the archive was last written, or 0 */
    Clocks(Clock clock, List<ClockError> recorded, long lastMember, Consumer<String> log) {
        this.clock = clock;
        this.log = log;
        this.lastMember = lastMember;
        caughtUp = lastMember;
        for (ClockError error : recorded) {
            if (error.until() == 0) {
                offset = error.offset();
                offsetFrom = error.from();
            } else {
                ended.add(error);
            }
        }
        lastWall = clock.wallMillis();
        lastNanos = clock.nanos();
    }

    /**
     * Takes the time that a member gave in a call which has just ended. Returns whether it is earlier than the one before.
     *
     * @param sentNanos when the call began
     */
    boolean observe(String endpoint, long member, long sentNanos) {
        long wall = clock.wallMillis();
        long nanos = clock.nanos();
        long before = lastMember == 0 ? member : lastMember;
        long from = Math.min(Math.min(before, member), wall);
        long until = Math.max(Math.max(before, member), wall);
        long step = wall - lastWall - TimeUnit.NANOSECONDS.toMillis(nanos - lastNanos);
        boolean stepped = Math.abs(step) > TOLERANCE_MILLIS;
        if (stepped) {
            log.accept("warning: this machine's clock was set " + (step > 0 ? "forward" : "back") + " by "
                    + ClockError.describe(step));
            end(new ClockError(Math.min(from, lastWall), Math.max(until, lastWall), step));
        }
        // The member read its clock at some moment of the call.
        long low = member - wall - TOLERANCE_MILLIS;
        long high = member - wall + TimeUnit.NANOSECONDS.toMillis(nanos - sentNanos) + TOLERANCE_MILLIS;
        boolean changed = offset < low || offset > high;
        boolean wentBack = member < before - TOLERANCE_MILLIS;
        if (changed) {
            if (offset != 0) {
                end(new ClockError(offsetFrom, until, offset));
            }
            offset = low <= 0 && 0 <= high ? 0 : (low + high) / 2;
            offsetFrom = from;
        } else if (wentBack && !stepped) {
            log.accept("warning: the clock of " + endpoint + " was set back by at least "
                    + ClockError.describe(before - member));
            end(new ClockError(from, until, member - before));
        }
        if (changed || (!observed && offset != 0)) {
            log.accept("warning: the clock of " + endpoint + describeOffset());
        }
        observed = true;
        lastMember = member;
        lastWall = wall;
        lastNanos = nanos;
        return wentBack;
    }

    /** Members apply an entry at different times, so the entries of two members are not compared. */
    void memberChanged() {
        lastEntry = 0;
    }

    /**
     * Finds a clock that was set back while the archiver was not reading: an entry is then later than the next one, or than the
     * member's present time. Returns whether it has recorded a new error.
     */
    boolean observeEntries(String endpoint, ReadLogResponse response, long sentNanos) {
        boolean found = false;
        for (LogEntry entry : response.getBatch().getEntriesList()) {
            found |= wentBackTo(endpoint, entry.getTime());
            lastEntry = entry.getTime();
        }
        if (response.getCompleteUntil() > 0) {
            found |= wentBackTo(
                    endpoint, response.getCompleteUntil() + TimeUnit.NANOSECONDS.toMillis(clock.nanos() - sentNanos));
            caughtUp = response.getCompleteUntil();
            lastEntry = Math.min(lastEntry, caughtUp);
        }
        return found;
    }

    private boolean wentBackTo(String endpoint, long time) {
        if (time >= lastEntry - TOLERANCE_MILLIS
                || errors().stream()
                        .anyMatch(error ->
                                error.covers(time + TOLERANCE_MILLIS) && error.covers(lastEntry - TOLERANCE_MILLIS))) {
            return false;
        }
        log.accept("warning: the clock of " + endpoint + " was set back by at least "
                + ClockError.describe(lastEntry - time));
        end(new ClockError(caughtUp == 0 ? time : Math.min(caughtUp, time), lastEntry, time - lastEntry));
        return true;
    }

    /** Records that entries with times up to the end of a period may have been committed at any moment of it. */
    void appliedLate(long from, long until) {
        if (!ended.removeIf(error -> error.from() == from && error.until() <= until)) {
            log.accept("the times of the entries since " + Point.format(from)
                    + " may be too late, so those moments can be restored only by revision");
        }
        end(new ClockError(from, until, until - from));
    }

    private String describeOffset() {
        return offset == 0
                ? " agrees with this machine's again; a restore by time is uncertain around the correction"
                : " is " + ClockError.describe(offset) + (offset > 0 ? " ahead of" : " behind")
                        + " this machine's; a restore by time is that uncertain";
    }

    private void end(ClockError error) {
        ended.add(error);
        if (ended.size() > ERRORS_MAX) {
            ClockError one = ended.remove(0);
            ClockError other = ended.get(0);
            ended.set(
                    0,
                    new ClockError(
                            Math.min(one.from(), other.from()),
                            Math.max(one.until(), other.until()),
                            Math.abs(one.offset()) > Math.abs(other.offset()) ? one.offset() : other.offset()));
        }
    }

    List<ClockError> errors() {
        List<ClockError> all = new ArrayList<>(ended);
        if (offset != 0) {
            all.add(new ClockError(offsetFrom, 0, offset));
        }
        return all;
    }
}
