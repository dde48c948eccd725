package dev.quoin.operator.backup;

import dev.quoin.api.snapshot.DamagedImageException;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.ConflictException;
import dev.quoin.archiver.store.TemporaryDisk;
import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import dev.quoin.operator.runtime.EtcdConnection;
import dev.quoin.operator.runtime.SecretData;
import dev.quoin.operator.runtime.TlsKeys;
import dev.quoin.operator.storage.BackupSeries;
import dev.quoin.operator.storage.Snapshot;
import dev.quoin.operator.storage.Transfer;
import dev.quoin.operator.storage.WorkDirectory;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One attempt: store a verified snapshot, read it back, and only then delete the oldest. */
final class BackupRun {

    /** Without the right to delete, every old backup would cost a refused request each time. */
    private static final int DELETE_FAILURES_MAX = 5;

    /** A failure of the store, which is retried with the same snapshot. */
    static final class StoreException extends IOException {
        private static final long serialVersionUID = 1L;

        StoreException(IOException cause) {
            super(Transfer.describe(cause), cause);
        }
    }

    private final BackupSpec spec;
    private final ArchiveStore store;
    private final Transfer transfer;
    private final WorkDirectory work;
    private final String operator;

    /**
     * A verified backup.
     *
     * @param warning why older backups could not be deleted
     */
    record Saved(
            String path,
            SnapshotSource.Taken taken,
            Holds.Summary holds,
            @Nullable String warning) {}

    /** @param operator tells this operator from others, whose files it never deletes */
    BackupRun(BackupSpec spec, ArchiveStore store, Transfer transfer, WorkDirectory work, String operator) {
        this.operator = operator;
        this.work = work;
        this.spec = spec;
        this.store = store;
        this.transfer = transfer;
    }

    static EtcdConnection connect(KubernetesClient kubernetes, String namespace, BackupSpec spec) throws IOException {
        // HTTPS_PROXY is for the object store.
        ClientBuilder builder = Client.builder().endpoints(spec.endpoints()).proxyVariables(Map.of());
        if (!spec.authSecret().isEmpty()) {
            SecretData user = SecretData.read(kubernetes, namespace, spec.authSecret(), "spec.clientAuthSecret");
            builder.credentials(user.required("username"), user.required("password"));
        }
        Secret tls = spec.tlsSecret().isEmpty()
                ? null
                : SecretData.read(kubernetes, namespace, spec.tlsSecret(), "spec.clientTLSSecret")
                        .secret();
        if (tls != null && !spec.caSecret().isEmpty()) {
            SecretData authorities = SecretData.read(kubernetes, namespace, spec.caSecret(), "spec.clientCASecret");
            authorities.required(TlsKeys.CA);
            tls = TlsKeys.CLIENT.trusting(tls, authorities.secret());
        }
        try {
            return EtcdConnection.open(builder, tls);
        } catch (IOException e) {
            throw new IOException("spec.clientTLSSecret: " + e.getMessage(), e);
        } catch (IllegalArgumentException e) {
            throw new IOException("spec.etcdEndpoints: " + e.getMessage(), e);
        }
    }

    /** @param restoredAt when the snapshot's cluster was last restored */
    Saved store(PendingUploads.Upload upload, BackupStatus previous, Instant restoredAt) throws StoreException {
        SnapshotSource.Taken taken = upload.taken;
        long revision = taken.snapshot().revision();
        BackupSeries series = new BackupSeries(spec.location().key());
        Holds holds = new Holds(store, spec, previous);
        try {
            holds.read();
            while (spec.periodic() && holds.isForeign(series.name(revision, upload.time), operator)) {
                upload.time = upload.time.plusSeconds(1);
            }
            String key = spec.periodic() ? series.name(revision, upload.time) : series.key();
            if (upload.setAside != null) {
                holds.hold(upload.setAside);
            }
            if (spec.periodic()) {
                holds.holdEarlierHistories(key, taken, upload.time);
            }
            if (!upload.stored && spec.periodic()) {
                holds.recordCluster(taken.clusterId(), upload.time.minusSeconds(1));
                holds.recordWriter(key, operator);
                put(key, taken.snapshot());
            } else if (!upload.stored) {
                replace(series, upload, holds);
            }
            upload.stored = true;
            readBack(key, upload);
            Holds.Summary summary = holds.summarize(taken.clusterId(), revision, restoredAt);
            return new Saved(spec.location().path(key), taken, summary, retain(holds, key, revision));
        } catch (IOException e) {
            throw new StoreException(e);
        }
    }

    private void put(String key, Snapshot snapshot) throws IOException {
        try (InputStream content = uploading(snapshot)) {
            store.put(key, content);
        }
    }

    private InputStream uploading(Snapshot snapshot) throws IOException {
        transfer.begin("uploading the snapshot");
        return transfer.counted(TemporaryDisk.newInputStream(snapshot.file()));
    }

    /** Stores a single backup. It replaces only a file that it has read. */
    private void replace(BackupSeries series, PendingUploads.Upload upload, Holds holds) throws IOException {
        String key = series.key();
        holds.requireListing();
        transfer.begin("reading the file that the backup replaces");
        InputStream stored;
        try {
            stored = upload.setAside == null ? store.get(key) : null;
        } catch (FileNotFoundException e) {
            stored = null;
        } catch (IOException e) {
            if (!store.isDenial(e) || (holds.listed() && store.list(key).contains(key))) {
                throw unreadable(key, e);
            }
            // Without the right to list, S3 answers for a missing file as for one that it cannot give.
            if (!holds.listed()) {
                try (InputStream content = uploading(upload.taken.snapshot())) {
                    store.create(key, content);
                    return;
                } catch (ConflictException exists) {
                    throw unreadable(key, e);
                }
            }
            stored = null;
        }
        if (stored != null) {
            try (InputStream content = transfer.counted(stored)) {
                setAside(content, series, upload, holds);
            }
        }
        holds.recordCluster(upload.taken.clusterId(), upload.time);
        put(key, upload.taken.snapshot());
    }

    private IOException unreadable(String key, IOException cause) {
        return new IOException(
                spec.location().path(key) + " is not replaced, because it cannot be read; make it readable, or choose"
                        + " another path: " + Transfer.describe(cause),
                cause);
    }

    /** Holds a copy of the file that a single backup replaces, if that is the last of another history. */
    private void setAside(InputStream content, BackupSeries series, PendingUploads.Upload upload, Holds holds)
            throws IOException {
        Path file = work.newFile();
        try {
            try (OutputStream out = TemporaryDisk.newOutputStream(file)) {
                content.transferTo(out);
            }
            Snapshot replaced = Snapshot.verify(file, transfer);
            if (replaced.revision() > upload.taken.snapshot().revision() || holds.isAnother(upload.taken.clusterId())) {
                String copy = series.name(replaced.revision(), upload.time);
                holds.recordCopy(copy);
                put(copy, replaced);
                if (!Snapshot.sha256(transfer.counted(store.get(copy))).equals(replaced.sha256())) {
                    throw new IOException(spec.location().path(copy) + " differs from the file that it is a copy of");
                }
                holds.hold(copy);
                upload.setAside = copy;
            }
        } catch (IOException e) {
            if (!(e.getCause() instanceof DamagedImageException)) {
                throw e;
            }
        } finally {
            Files.deleteIfExists(file);
        }
    }

    /** Deletes the oldest files, or returns why not. Those with a higher revision stay, and do not count for {@code maxBackups}. */
    private @Nullable String retain(Holds holds, String key, long revision) {
        try {
            if (spec.periodic() && spec.maxBackups() > 0) {
                expire(holds.unheld(key, operator).stream()
                        .filter(file -> file.revision() <= revision)
                        .skip(spec.maxBackups() - 1)
                        .map(BackupSeries.File::name)
                        .toList());
            }
            return null;
        } catch (IOException e) {
            return "failed to delete old backups: " + Transfer.describe(e);
        }
    }

    private void readBack(String key, PendingUploads.Upload upload) throws IOException {
        try {
            transfer.begin("reading the backup back");
            if (!Snapshot.sha256(transfer.counted(store.get(key)))
                    .equals(upload.taken.snapshot().sha256())) {
                // A write-once bucket accepts the next attempt only under another name.
                upload.time = upload.time.plusSeconds(1);
                upload.stored = false;
                throw new IOException(spec.location().path(key) + " differs from the snapshot that was uploaded");
            }
        } catch (IOException | RuntimeException e) {
            upload.stored &= !(e instanceof FileNotFoundException);
            // Left in the series, an unverified file would later displace a verified one.
            if (spec.periodic()) {
                try {
                    store.delete(key);
                    upload.stored = false;
                    store.delete(Holds.writerRecord(key, operator));
                } catch (IOException alsoFailed) {
                    e.addSuppressed(alsoFailed);
                }
            }
            throw e;
        }
    }

    private void expire(List<String> expired) throws IOException {
        // One file that cannot be deleted, such as one under a legal hold, does not keep the others.
        List<IOException> failures = new ArrayList<>();
        for (int i = expired.size() - 1; i >= 0 && failures.size() < DELETE_FAILURES_MAX; i--) {
            transfer.begin("deleting old backups");
            try {
                store.delete(expired.get(i));
                store.delete(Holds.writerRecord(expired.get(i), operator));
            } catch (IOException e) {
                failures.add(e);
            }
        }
        if (!failures.isEmpty()) {
            throw failures.get(0);
        }
    }
}
