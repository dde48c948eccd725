package dev.quoin.operator.backup;

import dev.quoin.archiver.encryption.PublicKey;
import dev.quoin.archiver.follow.Archiver;
import dev.quoin.archiver.follow.Destination;
import dev.quoin.archiver.store.ArchiveFolder;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.model.InvalidSpecException;
import dev.quoin.operator.runtime.ArchiveKeys;
import dev.quoin.operator.runtime.EtcdConnection;
import dev.quoin.operator.runtime.Scope;
import dev.quoin.operator.storage.Stores;
import dev.quoin.operator.storage.WorkDirectory;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.cache.Cache;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Keeps an archiver running for each continuous backup. One thread at a time for each backup. */
final class ContinuousBackups {

    /** Each has three threads, and up to three segments in memory. */
    private static final int RUNS_MAX = 16;

    /**
     * An archiver that has ended or cannot read the cluster is started again after this time, with the Secrets as they are then.
     * One whose store fails keeps running, since a restart would discard its spool and its base.
     */
    private static final Duration RESTART = Duration.ofMinutes(1);

    /** A status that differs only in its newest point is written this seldom: each write is another event. */
    private static final Duration STATUS_INTERVAL = Duration.ofSeconds(10);

    private final KubernetesClient kubernetes;
    private final Scope scope;
    private final Stores stores;
    private final WorkDirectory work;
    private final PathOwners paths;
    private final Map<String, ContinuousRun> runs = new ConcurrentHashMap<>();

    ContinuousBackups(KubernetesClient kubernetes, Scope scope, Stores stores, WorkDirectory work, PathOwners paths) {
        this.kubernetes = kubernetes;
        this.scope = scope;
        this.stores = stores;
        this.work = work;
        this.paths = paths;
    }

    /** Starts the archiver of this generation of the backup, or starts it again if that may help. */
    void keepRunning(EtcdBackup backup, BackupSpec spec, Archiver.Settings wanted, Instant now)
            throws IOException, InvalidSpecException {
        PublicKey key;
        try {
            key = new ArchiveKeys(kubernetes).publicKey(backup.getMetadata().getNamespace(), spec.encryptionSecret());
        } catch (IOException e) {
            // The archiver that runs may have no key, or one that was withdrawn.
            stop(backup);
            throw e;
        }
        Archiver.Settings settings = wanted.encryptedWith(key);
        ContinuousRun run = runs.get(Cache.metaNamespaceKeyFunc(backup));
        if (run == null
                || !run.serves(backup, settings)
                || (run.failingFor(now).compareTo(RESTART) >= 0 && run.needsRestart())
                || (run.ended() && run.settings.acceptedCluster() != acceptedCluster(backup, spec, settings))) {
            start(backup, spec, settings, now);
        }
    }

    private void start(EtcdBackup backup, BackupSpec spec, Archiver.Settings wanted, Instant now)
            throws IOException, InvalidSpecException {
        stop(backup);
        if (runs.size() >= RUNS_MAX) {
            throw new IOException("this operator already runs " + RUNS_MAX + " continuous backups, which is its limit;"
                    + " delete one of those EtcdBackups, or use a periodic backup");
        }
        paths.check(backup, spec);
        Destination destination = new Destination() {
            @Override
            public ArchiveStore open() throws IOException {
                return folder(backup, spec);
            }

            @Override
            public Path newFile() throws IOException {
                return work.newFile();
            }
        };
        Archiver.Settings settings = wanted.accepting(acceptedCluster(backup, spec, wanted));
        EtcdConnection etcd = BackupRun.connect(kubernetes, backup.getMetadata().getNamespace(), spec);
        try {
            paths.acquire(backup, spec);
        } catch (InvalidSpecException | RuntimeException e) {
            etcd.close();
            throw e;
        }
        runs.put(Cache.metaNamespaceKeyFunc(backup), new ContinuousRun(backup, etcd, destination, settings, now));
    }

    private ArchiveStore folder(EtcdBackup backup, BackupSpec spec) throws IOException {
        return new ArchiveFolder(
                stores.open(spec.location(), backup.getMetadata().getNamespace()),
                spec.location().key());
    }

    /** The one that the spec names, until the archive is that one's; else the ID that a restore gave the archive's EtcdCluster. */
    private long acceptedCluster(EtcdBackup backup, BackupSpec spec, Archiver.Settings wanted) throws IOException {
        String archived;
        try (ArchiveStore store = folder(backup, spec)) {
            archived = Manifest.read(store).map(it -> it.current().clusterId()).orElse("");
        }
        long accepted = wanted.acceptedCluster();
        if (accepted == 0 || Long.toHexString(accepted).equals(archived)) {
            accepted = successor(scope.list(kubernetes, EtcdCluster.class), archived);
        }
        return accepted;
    }

    /** The current ID of the EtcdCluster that has had the given one, or 0. */
    private static long successor(List<EtcdCluster> clusters, String id) {
        return clusters.stream()
                .flatMap(cluster -> Stream.ofNullable(cluster.getStatus()))
                .flatMap(status -> Stream.ofNullable(status.clusterIDs()))
                .filter(ids -> ids.contains(id))
                .map(ids -> Long.parseUnsignedLong(ids.get(ids.size() - 1), 16))
                .findFirst()
                .orElse(0L);
    }

    /** The status that a running backup should have. */
    BackupStatus status(EtcdBackup backup, BackupSpec spec) {
        BackupStatus shown = backup.status();
        ContinuousRun run = Objects.requireNonNull(runs.get(Cache.metaNamespaceKeyFunc(backup)));
        Archiver.State state = run.state();
        BackupStatus next =
                shown.archiving(state, spec.location().path(spec.location().key()), run.generation, run.keyId());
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
        boolean sameFiles = Objects.equals(shown.timeline(), next.timeline())
                && Objects.equals(shown.encryptionKey(), next.encryptionKey());
        return recent && sameGeneration && sameFiles && shown.succeeded() && next.succeeded() ? shown : next;
    }

    void stop(EtcdBackup backup) {
        ContinuousRun run = runs.remove(Cache.metaNamespaceKeyFunc(backup));
        if (run != null) {
            run.close();
        }
    }
}
