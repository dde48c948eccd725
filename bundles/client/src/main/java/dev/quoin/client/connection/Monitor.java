package dev.quoin.client.connection;

import dev.quoin.client.connection.Endpoint.OpenAttempt;
import dev.quoin.client.connection.Endpoint.Probe;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds the member that makes no progress. It runs once a tick while the client is in use, keeps all endpoints connected, and
 * probes one on which a call waits or has failed, or a stream is open.
 *
 * <p>An endpoint whose probe fails or is late is <em>suspect</em>: new calls prefer the others. Its open attempts are abandoned
 * only after another endpoint has passed a read much faster, so nothing is repeated while the whole cluster is slow. If no endpoint
 * serves, that other one is a new connection from the {@link Redialer}.
 */
final class Monitor {
    /** An attempt without a response causes a probe after so many ticks, and then at half its age. */
    private static final int SLOW_TICKS = 2;

    private static final int SUSPECT_TICKS = 4;

    /** A suspect's probe must have waited so many times as long as another endpoint's read took. */
    private static final int SLOWDOWN_MIN = 4;

    /** The longest time between the probes of an endpoint that is suspect or has open attempts. */
    private static final int PROBE_TICKS_MAX = 20;

    /** An endpoint without a connection counts as stalled after so many ticks. A balancer accepts one even for a silent member. */
    private static final int UNCONNECTED_TICKS = 6;

    /** gRPC's specification gives an attempt to connect 20 s. */
    private static final int CONNECT_TICKS_MAX = 80;

    final long tickNanos;
    private final Supplier<List<Endpoint>> endpoints;
    private final Transport transport;
    private final boolean probes;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicBoolean reconnect = new AtomicBoolean();
    private final Redialer redialer;

    /** The endpoints that the application has removed, but on which attempts are still open. */
    private final Set<Endpoint> draining = ConcurrentHashMap.newKeySet();

    private volatile long lastUsed = System.nanoTime();
    private volatile boolean closed;

    Monitor(
            Supplier<List<Endpoint>> endpoints,
            BiPredicate<Endpoint, Endpoint> swap,
            Transport transport,
            Settings settings) {
        redialer = new Redialer(transport, swap);
        this.endpoints = endpoints;
        this.transport = transport;
        tickNanos = settings.monitorTick.toNanos();
        probes = !settings.keepAliveTime.isZero();
    }

    /** A single channel of the application's own cannot be replaced, so probes would change nothing. */
    boolean isProbing() {
        List<Endpoint> all = endpoints.get();
        return probes && (all.size() > 1 || transport.hasDialed(all.get(0).channel));
    }

    boolean isSuspect(Endpoint endpoint) {
        return endpoint.unconfirmed && (endpoint.probeFailed || ticksSince(endpoint.unconfirmedSince) >= SUSPECT_TICKS);
    }

    /**
     * Whether a call that cannot be repeated should wait for a probe: the member may have hung while it was not used. A slow
     * member's probes must not use up the call's time, so one answer during the wait is enough.
     */
    boolean needsProbe(Endpoint endpoint, long waitingSince, long remainingNanos) {
        return probes
                && endpoints.get().size() > 1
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

    /** Returns whether a removed endpoint is still in use. It is then probed further, and hung up after its last attempt. */
    boolean drain(Endpoint removed) {
        return !removed.attempts.isEmpty() && draining.add(removed);
    }

    void start() {
        lastUsed = System.nanoTime();
        schedule();
    }

    private void schedule() {
        if (!scheduled.get() && (endpoints.get().size() > 1 || isProbing()) && scheduled.compareAndSet(false, true)) {
            var unused = transport.schedule(this::tick, tickNanos);
        }
    }

    void tick() {
        scheduled.set(false);
        for (Endpoint removed : List.copyOf(draining)) {
            if (removed.attempts.isEmpty()) {
                draining.remove(removed);
                removed.cancelProbe();
                transport.hangUp(removed.channel);
            }
        }
        List<Endpoint> listed = endpoints.get();
        List<Endpoint> all = Stream.concat(listed.stream(), draining.stream()).toList();
        boolean open = Stream.concat(all.stream(), redialer.retired.stream())
                .anyMatch(endpoint -> !endpoint.attempts.isEmpty());
        if (closed || (!open && ticksSince(lastUsed) > PROBE_TICKS_MAX)) {
            redialer.discard();
            return;
        }
        schedule();
        boolean callsAtRisk = all.stream()
                .anyMatch(endpoint -> endpoint.unconfirmed
                        && ticksSince(endpoint.unconfirmedSince) >= 1
                        && !endpoint.attempts.isEmpty());
        boolean dial = reconnect.getAndSet(false) || callsAtRisk;
        for (Endpoint endpoint : all) {
            endpoint.limitConnecting(CONNECT_TICKS_MAX);
            endpoint.ticksUnconnected = endpoint.isConnected() ? 0 : endpoint.ticksUnconnected + 1;
            if (endpoint.ticksUnconnected > 0) {
                endpoint.forgetProbes();
                if (dial) {
                    endpoint.resetBackoff();
                }
            } else if (isProbing()) {
                probeIfDue(endpoint, callsAtRisk);
                if (isSuspect(endpoint) && listed.stream().anyMatch(other -> isBetter(other, endpoint))) {
                    abandonAttempts(endpoint);
                }
            }
        }
        if (isProbing()) {
            redialIfNoneServes(listed);
        }
    }

    private void redialIfNoneServes(List<Endpoint> all) {
        if (all.stream().anyMatch(this::isQuick)) {
            redialer.resetBackoff();
        }
        boolean noneServes =
                all.stream().allMatch(endpoint -> isSuspect(endpoint) || endpoint.ticksUnconnected > UNCONNECTED_TICKS);
        redialer.tick(noneServes ? all : List.of(), this::replaces);
        redialer.retired.forEach(this::abandonAttempts);
    }

    private boolean isQuick(Endpoint endpoint) {
        return endpoint.ticksUnconnected == 0
                && !endpoint.unconfirmed
                && endpoint.lastRead.nanos() < SUSPECT_TICKS * tickNanos;
    }

    /** After an election or a pause both connections serve again, so the old one must fail once more after the spare has passed. */
    private boolean replaces(Endpoint spare, Endpoint stalled) {
        if (stalled.ticksUnconnected > 0) {
            return true;
        }
        long passed = spare.lastRead.answered();
        if (!stalled.awaitsProbe() && stalled.lastProbe - passed < 0) {
            var unused = stalled.probe(Probe.READ);
            return false;
        }
        boolean failsStill = !stalled.awaitsProbe() || (ticksSince(passed) >= 1 && ticksSince(stalled.lastProbe) >= 1);
        return failsStill && isSuspect(stalled) && isBetter(spare, stalled);
    }

    /** On a slow link the probe waits behind a large response, which would start again elsewhere. */
    private void abandonAttempts(Endpoint endpoint) {
        endpoint.attempts.stream()
                .filter(attempt -> ticksSince(attempt.lastReceived()) >= SUSPECT_TICKS)
                .forEach(OpenAttempt::abandon);
    }

    private void probeIfDue(Endpoint endpoint, boolean callsAtRisk) {
        long unprobed = ticksSince(endpoint.lastProbe);
        if (((callsAtRisk || endpoint.callFailed) && unprobed >= SLOW_TICKS)
                || (endpoint.unconfirmed && unprobed >= PROBE_TICKS_MAX)
                || endpoint.attempts.stream()
                        .anyMatch(attempt -> isSlow(attempt, unprobed) || isUnproven(attempt, endpoint))) {
            var unused = endpoint.probe(Probe.READ);
        }
    }

    /** Only a read shows that a member applies entries: one whose disk hangs still answers pings, health checks and renewals. */
    private boolean isUnproven(OpenAttempt attempt, Endpoint endpoint) {
        return attempt.isLasting()
                && !endpoint.unconfirmed
                && ticksSince(endpoint.lastRead.answered()) >= PROBE_TICKS_MAX
                && ticksSince(attempt.started()) >= SLOW_TICKS;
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
