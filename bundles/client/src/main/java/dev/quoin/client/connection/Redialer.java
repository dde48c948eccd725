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
 */
final class Redialer {
    /** A balancer may choose the stalled member again, so the first tries follow each other in time to keep a lease. */
    private static final int QUICK_TRIES = 3;

    private static final int PAUSE_TICKS_MIN = 4;
    private static final int PAUSE_TICKS_MAX = 64;

    private static final int SPARES_MAX = 3;

    private static final class Spare {
        final Endpoint stalled;
        final Endpoint fresh;
        boolean probed;

        Spare(Endpoint stalled, Endpoint fresh) {
            this.stalled = stalled;
            this.fresh = fresh;
        }
    }

    private final Transport transport;
    private final BiPredicate<Endpoint, Endpoint> swap;

    /** The replaced connections that still have open attempts. */
    final List<Endpoint> retired = new ArrayList<>();

    private final List<Spare> spares = new ArrayList<>();
    private int tries;
    private int pauseTicks;

    Redialer(Transport transport, BiPredicate<Endpoint, Endpoint> swap) {
        this.transport = transport;
        this.swap = swap;
    }

    /**
     * Takes the next step.
     *
     * @param stalled the endpoints to try in turn; none if no new connection is needed
     * @param isBetter whether a spare that has passed its probe should replace a stalled endpoint
     */
    void tick(List<Endpoint> stalled, BiPredicate<Endpoint, Endpoint> isBetter) {
        pauseTicks = Math.max(0, pauseTicks - 1);
        retired.removeIf(endpoint -> endpoint.attempts.isEmpty());
        boolean passed = false;
        for (Spare spare : List.copyOf(spares)) {
            if (!stalled.contains(spare.stalled) || spare.fresh.probeFailed) {
                discard(spare);
            } else if (spare.fresh.isConnected() && !spare.probed) {
                spare.probed = true;
                var unused = spare.fresh.probe(Endpoint.Probe.READ);
            } else if (spare.probed && spare.fresh.isConnected() && !spare.fresh.unconfirmed) {
                passed = true;
                if (isBetter.test(spare.fresh, spare.stalled) && swap.test(spare.stalled, spare.fresh)) {
                    spares.remove(spare);
                    retired.add(spare.stalled);
                    hangUp(spare.stalled);
                    return;
                }
            }
        }
        if (pauseTicks == 0 && !passed && !stalled.isEmpty()) {
            if (spares.size() == SPARES_MAX) {
                discard(spares.get(0));
            }
            dial(stalled.get(tries % stalled.size()));
        }
    }

    private void dial(Endpoint stalled) {
        tries++;
        int pause =
                (int) Math.min(PAUSE_TICKS_MAX, Math.scalb((double) PAUSE_TICKS_MIN, Math.max(0, tries - QUICK_TRIES)));
        pauseTicks = pause - ThreadLocalRandom.current().nextInt(pause / PAUSE_TICKS_MIN);
        Channel channel = transport.dialAgain(stalled.channel);
        if (channel != null) {
            Endpoint fresh = new Endpoint(channel);
            spares.add(new Spare(stalled, fresh));
            var unused = fresh.isConnected();
        }
    }

    /** The cluster answers quickly again, so the next stall is a new one. */
    void resetBackoff() {
        tries = 0;
        pauseTicks = Math.min(pauseTicks, PAUSE_TICKS_MIN);
    }

    void discard() {
        List.copyOf(spares).forEach(this::discard);
    }

    private void discard(Spare spare) {
        spares.remove(spare);
        hangUp(spare.fresh);
        // An orderly shutdown would wait for a connection that a silent member never completes.
        ((ManagedChannel) spare.fresh.channel).shutdownNow();
    }

    private void hangUp(Endpoint endpoint) {
        endpoint.cancelProbe();
        transport.hangUp(endpoint.channel);
    }
}
