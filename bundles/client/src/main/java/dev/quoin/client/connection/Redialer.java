package dev.quoin.client.connection;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Tries a new connection while none of a client's endpoints serves, because an address may lead to several members. There is one
 * such spare at a time, and it carries only a probe until it replaces the old connection. Only the monitor's tick calls this.
 */
final class Redialer {
    /** A balancer may choose the stalled member again, so the first tries follow each other in time to keep a lease. */
    private static final int QUICK_TRIES = 3;

    private static final int PAUSE_TICKS_MIN = 4;
    private static final int PAUSE_TICKS_MAX = 64;

    /** TCP, TLS, HTTP/2 and the probe take so many round trips at most, which a spare to a distant cluster must be given. */
    private static final int ROUND_TRIPS = 6;

    private record Spare(Endpoint stalled, Endpoint fresh) {}

    private final Transport transport;
    private final long tickNanos;
    private final BiPredicate<Endpoint, Endpoint> swap;

    /** The replaced connections that still have open attempts. */
    final List<Endpoint> retired = new ArrayList<>();

    private @Nullable Spare spare;
    private boolean probed;
    private int tries;
    private int pauseTicks;

    Redialer(Transport transport, long tickNanos, BiPredicate<Endpoint, Endpoint> swap) {
        this.tickNanos = tickNanos;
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
        Spare tried = spare;
        if (tried != null && !stalled.contains(tried.stalled())) {
            discard();
        } else if (tried != null && tried.fresh().isConnected() && !probed) {
            probed = true;
            var unused = tried.fresh().probe(Endpoint.Probe.READ);
        } else if (tried != null && tried.fresh().isConnected() && !tried.fresh().unconfirmed) {
            if (isBetter.test(tried.fresh(), tried.stalled()) && swap.test(tried.stalled(), tried.fresh())) {
                spare = null;
                retired.add(tried.stalled());
                hangUp(tried.stalled());
            }
        } else if (pauseTicks == 0 && !stalled.isEmpty()) {
            discard();
            dial(stalled.get(tries % stalled.size()));
        }
    }

    private void dial(Endpoint stalled) {
        tries++;
        long first = Math.max(PAUSE_TICKS_MIN, ROUND_TRIPS * stalled.lastRead.nanos() / tickNanos);
        int pause = (int) Math.min(PAUSE_TICKS_MAX, Math.scalb((double) first, Math.max(0, tries - QUICK_TRIES)));
        pauseTicks = pause - ThreadLocalRandom.current().nextInt(pause / PAUSE_TICKS_MIN);
        Channel channel = transport.dialAgain(stalled.channel);
        if (channel != null) {
            Endpoint fresh = new Endpoint(channel);
            spare = new Spare(stalled, fresh);
            probed = false;
            var unused = fresh.isConnected();
        }
    }

    /** The cluster answers quickly again, so the next stall is a new one. */
    void resetBackoff() {
        tries = 0;
        pauseTicks = Math.min(pauseTicks, PAUSE_TICKS_MIN);
    }

    void discard() {
        if (spare != null) {
            spare.fresh().cancelProbe();
            // An orderly shutdown would wait for a connection that a silent member never completes.
            ((ManagedChannel) spare.fresh().channel).shutdownNow();
            transport.hangUp(spare.fresh().channel);
            spare = null;
        }
    }

    private void hangUp(Endpoint endpoint) {
        endpoint.cancelProbe();
        transport.hangUp(endpoint.channel);
    }
}
