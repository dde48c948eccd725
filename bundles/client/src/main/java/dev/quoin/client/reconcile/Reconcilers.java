package dev.quoin.client.reconcile;

import dev.quoin.client.connection.Calls;
import dev.quoin.client.connection.Transport;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The running reconcilers of a client, which get a short time to clean up when it is closed. Thread-safe. */
final class Reconcilers {
    private final Transport transport;
    private final Set<Reconciler> running = new LinkedHashSet<>();
    private volatile boolean used;
    private volatile boolean closing;
    private boolean closed;

    Reconcilers(Transport transport) {
        this.transport = transport;
    }

    boolean isClosing() {
        return closing;
    }

    void add(Reconciler reconciler) {
        Runnable first;
        synchronized (this) {
            running.add(reconciler);
            used = true;
            first = closed ? reconciler::finish : closing ? () -> tell(reconciler) : reconciler::wake;
        }
        transport.loop.execute(first);
    }

    synchronized void remove(Reconciler reconciler) {
        running.remove(reconciler);
        notifyAll();
    }

    private static void tell(Reconciler reconciler) {
        if (!reconciler.isFinished()) {
            reconciler.clientClosing();
            reconciler.wakeNow();
        }
    }

    void close() {
        synchronized (this) {
            closing = true;
            closed |= !used;
            if (closed) {
                return;
            }
        }
        // What the caller has submitted before, such as a release, comes first.
        onLoop(Reconcilers::tell);
        awaitCleanUp();
        onLoop(Reconciler::finish);
    }

    private void onLoop(Consumer<Reconciler> action) {
        Calls.awaitQuietly(
                CompletableFuture.runAsync(() -> snapshot().forEach(action), transport.loop), Duration.ofSeconds(1));
    }

    private synchronized List<Reconciler> snapshot() {
        return List.copyOf(running);
    }

    private synchronized void awaitCleanUp() {
        long began = System.nanoTime();
        try {
            while (true) {
                long waited = System.nanoTime() - began;
                OptionalLong left = running.stream()
                        .mapToLong(each -> each.closeTimeout().toNanos() - waited)
                        .filter(nanos -> nanos > 0)
                        .findAny();
                if (left.isEmpty()) {
                    return;
                }
                TimeUnit.NANOSECONDS.timedWait(this, left.getAsLong());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            closed = true;
        }
    }
}
