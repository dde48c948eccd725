package dev.quoin.client.connection;

import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Chooses the endpoint for a call: the current one while it is connected and healthy, otherwise the next that is. */
public final class Endpoints {
    private static final long RECONNECT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private record Table(List<String> names, List<Endpoint> endpoints) {}

    public final FirstConnection firstConnection = new FirstConnection();
    final Monitor monitor;
    private volatile Table table;
    private final Transport transport;
    private final AtomicInteger current = new AtomicInteger();
    private final Set<Waiter> waiters = ConcurrentHashMap.newKeySet();
    private final Set<Endpoint> observed = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean reconnecting = new AtomicBoolean();
    private volatile boolean closed;

    Endpoints(Map<String, Channel> named, Transport transport, Probes probes, Settings settings) {
        long tickNanos = settings.monitorTick.toNanos();
        table = new Table(
                List.copyOf(named.keySet()),
                named.values().stream()
                        .map(channel -> new Endpoint(channel, tickNanos))
                        .toList());
        this.transport = transport;
        monitor = new Monitor(() -> table.endpoints(), this::swap, transport, probes, settings);
    }

    public List<String> names() {
        return table.names();
    }

    /** Returns the channels that are no longer used. */
    synchronized List<Channel> replace(Map<String, Channel> named) {
        Endpoint preferred = current();
        Map<Channel, Endpoint> dropped = new HashMap<>();
        table.endpoints().forEach(endpoint -> dropped.put(endpoint.channel, endpoint));
        List<Endpoint> next = new ArrayList<>();
        for (Channel channel : named.values()) {
            Endpoint known = dropped.remove(channel);
            next.add(known == null ? new Endpoint(channel, monitor.tickNanos) : known);
        }
        table = new Table(List.copyOf(named.keySet()), List.copyOf(next));
        current.set(Math.max(0, next.indexOf(preferred)));
        observed.retainAll(next);
        dropped.values().removeIf(monitor::drain);
        dropped.values().forEach(Endpoint::cancelProbes);
        waiters.forEach(Waiter::wake);
        monitor.start();
        return List.copyOf(dropped.keySet());
    }

    /** Puts a new connection in the place of one to the same address, unless that has left the table. */
    private boolean swap(Endpoint stalled, Endpoint fresh) {
        synchronized (this) {
            List<Endpoint> next = new ArrayList<>(table.endpoints());
            if (closed || !Collections.replaceAll(next, stalled, fresh)) {
                return false;
            }
            table = new Table(table.names(), List.copyOf(next));
        }
        observed.remove(stalled);
        waiters.forEach(Waiter::wake);
        return true;
    }

    @Nullable
    Channel channel(String name) {
        Table known = table;
        int index = known.names().indexOf(name);
        return index < 0 ? null : known.endpoints().get(index).channel;
    }

    Endpoint current() {
        List<Endpoint> endpoints = table.endpoints();
        return endpoints.get(current.get() % endpoints.size());
    }

    /** A connected endpoint, or null; a suspect one only if there is no other. Those that it passes over start to connect. */
    @Nullable
    Endpoint connected() {
        List<Endpoint> endpoints = table.endpoints();
        int first = current.get();
        Endpoint suspect = null;
        for (int i = 0; i < endpoints.size(); i++) {
            int index = (first + i) % endpoints.size();
            Endpoint endpoint = endpoints.get(index);
            if (!endpoint.isConnected()) {
                continue;
            }
            if (!endpoint.isSuspect()) {
                current.compareAndSet(first, index);
                return endpoint;
            }
            suspect = suspect == null ? endpoint : suspect;
        }
        return suspect;
    }

    /** The endpoint for a further copy of a request: so many places after the current one, among those that are connected. */
    @Nullable
    Endpoint connectedAfter(int places) {
        monitor.reconnect();
        if (table.endpoints().size() == 1) {
            Endpoint only = connected();
            return only == null ? null : monitor.bypass(only);
        }
        List<Endpoint> usable = table.endpoints().stream()
                .filter(endpoint -> endpoint.isConnected() && !endpoint.isSuspect())
                .toList();
        return usable.isEmpty()
                ? connected()
                : usable.get(Math.floorMod(usable.indexOf(current()) + places, usable.size()));
    }

    /** Whether a further copy of a request can take another connection than the first. */
    public boolean canSendCopies() {
        return table.endpoints().size() > 1 || monitor.isProbing();
    }

    /** Whether a member has served any call within this time. A check that has timed out has then only waited behind other calls. */
    public boolean haveServedWithin(Duration time) {
        long since = System.nanoTime() - time.toNanos();
        return table.endpoints().stream().anyMatch(endpoint -> endpoint.lastApplied - since > 0);
    }

    /** Moves on from an endpoint that failed a call, unless another call has done so. */
    void failed(Endpoint endpoint) {
        List<Endpoint> endpoints = table.endpoints();
        int index = endpoints.indexOf(endpoint);
        current.compareAndSet(index, (index + 1) % endpoints.size());
        monitor.reconnect();
    }

    public void switchEndpoint() {
        failed(current());
    }

    /** Checks an endpoint's health, and runs the action once: when the check ends, after a tick or the given time, or when closed. */
    Waiter awaitProbe(Endpoint endpoint, long nanos, Runnable action) {
        if (endpoint.isWaiting()) {
            monitor.reconnect();
        }
        Waiter waiter = pause(Math.min(nanos, monitor.tickNanos), action);
        Calls.onDone(endpoint.checkHealth(), (passed, failure) -> waiter.wake());
        return waiter;
    }

    /** Runs the action once: when an endpoint is connected, when the time is over, or when the client is closed. */
    Waiter awaitConnection(long nanos, Runnable action) {
        Waiter waiter = add(new Waiter(action, true), nanos);
        for (Endpoint endpoint : table.endpoints()) {
            if (endpoint.channel instanceof ManagedChannel managed && observed.add(endpoint)) {
                observe(endpoint, managed);
            }
        }
        scheduleReconnect();
        if (connected() != null) {
            waiter.wake();
        }
        return waiter;
    }

    /** Runs the action once: after a delay, or when the client is closed. */
    public Waiter pause(long nanos, Runnable action) {
        return add(new Waiter(action, false), nanos);
    }

    private Waiter add(Waiter waiter, long nanos) {
        waiters.add(waiter);
        waiter.timeout = transport.schedule(waiter::wake, nanos);
        if (closed) {
            waiter.wake();
        }
        return waiter;
    }

    private void observe(Endpoint endpoint, ManagedChannel channel) {
        ConnectivityState state = channel.getState(!waiters.isEmpty());
        if (state == ConnectivityState.READY || state == ConnectivityState.SHUTDOWN) {
            endpoint.lastResponse = System.nanoTime();
            for (Waiter waiter : waiters) {
                if (waiter.forConnection) {
                    waiter.wake();
                }
            }
        }
        if (!closed && state != ConnectivityState.SHUTDOWN) {
            channel.notifyWhenStateChanged(state, () -> observe(endpoint, channel));
        }
    }

    /** gRPC's own backoff grows to two minutes, which is too long while calls are waiting. */
    private void scheduleReconnect() {
        if (!waiters.isEmpty() && reconnecting.compareAndSet(false, true)) {
            var unused = transport.schedule(
                    () -> {
                        observed.forEach(Endpoint::resetBackoff);
                        monitor.start();
                        reconnecting.set(false);
                        scheduleReconnect();
                    },
                    RECONNECT_NANOS);
        }
    }

    public boolean isClosed() {
        return closed;
    }

    /** Returns the channels that were in use until this call. */
    List<Channel> close() {
        List<Endpoint> used;
        synchronized (this) {
            used = closed ? List.of() : table.endpoints();
            closed = true;
        }
        monitor.close();
        waiters.forEach(Waiter::wake);
        return used.stream().map(endpoint -> endpoint.channel).toList();
    }

    /** A call that waits. */
    public final class Waiter {
        private final Runnable action;
        private final boolean forConnection;
        private volatile @Nullable Future<?> timeout;

        private Waiter(Runnable action, boolean forConnection) {
            this.action = action;
            this.forConnection = forConnection;
        }

        /** Ends the wait and runs the action, unless it has run. */
        void wake() {
            if (waiters.remove(this)) {
                Future<?> pending = timeout;
                if (pending != null) {
                    pending.cancel(false);
                }
                action.run();
            }
        }
    }
}
