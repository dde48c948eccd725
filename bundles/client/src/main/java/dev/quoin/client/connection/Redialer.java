package dev.quoin.client.connection;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiPredicate;

/**
 * Tries a new connection while none of a client's endpoints serves, because an address may lead to several members. Such a spare
 * carries only a probe until it replaces the old connection. A further try does not end the last ones, which a distant or busy
 * member may be about to answer. Only the monitor's tick calls this.
 *
 * <p>The pauses between the tries double from 1 to 16 s, and at most three tries are open. With several endpoints the
 * first try comes after 3 s. If one of them still answers, the cluster probably has no quorum, and the first try comes
 * after 16 s.
 */
final class Redialer {
    private static final int PAUSE_TICKS_MIN = 4;
    private static final int PAUSE_TICKS_MAX = 64;

    /** A stall that comes sooner after the last one shows that the new connection has fared no better. */
    private static final int CALM_TICKS = 2 * PAUSE_TICKS_MAX;

    private static final int SPARES_MAX = 3;

    private static final class Spare {
        final Endpoint stalled;
        final Endpoint fresh;
        int probes;

        Spare(Endpoint stalled, Endpoint fresh) {
            this.stalled = stalled;
            this.fresh = fresh;
        }
    }

    private final Transport transport;
    private final Probes probes;
    private final BiPredicate<Endpoint, Endpoint> swap;
    private final List<Spare> spares = new ArrayList<>();
    private int tries;
    private int pauseTicks;
    private int calmTicks;

    Redialer(Transport transport, Probes probes, BiPredicate<Endpoint, Endpoint> swap) {
        this.transport = transport;
        this.probes = probes;
        this.swap = swap;
    }

    /**
     * Takes the next step.
     *
     * @param stalled the endpoints to try in turn; none if no new connection is needed
     */
    void tick(List<Endpoint> stalled) {
        pauseTicks = Math.max(0, pauseTicks - 1);
        calmTicks = stalled.isEmpty() ? Math.min(CALM_TICKS, calmTicks + 1) : 0;
        tries = calmTicks == CALM_TICKS ? 0 : tries;
        boolean passed = false;
        for (Spare spare : List.copyOf(spares)) {
            if (!stalled.contains(spare.stalled) || spare.fresh.hasFailed()) {
                discard(spare);
            } else if (spare.fresh.isWaiting() || !spare.fresh.isConnected()) {
                spare.fresh.lastOutOfService = System.nanoTime();
            } else if (spare.probes == 0
                    || (spare.probes == 1 && spare.fresh.lastRead.nanos() > spare.fresh.tickNanos)) {
                // A first probe that has waited for a quorum says nothing about the connection's speed.
                spare.probes++;
                spare.fresh.lastOutOfService = System.nanoTime();
                spare.fresh.probe(probes);
            } else if (isBetter(spare) && swap.test(spare.stalled, spare.fresh)) {
                spares.remove(spare);
                return;
            } else {
                passed = true;
            }
        }
        if (pauseTicks == 0 && !passed && !stalled.isEmpty()) {
            if (spares.size() == SPARES_MAX) {
                discard(spares.get(0));
            }
            dial(stalled.get(tries % stalled.size()));
        }
    }

    /** Streams stay on the old connection for longer, so this takes less evidence. A lease may depend on it. */
    private static boolean isBetter(Spare spare) {
        return spare.stalled.lacksConnection() || spare.stalled.isOutdoneBy(spare.fresh, Endpoint.SLOW_TICKS);
    }

    private void dial(Endpoint stalled) {
        int pause = (int) Math.min(PAUSE_TICKS_MAX, Math.scalb((double) PAUSE_TICKS_MIN, tries++));
        pauseTicks = pause - ThreadLocalRandom.current().nextInt(pause / PAUSE_TICKS_MIN);
        Channel channel = transport.dialAgain(stalled.channel);
        if (channel != null) {
            Endpoint fresh = new Endpoint(channel, stalled.tickNanos);
            spares.add(new Spare(stalled, fresh));
            var unused = fresh.isConnected();
        }
    }

    /** The client is idle or closed, so the next stall is a new one. */
    void discard() {
        tries = 0;
        pauseTicks = 0;
        List.copyOf(spares).forEach(this::discard);
    }

    private void discard(Spare spare) {
        spares.remove(spare);
        spare.fresh.cancelProbes();
        transport.hangUp(spare.fresh.channel);
        // An orderly shutdown would wait for a connection that a silent member never completes.
        ((ManagedChannel) spare.fresh.channel).shutdownNow();
    }
}
