package dev.quoin.operator.backup;

import dev.quoin.archiver.follow.Archiver;
import dev.quoin.archiver.follow.Destination;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.operator.runtime.EtcdConnection;
import dev.quoin.operator.storage.ArchiveFolder;
import dev.quoin.operator.storage.Stores;
import dev.quoin.operator.storage.WorkDirectory;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.cache.Cache;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/** Keeps an archiver running for each continuous backup. One thread at a time for each backup. */
final class ContinuousBackups {

    /** Each has two threads, and up to three segments in memory. */
    private static final int RUNS_MAX = 16;

    /** An archiver that fails is started again after this time, with the Secrets as they are then. */
    private static final Duration RESTART = Duration.ofMinutes(1);

    /** A status that differs only in its newest point is written this seldom: each write is another event. */
    private static final Duration STATUS_INTERVAL = Duration.ofSeconds(10);

    private final KubernetesClient kubernetes;
    private final Stores stores;
    private final WorkDirectory work;
    private final Map<String, ContinuousRun> runs = new ConcurrentHashMap<>();

    ContinuousBackups(KubernetesClient kubernetes, Stores stores, WorkDirectory work) {
        this.kubernetes = kubernetes;
        this.stores = stores;
        this.work = work;
    }

    /** Whether this generation of the backup has an archiver that need not be started again. */
    boolean isRunning(EtcdBackup backup, Instant now) {
        ContinuousRun run = runs.get(Cache.metaNamespaceKeyFunc(backup));
        return run != null
                && run.uid.equals(backup.getMetadata().getUid())
                && run.generation == backup.getMetadata().getGeneration()
                && run.failingFor(now).compareTo(RESTART) < 0;
    }

    void start(EtcdBackup backup, BackupSpec spec, Archiver.Settings settings, Instant now) throws IOException {
        stop(backup);
        if (runs.size() >= RUNS_MAX) {
            throw new IOException("this operator already runs " + RUNS_MAX + " continuous backups");
        }
        String namespace = backup.getMetadata().getNamespace();
        Destination destination = new Destination() {
            @Override
            public ArchiveStore open() throws IOException {
                return new ArchiveFolder(stores.open(spec.location(), namespace), spec.location());
            }

            @Override
            public Path newFile() throws IOException {
                return work.newFile();
            }
        };
        EtcdConnection etcd = BackupRun.connect(kubernetes, namespace, spec);
        runs.put(Cache.metaNamespaceKeyFunc(backup), new ContinuousRun(backup, etcd, destination, settings, now));
    }

    /** The status that a running backup should have. */
    BackupStatus status(EtcdBackup backup, BackupSpec spec, BackupStatus shown) {
        ContinuousRun run = Objects.requireNonNull(runs.get(Cache.metaNamespaceKeyFunc(backup)));
        Archiver.State state = run.state();
        BackupStatus next =
                shown.archiving(state, spec.location().path(spec.location().key()), run.generation);
        boolean sameGeneration = Objects.equals(shown.observedGeneration(), run.generation);
        if (sameGeneration && state.newest() == null && state.problem().isEmpty() && shown.reason() != null) {
            // A failure stays in view until the next attempt has a result.
            return shown;
        }
        String before = shown.lastSuccessDate();
        String after = next.lastSuccessDate();
        boolean recent = before != null
                && after != null
                && Instant.parse(after).isBefore(Instant.parse(before).plus(STATUS_INTERVAL));
        return recent && sameGeneration && shown.succeeded() && next.succeeded() ? shown : next;
    }

    void stop(EtcdBackup backup) {
        ContinuousRun run = runs.remove(Cache.metaNamespaceKeyFunc(backup));
        if (run != null) {
            run.close();
        }
    }
}
