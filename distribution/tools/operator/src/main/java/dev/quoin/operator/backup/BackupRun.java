package dev.quoin.operator.backup;

import dev.quoin.api.snapshot.DamagedImageException;
import dev.quoin.archiver.store.ArchiveStore;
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

    /**
     * A verified backup.
     *
     * @param held the paths of the backups whose data the cluster may lack
     * @param warning why older backups could not be deleted
     */
    record Saved(
            String path,
            SnapshotSource.Taken taken,
            List<String> held,
            @Nullable String warning) {
        @Nullable
        String message() {
            return held.isEmpty() ? warning : EarlierHistories.warning(held) + (warning == null ? "" : "; " + warning);
        }
    }

    BackupRun(BackupSpec spec, ArchiveStore store, Transfer transfer, WorkDirectory work) {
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

    Saved store(PendingUploads.Upload upload, EarlierHistories histories) throws StoreException {
        Snapshot snapshot = upload.taken.snapshot();
        BackupSeries series = new BackupSeries(spec.location().key());
        String key = spec.periodic() ? series.name(snapshot.revision(), upload.time) : series.key();
        try {
            if (!upload.stored) {
                if (!spec.periodic() && upload.setAside.isEmpty()) {
                    upload.setAside = setAsideHigher(series, upload);
                }
                put(key, snapshot);
                upload.stored = true;
            }
            readBack(key, upload);
        } catch (IOException e) {
            throw new StoreException(e);
        }
        return spec.periodic()
                ? retain(series, key, upload.taken, histories)
                : new Saved(spec.location().path(key), upload.taken, upload.setAside, null);
    }

    private void put(String key, Snapshot snapshot) throws IOException {
        transfer.begin("uploading the snapshot");
        try (InputStream content = transfer.counted(Files.newInputStream(snapshot.file()))) {
            store.put(key, content);
        }
    }

    /** Copies the file that a single backup replaces, if that has a higher revision. Returns the copy's path, or none. */
    private List<String> setAsideHigher(BackupSeries series, PendingUploads.Upload upload) throws IOException {
        Path file = work.newFile();
        try {
            transfer.begin("reading the file that the backup replaces");
            InputStream stored;
            try {
                stored = store.get(series.key());
            } catch (IOException e) {
                // Without the right to list, a bucket answers for a missing file as for a forbidden one.
                if (e instanceof FileNotFoundException || store.isDenial(e)) {
                    return List.of();
                }
                throw e;
            }
            try (InputStream content = transfer.counted(stored);
                    OutputStream out = Files.newOutputStream(file)) {
                content.transferTo(out);
            }
            Snapshot replaced;
            try {
                replaced = Snapshot.verify(file, transfer);
            } catch (IOException e) {
                if (e.getCause() instanceof DamagedImageException) {
                    return List.of();
                }
                throw e;
            }
            if (replaced.revision() <= upload.taken.snapshot().revision()) {
                return List.of();
            }
            String copy = series.name(replaced.revision(), upload.time);
            put(copy, replaced);
            if (!Snapshot.sha256(transfer.counted(store.get(copy))).equals(replaced.sha256())) {
                throw new IOException(spec.location().path(copy) + " differs from the file that it is a copy of");
            }
            return List.of(spec.location().path(copy));
        } finally {
            Files.deleteIfExists(file);
        }
    }

    /** Deletes the oldest files. Those that are held or have a higher revision stay, and do not count for {@code maxBackups}. */
    private Saved retain(BackupSeries series, String key, SnapshotSource.Taken taken, EarlierHistories histories) {
        long revision = taken.snapshot().revision();
        String warning = null;
        List<String> held = paths(histories.held(histories.known(), revision));
        try {
            // The new backup stays even if others have later times, as after a correction of the clock.
            List<BackupSeries.File> others = series.newestFirst(store).stream()
                    .filter(file -> !file.name().equals(key))
                    .toList();
            List<BackupSeries.File> kept = histories.held(others, revision);
            held = paths(kept);
            if (spec.maxBackups() > 0) {
                expire(others.stream()
                        .filter(file -> file.revision() <= revision && !kept.contains(file))
                        .skip(spec.maxBackups() - 1)
                        .map(BackupSeries.File::name)
                        .toList());
            }
        } catch (IOException e) {
            // A backup that deletes nothing needs no right to list.
            warning = spec.maxBackups() == 0 ? null : "failed to delete old backups: " + Transfer.describe(e);
        }
        return new Saved(spec.location().path(key), taken, held, warning);
    }

    private List<String> paths(List<BackupSeries.File> files) {
        return files.stream().map(file -> spec.location().path(file.name())).toList();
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
            } catch (IOException e) {
                failures.add(e);
            }
        }
        if (!failures.isEmpty()) {
            throw failures.get(0);
        }
    }
}
