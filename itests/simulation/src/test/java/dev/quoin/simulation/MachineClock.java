package dev.quoin.simulation;

import dev.quoin.api.env.Clock;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** A machine's clocks, which run a little too fast or too slow and may jump: the wall clock both ways, the other ahead. */
final class MachineClock implements Clock {

    private static final long BEGINNING_MILLIS = 1_800_000_000_000L;
    private static final double MILLION = 1e6;
    private static final long DRIFT_NANOS = 1_000_000;

    private record Jump(long at, long nanos) {}

    private final Scheduler scheduler;
    private final Tally tally;
    private final double rate;
    private final List<Jump> jumps = new ArrayList<>();
    private long nanosOffset;
    private long wallOffsetMillis;

    /** What nobody has seen yet, for it was not read since. */
    private final Set<Fault> unseen = EnumSet.of(Fault.CLOCK_DRIFTED);

    /**
     * @param driftPpm how much too fast, in millionths
     */
    MachineClock(Scheduler scheduler, Tally tally, long driftPpm) {
        this.scheduler = scheduler;
        this.tally = tally;
        this.rate = 1 + driftPpm / MILLION;
    }

    void jumpWall(long millis) {
        wallOffsetMillis += millis;
        unseen.add(Fault.WALL_CLOCK_JUMPED);
    }

    /** As after a suspension of a virtual machine. */
    void jumpAhead(long nanos) {
        nanosOffset += nanos;
        jumps.add(new Jump(scheduler.now(), nanos));
        unseen.add(Fault.CLOCK_JUMPED);
    }

    /** By how much it advanced between two true times. */
    long passed(long from, long to) {
        long jumped = 0;
        for (Jump jump : jumps) {
            jumped += jump.at() >= from && jump.at() <= to ? jump.nanos() : 0;
        }
        return (long) Math.ceil((to - from) * rate) + jumped;
    }

    /** True nanoseconds in which this clock advances by so many. */
    long trueNanos(long own) {
        return (long) (own / rate);
    }

    private void seen(Fault fault) {
        if (unseen.remove(fault)) {
            tally.count(fault);
        }
    }

    @Override
    public long nanos() {
        long now = scheduler.now();
        long drifted = (long) (now * rate);
        if (Math.abs(drifted - now) > DRIFT_NANOS) {
            seen(Fault.CLOCK_DRIFTED);
        }
        seen(Fault.CLOCK_JUMPED);
        return drifted + nanosOffset + 1;
    }

    @Override
    public long wallMillis() {
        seen(Fault.WALL_CLOCK_JUMPED);
        return BEGINNING_MILLIS + TimeUnit.NANOSECONDS.toMillis(nanos()) + wallOffsetMillis;
    }
}
