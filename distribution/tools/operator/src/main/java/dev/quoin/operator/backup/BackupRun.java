package dev.quoin.operator.backup;

import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import dev.quoin.operator.runtime.EtcdConnection;
import dev.quoin.operator.runtime.SecretData;
import dev.quoin.operator.runtime.TlsKeys;
import dev.quoin.operator.storage.BackupSeries;
import dev.quoin.operator.storage.Snapshot;
import dev.quoin.operator.storage.Transfer;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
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

    /**
     * A verified backup.
     *
     * @param warning why older backups could not be deleted
     */
    record Saved(
            String path,
            Snapshot snapshot,
            String etcdVersion,
            @Nullable String warning) {}

    BackupRun(BackupSpec spec, ArchiveStore store, Transfer transfer) {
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

    Saved store(PendingUploads.Upload upload) throws StoreException {
        Snapshot snapshot = upload.taken.snapshot();
        BackupSeries series = new BackupSeries(spec.location().key());
        String key = spec.periodic() ? series.name(snapshot.revision(), upload.time) : series.key();
        try {
            if (!upload.stored) {
                transfer.begin("uploading the snapshot");
                try (InputStream content = transfer.counted(Files.newInputStream(snapshot.file()))) {
                    store.put(key, content);
                }
                upload.stored = true;
            }
            readBack(key, upload);
        } catch (IOException e) {
            throw new StoreException(e);
        }
        String warning = null;
        if (spec.periodic() && spec.maxBackups() > 0) {
            try {
                expire(series, key);
            } catch (IOException e) {
                warning = "failed to delete old backups: " + Transfer.describe(e);
            }
        }
        return new Saved(spec.location().path(key), snapshot, upload.taken.etcdVersion(), warning);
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

    /** The new backup stays even if others have later times, as after a correction of the clock. */
    private void expire(BackupSeries series, String kept) throws IOException {
        List<String> expired = series.newestFirst(store).stream()
                .filter(key -> !key.equals(kept))
                .skip(spec.maxBackups() - 1)
                .toList();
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
