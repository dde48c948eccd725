package dev.quoin.discovery;

import dev.quoin.api.discovery.DiscoveryException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Runs blocking queries behind futures. */
final class Queries implements AutoCloseable {
    interface Query<T> {
        T run() throws DiscoveryException, InterruptedException;
    }

    private final Map<Thread, CompletableFuture<?>> running = new ConcurrentHashMap<>();

    @SuppressWarnings("Interruption") // The thread is this class's own.
    <T> CompletableFuture<T> run(Query<T> query) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Thread thread = new Thread(
                () -> {
                    try {
                        result.complete(query.run());
                    } catch (DiscoveryException | InterruptedException e) {
                        result.completeExceptionally(e);
                    } catch (RuntimeException | LinkageError e) {
                        result.completeExceptionally(new DiscoveryException("discovery: " + e, e));
                    }
                },
                "discovery");
        thread.setDaemon(true);
        running.put(thread, result);
        thread.start();
        var unused = result.whenComplete((value, failure) -> {
            running.remove(thread);
            thread.interrupt();
        });
        return result;
    }

    @Override
    public void close() {
        running.values()
                .forEach(query ->
                        query.completeExceptionally(new DiscoveryException("discovery: the bundle was stopped")));
    }
}
