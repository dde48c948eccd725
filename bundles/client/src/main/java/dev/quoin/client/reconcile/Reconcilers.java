package dev.quoin.client.reconcile;

import dev.quoin.client.connection.Transport;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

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
        synchronized (this) {
            await(() -> running.stream().map(Reconciler::closeTimeout));
            closed = true;
        }
        onLoop(Reconciler::finish);
    }

    private void onLoop(Consumer<Reconciler> action) {
        AtomicBoolean done = new AtomicBoolean();
        transport.loop.execute(() -> {
            snapshot().forEach(action);
            synchronized (this) {
                done.set(true);
                notifyAll();
            }
        });
        await(() -> done.get() ? Stream.empty() : Stream.of(Duration.ofSeconds(1)));
    }

    private synchronized List<Reconciler> snapshot() {
        return List.copyOf(running);
    }

    /**
     * Waits until the time of everything unfinished is over. An interrupt does not end the wait, because a worker that was told to
     * stop typically closes its client on an interrupted thread.
     */
    private synchronized void await(Supplier<Stream<Duration>> unfinished) {
        long began = System.nanoTime();
        boolean interrupted = false;
        while (true) {
            long waited = System.nanoTime() - began;
            Optional<Duration> limit =
                    unfinished.get().filter(time -> time.toNanos() > waited).findAny();
            if (limit.isEmpty()) {
                break;
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, limit.get().toNanos() - waited);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
