package dev.quoin.client.connection;

import dev.quoin.client.connection.Endpoint.OpenAttempt;
import dev.quoin.client.connection.Endpoint.Probe;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Finds the member that hangs, in a client with several endpoints. It runs once a tick while calls are open, keeps all endpoints
 * connected, and probes one on which a call waits.
 *
 * <p>An endpoint whose probe fails or is late is <em>suspect</em>: new calls prefer the others. Its open attempts are abandoned
 * only after another endpoint has passed a read much faster, so nothing is repeated while the whole cluster is slow.
 */
final class Monitor {
    /** An attempt without a response causes a probe after so many ticks, and then at half its age. */
    private static final int SLOW_TICKS = 2;

    private static final int SUSPECT_TICKS = 4;

    /** A suspect's probe must have waited so many times as long as another endpoint's read took. */
    private static final int SLOWDOWN_MIN = 4;

    /** The longest time between the probes of an endpoint that is suspect or has open attempts. */
    private static final int PROBE_TICKS_MAX = 20;

    /** gRPC's specification gives an attempt to connect 20 s. */
    private static final int CONNECT_TICKS_MAX = 80;

    final long tickNanos;
    private final Supplier<List<Endpoint>> endpoints;
    private final Transport transport;
    private final boolean probes;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicBoolean reconnect = new AtomicBoolean();
    private volatile boolean closed;

    Monitor(Supplier<List<Endpoint>> endpoints, Transport transport, Settings settings) {
        this.endpoints = endpoints;
        this.transport = transport;
        tickNanos = settings.monitorTick.toNanos();
        probes = !settings.keepAliveTime.isZero();
    }

    boolean isProbing() {
        return probes && endpoints.get().size() > 1;
    }

    boolean isSuspect(Endpoint endpoint) {
        return endpoint.unconfirmed && (endpoint.probeFailed || ticksSince(endpoint.unconfirmedSince) >= SUSPECT_TICKS);
    }

    /**
     * Whether a call that cannot be repeated should wait for a probe: the member may have hung while it was not used. A slow
     * member's probes must not use up the call's time, so one answer during the wait is enough.
     */
    boolean needsProbe(Endpoint endpoint, long waitingSince, long remainingNanos) {
        return isProbing()
                && remainingNanos > SUSPECT_TICKS * tickNanos
                && endpoint.lastResponse - waitingSince < 0
                && ticksSince(endpoint.lastResponse) >= SUSPECT_TICKS
                && !isSuspect(endpoint);
    }

    /** Has the next tick dial the endpoints that are down, however often they have failed. */
    void reconnect() {
        reconnect.set(true);
        start();
    }

    void start() {
        if (!scheduled.get() && endpoints.get().size() > 1 && scheduled.compareAndSet(false, true)) {
            var unused = transport.schedule(this::tick, tickNanos);
        }
    }

    void tick() {
        if (closed) {
            return;
        }
        scheduled.set(false);
        List<Endpoint> all = endpoints.get();
        boolean callsAtRisk = all.stream()
                .anyMatch(endpoint -> endpoint.unconfirmed
                        && ticksSince(endpoint.unconfirmedSince) >= 1
                        && !endpoint.attempts.isEmpty());
        boolean dial = reconnect.getAndSet(false) || callsAtRisk;
        for (Endpoint endpoint : all) {
            endpoint.limitConnecting(CONNECT_TICKS_MAX);
            if (!endpoint.isConnected()) {
                endpoint.forgetProbes();
                if (dial) {
                    endpoint.resetBackoff();
                }
            } else if (isProbing()) {
                probeIfDue(endpoint, callsAtRisk);
                if (isSuspect(endpoint) && all.stream().anyMatch(other -> isBetter(other, endpoint))) {
                    // On a slow link the probe waits behind a large response, which would start again elsewhere.
                    endpoint.attempts.stream()
                            .filter(attempt -> ticksSince(attempt.lastReceived()) >= SUSPECT_TICKS)
                            .forEach(OpenAttempt::abandon);
                }
            }
        }
        if (all.stream().anyMatch(endpoint -> !endpoint.attempts.isEmpty())) {
            start();
        }
    }

    private void probeIfDue(Endpoint endpoint, boolean callsAtRisk) {
        long unprobed = ticksSince(endpoint.lastProbe);
        if ((callsAtRisk && unprobed >= SLOW_TICKS)
                || (endpoint.unconfirmed && unprobed >= PROBE_TICKS_MAX)
                || endpoint.attempts.stream().anyMatch(attempt -> isSlow(attempt, unprobed))) {
            var unused = endpoint.probe(Probe.READ);
        } else if (!endpoint.unconfirmed
                && !endpoint.attempts.isEmpty()
                && ticksSince(endpoint.lastResponse) >= PROBE_TICKS_MAX) {
            var unused = endpoint.probe(Probe.HEALTH);
        }
    }

    private boolean isSlow(OpenAttempt attempt, long unprobed) {
        long age = ticksSince(attempt.started());
        return !attempt.isAnswered() && age >= SLOW_TICKS && unprobed >= Math.min(age / 2, PROBE_TICKS_MAX);
    }

    private boolean isBetter(Endpoint other, Endpoint suspect) {
        Endpoint.PassedRead read = other.lastRead;
        return read.answered() - suspect.unconfirmedSince > 0
                && System.nanoTime() - suspect.unconfirmedSince > SLOWDOWN_MIN * read.nanos()
                && !isSuspect(other)
                && other.isConnected();
    }

    private long ticksSince(long time) {
        return (System.nanoTime() - time) / tickNanos;
    }

    void close() {
        closed = true;
        endpoints.get().forEach(Endpoint::cancelProbe);
    }
}
