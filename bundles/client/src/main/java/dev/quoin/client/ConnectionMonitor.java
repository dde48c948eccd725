package dev.quoin.client;

import static java.util.Objects.requireNonNull;

import dev.quoin.client.connection.Notifier;
import dev.quoin.client.reconcile.ClusterProbe;
import dev.quoin.client.reconcile.Store;
import io.grpc.Status;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Follows the state of a client's connection until it or the client is closed, from {@link Client#onConnectionState}. Thread-safe.
 *
 * <p>It reports nothing if the client fails over to another member in less than about 6 s. A lock or a leadership needs
 * no monitor, because its own {@code onLost} callback reports the loss.
 */
public final class ConnectionMonitor implements AutoCloseable {
    private final Consumer<ConnectionState> listener;
    private final ClusterProbe probe;
    private volatile ConnectionState state = ConnectionState.CONNECTING;
    private volatile Status lastResult = Status.OK;

    private ConnectionMonitor(Store store, Consumer<ConnectionState> listener) {
        this.listener = new Notifier<>(store.transport::runBlocking, listener);
        probe = new ClusterProbe(store, this::onResult, () -> enter(ConnectionState.CLOSED));
    }

    static ConnectionMonitor start(Store store, Consumer<ConnectionState> listener) {
        ConnectionMonitor monitor = new ConnectionMonitor(store, requireNonNull(listener));
        monitor.probe.start();
        return monitor;
    }

    /** Returns the latest state. */
    public ConnectionState state() {
        return state;
    }

    /** Returns why the client is disconnected, if it is. */
    public Optional<Status> failure() {
        return Optional.of(lastResult).filter(result -> !result.isOk());
    }

    private void onResult(Status result) {
        lastResult = result;
        enter(result.isOk() ? ConnectionState.CONNECTED : ConnectionState.DISCONNECTED);
    }

    private void enter(ConnectionState next) {
        if (state != next) {
            state = next;
            listener.accept(next);
        }
    }

    /** Stops monitoring, without waiting. The listener then receives {@link ConnectionState#CLOSED}. */
    @Override
    public void close() {
        probe.close();
    }
}
