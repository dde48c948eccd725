package dev.quoin.simulation;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Limits the rate at which entries and snapshots leave a machine for another. Heartbeats and responses pass at once, as they do on
 * their own connection, so a leader keeps leading while its entries wait.
 */
final class SlowLinks {
    private static final int MILLIS_MAX = 6_000;
    private static final int RATE_BITS = 12;

    private record Way(Machine from, Machine to) {}

    private record Cargo(long bytes, Runnable send) {}

    private record Link(long bytesPerSecond, Queue<Cargo> waiting) {}

    private final Scheduler scheduler;
    private final Tally tally;
    private final Map<Way, Link> links = new LinkedHashMap<>();

    SlowLinks(Scheduler scheduler, Tally tally) {
        this.scheduler = scheduler;
        this.tally = tally;
    }

    /** Limits one direction until {@link #end}. A way that is already slow keeps its rate. */
    void limit(Machine from, Machine to, long bytesPerSecond) {
        links.putIfAbsent(new Way(from, to), new Link(bytesPerSecond, new ArrayDeque<>()));
    }

    /** Makes all ways fast again, and sends what waits. */
    void end() {
        List<Link> ended = List.copyOf(links.values());
        links.clear();
        for (Link link : ended) {
            while (!link.waiting().isEmpty()) {
                link.waiting().remove().send().run();
            }
        }
    }

    boolean any() {
        return !links.isEmpty();
    }

    /** Runs {@code send} when the bytes have passed the link. It returns false and runs nothing if they need not wait. */
    boolean holds(Machine from, Machine to, long bytes, Runnable send) {
        Link link = bytes == 0 ? null : links.get(new Way(from, to));
        if (link == null) {
            return false;
        }
        tally.count(Fault.LINK_SLOW);
        link.waiting().add(new Cargo(bytes, send));
        if (link.waiting().size() == 1) {
            passNext(link);
        }
        return true;
    }

    private void passNext(Link link) {
        Cargo next = link.waiting().peek();
        if (next != null) {
            scheduler.after(TimeUnit.SECONDS.toNanos(next.bytes()) / link.bytesPerSecond(), () -> {
                if (link.waiting().poll() != null) {
                    next.send().run();
                    passNext(link);
                }
            });
        }
    }

    /** Until there is peace, now and then slows the ways from the leader to all others, or to one of them. */
    void strikeNowAndThen(World world, Random random) {
        scheduler.afterMillis(random.nextInt(MILLIS_MAX), () -> {
            if (world.peace()) {
                return;
            }
            Machine leader = world.leader();
            if (leader != null) {
                long rate = 20L + random.nextInt(16 << random.nextInt(RATE_BITS));
                List<Machine> others = random.nextBoolean() ? world.machines() : List.of(world.anyInService(random));
                others.forEach(other -> limit(leader, other, rate));
            }
            scheduler.afterMillis(random.nextInt(MILLIS_MAX), () -> {
                end();
                strikeNowAndThen(world, random);
            });
        });
    }
}
