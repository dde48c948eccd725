package dev.quoin.operator.backup;

import io.fabric8.kubernetes.client.informers.cache.Cache;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the snapshots that could not be stored, so that a retry does not take another from the cluster. Thread-safe. */
final class PendingUploads {
    private static final Logger LOG = LoggerFactory.getLogger(PendingUploads.class);

    /** Each is a file in the work directory. Further backups take a new snapshot for each attempt. */
    private static final int KEPT_MAX = 2;

    private final Map<String, Upload> kept = new HashMap<>();

    /** A verified snapshot on its way into the store. */
    static final class Upload {
        final SnapshotSource.Taken taken;
        private final String specVersion;

        /** When the snapshot was taken, which is in the name of a periodic backup's file. */
        Instant time;

        /** Whether the file is in the store, and only has to be read back. */
        boolean stored;

        /** The name of the copy that a single backup has made of the file that it replaces, if it has made one. */
        @Nullable
        String setAside;

        Upload(EtcdBackup backup, SnapshotSource.Taken taken, Instant time) {
            this.taken = taken;
            this.specVersion = specVersion(backup);
            this.time = time;
        }

        void deleteFile() {
            try {
                Files.deleteIfExists(taken.snapshot().file());
            } catch (IOException e) {
                LOG.atWarn().setCause(e).log("failed to delete a snapshot from the work directory");
            }
        }
    }

    private static String specVersion(EtcdBackup backup) {
        return backup.getMetadata().getUid() + "/" + backup.getMetadata().getGeneration();
    }

    /** Hands over the backup's snapshot, unless its spec was edited or its next periodic snapshot is due. */
    synchronized @Nullable Upload take(EtcdBackup backup, BackupSpec spec, Instant now) {
        Upload upload = kept.remove(Cache.metaNamespaceKeyFunc(backup));
        if (upload != null
                && (!upload.specVersion.equals(specVersion(backup))
                        || (spec.periodic() && !now.isBefore(upload.time.plus(spec.interval()))))) {
            upload.deleteFile();
            return null;
        }
        return upload;
    }

    /** Keeps the snapshot if there is room, and deletes it otherwise. */
    synchronized void keep(EtcdBackup backup, Upload upload) {
        if (kept.size() < KEPT_MAX) {
            kept.put(Cache.metaNamespaceKeyFunc(backup), upload);
        } else {
            upload.deleteFile();
        }
    }

    synchronized void discard(EtcdBackup backup) {
        Upload upload = kept.remove(Cache.metaNamespaceKeyFunc(backup));
        if (upload != null) {
            upload.deleteFile();
        }
    }
}
