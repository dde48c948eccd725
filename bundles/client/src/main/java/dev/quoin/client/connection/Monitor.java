package dev.quoin.client.connection;

import io.grpc.Channel;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Acts on the state of the endpoints. It runs once a tick while the client is in use, and keeps all endpoints connected.
 *
 * <p>Calls leave an endpoint only for one that has served while it has stalled, so nothing is repeated while the whole cluster is
 * slow. If no endpoint serves, that other one is a new connection from the {@link Redialer}.
 *
 * <p>A call that may be sent again moves after 2 to 3 s. Any other write waits for its answer, for its deadline, or
 * until an unanswered HTTP/2 ping ends the connection. So if there are several endpoints and a member has been idle for
 * a second, a write first waits for a health check. A {@code Watch}, {@code LeaseKeepAlive} or {@code Observe} stream
 * that the application has opened itself ends with {@code UNAVAILABLE} when its member stalls.
 */
final class Monitor {
    private static final int IDLE_TICKS_MAX = 20;

    /** So long a client with several endpoints takes a stall of all of them for a lack of quorum, if one still answers. */
    private static final int QUORUM_TICKS = 64;

    /** So long it waits for that answer, which many clients ask for at once. A lease of the default TTL outlasts this. */
    private static final int ANSWER_TICKS = 12;

    /** So long an unused {@link #bypass} stays open for the next late renewal. */
    private static final int BYPASS_TICKS = 64;

    final long tickNanos;
    private final Supplier<List<Endpoint>> endpoints;
    private final Transport transport;
    private final Probes probes;
    private final boolean enabled;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicBoolean reconnect = new AtomicBoolean();
    private final Redialer redialer;

    /** The endpoints that take no new calls. They are probed further, and hung up after their last attempt. */
    private final Set<Endpoint> draining = ConcurrentHashMap.newKeySet();

    private volatile @Nullable Endpoint bypass;
    private volatile long lastUsed = System.nanoTime();
    private volatile boolean closed;

    Monitor(
            Supplier<List<Endpoint>> endpoints,
            BiPredicate<Endpoint, Endpoint> swap,
            Transport transport,
            Probes probes,
            Settings settings) {
        redialer = new Redialer(transport, probes, (old, fresh) -> swap.test(old, fresh) && draining.add(old));
        this.endpoints = endpoints;
        this.transport = transport;
        this.probes = probes;
        tickNanos = settings.monitorTick.toNanos();
        enabled = !settings.keepAliveTime.isZero();
    }

    /** A single channel of the application's own cannot be replaced, so probes would change nothing. */
    boolean isProbing() {
        List<Endpoint> all = endpoints.get();
        return enabled && (all.size() > 1 || transport.hasDialed(all.get(0).channel));
    }

    /** Whether a call that cannot be repeated should wait for a health check: the member may have hung while it was not used. */
    boolean needsProbe(Endpoint endpoint, long waitingSince, long remainingNanos) {
        return enabled && endpoints.get().size() > 1 && endpoint.needsHealthCheck(waitingSince, remainingNanos);
    }

    /** Has the next tick dial the endpoints that are down, however often they have failed. */
    void reconnect() {
        reconnect.set(true);
        start();
    }

    /** Returns whether a removed endpoint is still in use, and will be hung up here. */
    boolean drain(Endpoint removed) {
        return !removed.attempts.isEmpty() && draining.add(removed);
    }

    /** Returns a temporary second connection, for renewals that would otherwise wait behind the client's other calls. */
    synchronized Endpoint bypass(Endpoint busy) {
        Endpoint open = bypass;
        if (open != null && draining.contains(open) && !open.isSuspect()) {
            return open;
        }
        Channel channel = closed || busy.isStalled() ? null : transport.dialAgain(busy.channel);
        if (channel == null) {
            return busy;
        }
        Endpoint second = new Endpoint(channel, tickNanos);
        bypass = second;
        draining.add(second);
        return second;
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
        draining.stream()
                .filter(endpoint -> endpoint.isUnusedFor(endpoint.equals(bypass) ? BYPASS_TICKS : 0))
                .forEach(this::hangUp);
        List<Endpoint> listed = endpoints.get();
        List<Endpoint> all = Stream.concat(listed.stream(), draining.stream()).toList();
        boolean idle = System.nanoTime() - lastUsed > IDLE_TICKS_MAX * tickNanos && draining.isEmpty();
        if (closed || (idle && listed.stream().allMatch(endpoint -> endpoint.attempts.isEmpty()))) {
            redialer.discard();
            return;
        }
        schedule();
        boolean dial = reconnect.getAndSet(false) || all.stream().anyMatch(Endpoint::hasJustBecomeLate);
        all.forEach(endpoint -> endpoint.tick(dial));
        if (isProbing()) {
            redialer.tick(needsNewConnection(listed) ? listed : List.of());
            boolean callsAtRisk = all.stream().anyMatch(endpoint -> endpoint.isLate() && !endpoint.attempts.isEmpty());
            for (Endpoint endpoint : all) {
                boolean left = listed.stream().anyMatch(other -> endpoint.isOutdoneBy(other, Endpoint.STALL_TICKS));
                endpoint.attempts.stream()
                        .filter(attempt -> left || endpoint.hasLost(attempt))
                        .forEach(OpenAttempt::abandon);
                endpoint.probeIfDue(probes, callsAtRisk, listed.size() == 1);
            }
        }
    }

    private static boolean needsNewConnection(List<Endpoint> all) {
        int patience = all.stream().anyMatch(Endpoint::answers) ? QUORUM_TICKS : ANSWER_TICKS;
        int ticks = all.size() > 1 ? patience : 0;
        return all.stream().allMatch(endpoint -> endpoint.isOutOfService(ticks));
    }

    private void hangUp(Endpoint drained) {
        if (draining.remove(drained)) {
            drained.cancelProbes();
            transport.hangUp(drained.channel);
        }
    }

    synchronized void close() {
        closed = true;
        endpoints.get().forEach(Endpoint::cancelProbes);
        draining.forEach(this::hangUp);
    }
}
