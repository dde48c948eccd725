package dev.quoin.client;

import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.util.ArrayList;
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
final class Endpoints {
    private static final long RECONNECT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private record Table(List<String> names, List<Channel> channels) {}

    private volatile Table table;
    private final Transport transport;
    private final AtomicInteger current = new AtomicInteger();
    private final Set<Waiter> waiters = ConcurrentHashMap.newKeySet();
    private final Set<ManagedChannel> observed = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean reconnecting = new AtomicBoolean();
    private volatile boolean closed;

    Endpoints(Map<String, Channel> named, Transport transport) {
        table = new Table(List.copyOf(named.keySet()), List.copyOf(named.values()));
        this.transport = transport;
    }

    List<String> names() {
        return table.names();
    }

    /** Returns the channels that are no longer used. */
    List<Channel> replace(Map<String, Channel> named) {
        Channel preferred = current();
        List<Channel> dropped = new ArrayList<>(table.channels());
        dropped.removeAll(named.values());
        table = new Table(List.copyOf(named.keySet()), List.copyOf(named.values()));
        current.set(Math.max(0, table.channels().indexOf(preferred)));
        observed.removeIf(dropped::contains);
        waiters.forEach(Waiter::wake);
        return dropped;
    }

    @Nullable
    Channel channel(String name) {
        Table known = table;
        int index = known.names().indexOf(name);
        return index < 0 ? null : known.channels().get(index);
    }

    Channel current() {
        List<Channel> channels = table.channels();
        return channels.get(current.get() % channels.size());
    }

    /** A connected endpoint, or null. Those that it passes over start to connect. */
    @Nullable
    Channel connected() {
        List<Channel> channels = table.channels();
        int first = current.get();
        for (int i = 0; i < channels.size(); i++) {
            int index = (first + i) % channels.size();
            Channel channel = channels.get(index);
            if (!(channel instanceof ManagedChannel managed) || isUsable(managed.getState(true))) {
                current.compareAndSet(first, index);
                return channel;
            }
        }
        return null;
    }

    /** A call on a channel that was shut down fails at once, so there is nothing to wait for. */
    private static boolean isUsable(ConnectivityState state) {
        return state == ConnectivityState.READY || state == ConnectivityState.SHUTDOWN;
    }

    /** Moves on from an endpoint that failed a call, unless another call has done so. */
    void failed(Channel channel) {
        List<Channel> channels = table.channels();
        int index = channels.indexOf(channel);
        current.compareAndSet(index, (index + 1) % channels.size());
    }

    void switchEndpoint() {
        failed(current());
    }

    /** Runs the action once: when an endpoint is connected, when the time is over, or when the client is closed. */
    Waiter awaitConnection(long nanos, Runnable action) {
        Waiter waiter = add(new Waiter(action, true), nanos);
        for (Channel channel : table.channels()) {
            if (channel instanceof ManagedChannel managed && observed.add(managed)) {
                observe(managed);
            }
        }
        scheduleReconnect();
        if (connected() != null) {
            waiter.wake();
        }
        return waiter;
    }

    /** Runs the action once: after a delay, or when the client is closed. */
    Waiter pause(long nanos, Runnable action) {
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

    private void observe(ManagedChannel channel) {
        ConnectivityState state = channel.getState(!waiters.isEmpty());
        if (isUsable(state)) {
            for (Waiter waiter : waiters) {
                if (waiter.forConnection) {
                    waiter.wake();
                }
            }
        }
        if (!closed && state != ConnectivityState.SHUTDOWN) {
            channel.notifyWhenStateChanged(state, () -> observe(channel));
        }
    }

    /** gRPC's own backoff grows to two minutes, which is too long while calls are waiting. */
    private void scheduleReconnect() {
        if (!waiters.isEmpty() && reconnecting.compareAndSet(false, true)) {
            var unused = transport.schedule(
                    () -> {
                        observed.forEach(ManagedChannel::resetConnectBackoff);
                        reconnecting.set(false);
                        scheduleReconnect();
                    },
                    RECONNECT_NANOS);
        }
    }

    boolean isClosed() {
        return closed;
    }

    void close() {
        closed = true;
        waiters.forEach(Waiter::wake);
    }

    /** A call that waits. */
    final class Waiter {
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
