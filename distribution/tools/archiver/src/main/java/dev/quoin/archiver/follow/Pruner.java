package dev.quoin.archiver.follow;

import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Catalog;
import dev.quoin.archiver.store.ManifestFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Deletes expired files in the background, a hundred times in each retention. Its methods are for the archiver's
 * thread.
 *
 * <p>Nothing is deleted while the archiver cannot read the cluster, but expired files are deleted on a full disk. A
 * refused deletion counts as a failure, and archiving goes on.
 */
final class Pruner {

    private static final long INTERVAL_MILLIS_MIN = 1_000;

    /** A pruning that has failed may have left a manifest that names a deleted base. */
    static final Duration RETRY_FIRST = Duration.ofSeconds(5);

    static final Duration RETRY_LONGEST = Duration.ofMinutes(10);

    private final Destination destination;
    private final Executor background;
    private final Consumer<String> log;
    private volatile boolean running;
    private long dueAt;
    private final Failures.Retry retry;

    /** The bases that the background thread has checked, and whether they were intact. */
    private final Map<ArchiveFile, Boolean> checked = new HashMap<>();

    Pruner(Destination destination, Executor background, Failures failures, Consumer<String> log) {
        retry = failures.retry("cannot delete expired files: ", RETRY_FIRST, RETRY_LONGEST);
        this.destination = destination;
        this.background = background;
        this.log = log;
    }

    /** @param retention in milliseconds */
    void pruneIfDue(ManifestWriter manifest, long retention) {
        long uptime = manifest.uptime();
        if (!running && (retry.failing() ? retry.due() : uptime >= dueAt)) {
            running = true;
            dueAt = uptime + Math.max(INTERVAL_MILLIS_MIN, retention / 100);
            background.execute(() -> prune(manifest, uptime - retention));
        }
    }

    private void prune(ManifestWriter manifest, long since) {
        try (ArchiveStore store = destination.open()) {
            try {
                deleteExpired(store, manifest, since);
            } finally {
                // A file that can never be deleted must not let the manifests pile up.
                if (store.isBucket()) {
                    ManifestFiles.deleteOutdated(store);
                }
            }
            retry.succeeded();
        } catch (IOException | RuntimeException e) {
            retry.failed(e);
        } finally {
            running = false;
        }
    }

    private void deleteExpired(ArchiveStore store, ManifestWriter manifest, long since) throws IOException {
        Catalog catalog = Catalog.read(store);
        checked.keySet().retainAll(Set.copyOf(catalog.all(ArchiveFile.Kind.BASE)));
        Retention retention = Retention.since(new Retention.Checks(store, checked, log), catalog, since)
                .orElse(null);
        if (retention != null) {
            retention.prune(store, manifest);
            if (!retention.expired().isEmpty()) {
                log.accept("deleted " + retention.expired().size() + " expired files");
            }
        }
    }
}
