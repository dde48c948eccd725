package dev.quoin.client.connection;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Gives a listener states, each of which replaces the one before. A listener that is far behind skips the oldest. Thread-safe. */
public final class Notifier<T> implements Consumer<T> {
    private static final int WAITING_MAX = 64;

    private final Executor serial;
    private final Consumer<T> listener;
    private final Queue<T> waiting = new ArrayDeque<>(2);

    public Notifier(Executor threads, Consumer<T> listener) {
        serial = new SerialExecutor(threads);
        this.listener = listener;
    }

    @Override
    public void accept(T state) {
        synchronized (this) {
            waiting.add(state);
            if (waiting.size() > WAITING_MAX) {
                waiting.remove();
                return;
            }
        }
        serial.execute(() -> listener.accept(next()));
    }

    private synchronized T next() {
        return waiting.remove();
    }
}
