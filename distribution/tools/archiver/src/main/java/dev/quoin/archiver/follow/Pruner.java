package dev.quoin.archiver.follow;

import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Catalog;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Deletes expired files in the background, a hundred times in each retention. Its methods are for the archiver's thread. */
final class Pruner {

    private static final long INTERVAL_MILLIS_MIN = 1_000;

    /** A pruning that has failed may have left a manifest that names a deleted base. */
    private static final long RETRY_MILLIS = 5_000;

    private final Destination destination;
    private final Executor background;
    private final Consumer<String> log;
    private volatile boolean running;
    private volatile long dueAt;
    private volatile String problem = "";

    Pruner(Destination destination, Executor background, Consumer<String> log) {
        this.destination = destination;
        this.background = background;
        this.log = log;
    }

    /** @param retention in milliseconds */
    void pruneIfDue(ManifestWriter manifest, long retention) {
        long uptime = manifest.uptime();
        if (!running && uptime >= dueAt) {
            running = true;
            dueAt = uptime + Math.max(INTERVAL_MILLIS_MIN, retention / 100);
            background.execute(() -> prune(manifest, uptime - retention));
        }
    }

    private void prune(ManifestWriter manifest, long since) {
        try (ArchiveStore store = destination.open()) {
            Retention retention =
                    Retention.since(store, Catalog.read(store), since, log).orElse(null);
            if (retention != null) {
                retention.prune(store, manifest);
                if (!retention.expired().isEmpty()) {
                    log.accept("deleted " + retention.expired().size() + " expired files");
                }
            }
            problem = "";
        } catch (IOException e) {
            dueAt = Math.min(dueAt, manifest.uptime() + RETRY_MILLIS);
            if (!problem.equals(e.toString())) {
                problem = e.toString();
                log.accept("cannot delete expired files: " + problem);
            }
        } finally {
            running = false;
        }
    }
}
