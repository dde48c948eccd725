package dev.quoin.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Loses, delays, duplicates and reorders what machines send each other, and cuts ways from one to another. */
final class Network {

    private static final int MICROS_MIN = 50;
    private static final int LATENCY_MICROS = 500;

    /** Longer than a sender waits. */
    private static final int TRANSFER_MILLIS_MAX = 8_000;

    private record Way(Machine from, Machine to) {}

    private final Scheduler scheduler;
    private final Random random;
    private final Tally tally;
    private final SlowLinks slowLinks;
    private final Map<Way, Fault> cuts = new HashMap<>();

    /** The number of the latest message that arrived each way. */
    private final Map<Way, Long> latest = new HashMap<>();

    /** The lasting delay of each way, in nanoseconds. */
    private final Map<Way, Long> delays = new HashMap<>();
    /** When the last message of each delayed way arrives. */
    private final Map<Way, Long> lastArrivals = new HashMap<>();

    private long disturbances;
    private double loss;
    private double duplication;
    private int latencyMicrosMax = LATENCY_MICROS;
    private long sent;

    Network(Scheduler scheduler, Tally tally, Random random) {
        this.scheduler = scheduler;
        this.tally = tally;
        this.random = random;
        this.slowLinks = new SlowLinks(scheduler, tally);
    }

    /** The limits of bandwidth, which {@link #heal} does not end. */
    SlowLinks slowLinks() {
        return slowLinks;
    }

    void conditions(double itsLoss, double itsDuplication, long latencyMillisMax) {
        disturbances++;
        loss = itsLoss;
        duplication = itsDuplication;
        latencyMicrosMax = (int) TimeUnit.MILLISECONDS.toMicros(latencyMillisMax);
    }

    /** Gives each pair of machines a lasting round-trip time, which {@link #heal} does not end. */
    void separate(List<Machine> machines, LongSupplier roundTripMillis) {
        for (int i = 0; i < machines.size(); i++) {
            for (Machine other : machines.subList(0, i)) {
                long nanos = TimeUnit.MILLISECONDS.toNanos(roundTripMillis.getAsLong()) / 2;
                delays.put(new Way(machines.get(i), other), nanos);
                delays.put(new Way(other, machines.get(i)), nanos);
            }
        }
    }

    long roundTripMillisMax() {
        return TimeUnit.NANOSECONDS.toMillis(2 * delays.values().stream().reduce(0L, Math::max));
    }

    /** Whether every message on an open way arrives, and takes little more than the lasting delay. */
    boolean reliable() {
        return loss == 0 && latencyMicrosMax <= LATENCY_MICROS && !slowLinks.any();
    }

    /** How often a way was cut or the conditions were changed. */
    long disturbances() {
        return disturbances;
    }

    /** One direction only. */
    void cut(Machine from, Machine to, Fault why) {
        disturbances++;
        cuts.put(new Way(from, to), why);
    }

    void isolate(Machine machine, List<Machine> all, Fault why) {
        for (Machine other : all) {
            if (other != machine) {
                cut(machine, other, why);
                cut(other, machine, why);
            }
        }
    }

    /** All ways are open again, whatever the conditions on them. */
    void mend() {
        cuts.clear();
    }

    void heal() {
        cuts.clear();
        loss = 0;
        duplication = 0;
        latencyMicrosMax = LATENCY_MICROS;
    }

    boolean open(Machine from, Machine to) {
        return from == to || !cuts.containsKey(new Way(from, to));
    }

    long sent() {
        return sent;
    }

    /**
     * Has something arrive at a machine, perhaps late, perhaps never; false where there is no way.
     *
     * @param mayRepeat whether it may arrive twice: a forwarded proposal that does is proposed twice, and no transport
     *     over TCP does that
     */
    boolean carry(Machine from, Machine to, boolean mayRepeat, Runnable arrival) {
        return carry(from, to, mayRepeat, 0, arrival);
    }

    /** The same for entries or a snapshot of this size, which a slow link holds up. */
    boolean carry(Machine from, Machine to, boolean mayRepeat, long bytes, Runnable arrival) {
        if (to.process() == null) {
            return false;
        }
        Fault cut = from == to ? null : cuts.get(new Way(from, to));
        if (cut != null) {
            tally.count(cut);
            return false;
        }
        sent++;
        if (random.nextDouble() < loss) {
            tally.count(Fault.MESSAGE_LOST);
            return true;
        }
        if (slowLinks.holds(from, to, bytes, () -> deliver(from, to, arrival))) {
            disturbances++;
            return true;
        }
        deliver(from, to, arrival);
        if (mayRepeat && random.nextDouble() < duplication) {
            tally.count(Fault.MESSAGE_DUPLICATED);
            deliver(from, to, arrival);
        }
        return true;
    }

    private void deliver(Machine from, Machine to, Runnable arrival) {
        long number = sent;
        long nanos = latency();
        scheduler.after(withDelay(new Way(from, to), nanos), () -> {
            MemberProcess process = to.process();
            if (process != null && open(from, to)) {
                arrived(new Way(from, to), number, nanos);
                scheduler.at(scheduler.now(), process, arrival);
            }
        });
    }

    /** Adds the lasting delay. A reliable way keeps its order as TCP does, since each reordering would cost Raft a round trip. */
    private long withDelay(Way way, long nanos) {
        Long delay = delays.get(way);
        if (delay == null) {
            return nanos;
        }
        tally.count(Fault.LASTING_DELAY);
        long arrival = scheduler.now() + delay + nanos;
        return (reliable() ? lastArrivals.merge(way, arrival, Math::max) : arrival) - scheduler.now();
    }

    private void arrived(Way way, long number, long nanos) {
        if (nanos > TimeUnit.MICROSECONDS.toNanos(MICROS_MIN + LATENCY_MICROS)) {
            tally.count(Fault.MESSAGE_DELAYED);
        }
        if (latest.merge(way, number, Math::max) > number) {
            tally.count(Fault.MESSAGE_OVERTAKEN);
        }
    }

    /** Whether a sender that heard nothing in time sends a database again. */
    boolean repeats() {
        return random.nextInt(5) == 0;
    }

    /** How long a database is on its way. */
    long transferNanos() {
        return TimeUnit.MILLISECONDS.toNanos(
                random.nextInt(3) == 0 ? random.nextInt(TRANSFER_MILLIS_MAX) : random.nextInt(20));
    }

    /** Mostly short, now and then as long as it may be. */
    long latency() {
        double part = random.nextDouble();
        return TimeUnit.MICROSECONDS.toNanos(MICROS_MIN + (long) (part * part * latencyMicrosMax));
    }
}
