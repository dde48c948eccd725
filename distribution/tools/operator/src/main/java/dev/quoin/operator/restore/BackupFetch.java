package dev.quoin.operator.restore;

import dev.quoin.archiver.encryption.PrivateKeys;
import dev.quoin.archiver.replay.Target;
import dev.quoin.archiver.replay.VersionsHint;
import dev.quoin.archiver.store.ArchiveFolder;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.TemporaryDisk;
import dev.quoin.operator.runtime.ArchiveKeys;
import dev.quoin.operator.storage.BackupSeries;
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
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Downloads a backup into the work directory, or exports a point of a continuous one there, and verifies it. */
record BackupFetch(Stores stores, ArchiveKeys keys, WorkDirectory work) {
    private static final Duration TIMEOUT = Duration.ofHours(6);

    /** A verified snapshot, and the index and timeline of its last entry if it was exported. */
    record Fetched(
            Snapshot snapshot,
            @Nullable Long index,
            @Nullable Integer timeline) {}

    /** The caller deletes the file. */
    Fetched fetch(RestoreSpec spec, String namespace, Consumer<String> progress, Consumer<String> warnings)
            throws IOException {
        Location location = spec.location();
        Target point = spec.point();
        Transfer transfer = new Transfer(TIMEOUT, progress);
        Path file = work.newFile();
        boolean verified = false;
        try (ArchiveStore current = stores.open(location, namespace)) {
            ArchiveStore store = current;
            if (spec.asOf() != null) {
                transfer.begin("listing the bucket's versions");
                store = current.asOf(location.key() + (point == null ? "" : "/"), spec.asOf());
            }
            ArchiveExport.Entry last = null;
            if (point == null) {
                transfer.begin("downloading the backup");
                try (InputStream content = transfer.counted(open(store, location));
                        OutputStream out = TemporaryDisk.newOutputStream(file)) {
                    content.transferTo(out);
                }
            } else {
                PrivateKeys privateKeys = keys.privateKeys(namespace, spec.encryptionSecret());
                // One at a time: each may take half of the heap.
                synchronized (this) {
                    last = new ArchiveExport(privateKeys, transfer, warnings)
                            .write(new ArchiveFolder(store, location.key()), point, work.path(), file);
                }
            }
            Snapshot snapshot = Snapshot.verify(file, transfer);
            verified = true;
            return last == null
                    ? new Fetched(snapshot, null, null)
                    : new Fetched(snapshot, last.index(), last.timeline());
        } catch (IOException e) {
            throw location.type() == Location.Type.VOLUME
                    ? e
                    : new VersionsHint("spec.asOf", spec.asOf() != null).addTo(e);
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

    private static InputStream open(ArchiveStore store, Location location) throws IOException {
        try {
            return store.get(location.key());
        } catch (FileNotFoundException e) {
            if (new ArchiveFolder(store, location.key()).list().contains(Manifest.NAME)) {
                throw new IOException(
                        location.type().field() + ".path is a continuous backup: set spec.revision or spec.time", e);
            }
            String hint = hint(location, new BackupSeries(location.key()).newestFirst(store));
            throw new FileNotFoundException(location.type().field() + ".path: " + e.getMessage() + hint);
        }
    }

    private static String hint(Location location, List<BackupSeries.File> series) {
        if (series.isEmpty()) {
            return "";
        }
        BackupSeries.File highest = Collections.max(series, BackupSeries.File.BY_REVISION);
        return "; the newest periodic backup there is "
                + location.path(series.get(0).name())
                + (highest.equals(series.get(0))
                        ? ""
                        : ", but " + location.path(highest.name()) + " has a higher revision");
    }
}
