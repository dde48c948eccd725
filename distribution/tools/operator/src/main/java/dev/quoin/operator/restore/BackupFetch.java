package dev.quoin.operator.restore;

import dev.quoin.operator.storage.BackupSeries;
import dev.quoin.operator.storage.BackupStore;
import dev.quoin.operator.storage.Location;
import dev.quoin.operator.storage.Snapshot;
import dev.quoin.operator.storage.Stores;
import dev.quoin.operator.storage.Transfer;
import dev.quoin.operator.storage.WorkDirectory;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Downloads a backup into the work directory and verifies it. */
record BackupFetch(Stores stores, WorkDirectory work) {
    private static final Duration TIMEOUT = Duration.ofHours(6);

    /** The caller deletes the file. */
    Snapshot fetch(Location location, String namespace, Consumer<String> progress) throws IOException {
        Transfer transfer = new Transfer(TIMEOUT, progress);
        Path file = work.newFile();
        boolean verified = false;
        try (BackupStore store = stores.open(location, namespace)) {
            transfer.begin("downloading the backup");
            try (InputStream content = transfer.counted(open(store, location));
                    OutputStream out = Files.newOutputStream(file)) {
                content.transferTo(out);
            }
            Snapshot snapshot = Snapshot.verify(file, transfer);
            verified = true;
            return snapshot;
        } catch (KubernetesClientException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new IOException("failed to read the backup: " + Transfer.describe(e), e);
        } finally {
            if (!verified) {
                Files.deleteIfExists(file);
            }
        }
    }

    private static InputStream open(BackupStore store, Location location) throws IOException {
        try {
            return store.get(location.key());
        } catch (FileNotFoundException e) {
            List<String> series = new BackupSeries(location.key()).newestFirst(store);
            String hint =
                    series.isEmpty() ? "" : "; the newest periodic backup there is " + location.path(series.get(0));
            throw new IOException(location.type().field() + ".path: " + e.getMessage() + hint, e);
        }
    }
}
