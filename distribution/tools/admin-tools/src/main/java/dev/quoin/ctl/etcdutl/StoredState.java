package dev.quoin.ctl.etcdutl;

import dev.quoin.api.backend.ActiveBackend;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.env.Disk;
import dev.quoin.api.snapshot.DamagedImageException;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.api.snapshot.SnapshotFiles;
import dev.quoin.api.snapshot.StoredSnapshot;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.ctl.CommandException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The database that a member has.
 *
 * @param database all pairs, or null where the log alone holds them, from its first entry on
 * @param store what to close after it
 */
record StoredState(
        @Nullable BackendSnapshot database, @Nullable StateStore store) implements AutoCloseable {

    private static final String CHECKPOINT = ".checkpoint";
    private static final int INDEX_DIGITS = 16;
    private static final byte[] INDEX_KEY = "consistent_index".getBytes(StandardCharsets.UTF_8);

    /** A note that an import leaves until it has ended. */
    private static final byte[] IMPORTING = "importing".getBytes(StandardCharsets.UTF_8);

    /** From a backend on disk, which must not be behind the newest snapshot. */
    static StoredState ofStore(ActiveBackend backend, Path snap, Optional<StoredSnapshot> newest)
            throws IOException, CommandException {
        StateStore store = backend.open(snap);
        boolean good = false;
        try {
            if (store.get(Bucket.LOCAL, IMPORTING) != null) {
                throw new CommandException("the backend is incomplete: start the member once to finish its import");
            }
            long index = index(store);
            long needed = newest.map(StoredSnapshot::index).orElse(0L);
            if (index < needed) {
                throw new CommandException("the backend ends at index " + index + ", before the newest snapshot at "
                        + needed + ": start the member once to rebuild it");
            }
            StoredState state = new StoredState(store.pin(), store);
            good = true;
            return state;
        } finally {
            if (!good) {
                store.close();
            }
        }
    }

    /** From what a backend in memory leaves on disk: the checkpoint of a snapshot, or the log alone. */
    static StoredState ofCheckpoint(Disk disk, DatabaseImages images, Path snap, Optional<StoredSnapshot> start)
            throws IOException, CommandException {
        Path file = checkpoint(snap, start);
        return start.isEmpty() && !disk.exists(file) ? new StoredState(null, null) : ofCheckpoint(images, file);
    }

    static StoredState ofCheckpoint(DatabaseImages images, Path file) throws IOException, CommandException {
        try {
            return new StoredState(images.readVerified(file), null);
        } catch (DamagedImageException e) {
            throw new CommandException(e.getMessage() + "; nothing was changed. Start the member once: it rebuilds its"
                    + " data without this checkpoint, or says what it needs");
        }
    }

    static boolean isCheckpoint(String name) {
        return name.matches("[0-9a-f]{16}\\.checkpoint");
    }

    /** The checkpoint of a snapshot; without one, that of index 0, to which the whole log is applied. */
    static Path checkpoint(Path snap, Optional<StoredSnapshot> start) {
        return snap.resolve(
                String.format("%016x", start.map(StoredSnapshot::index).orElse(0L)) + CHECKPOINT);
    }

    /** The newest snapshot that has a checkpoint; none where the log holds the whole history. */
    static Optional<StoredSnapshot> newestWithCheckpoint(
            Disk disk, SnapshotFiles snapshots, Path snap, List<SnapshotMark> marks)
            throws IOException, CommandException {
        Set<Long> indexes = new HashSet<>();
        for (String name : disk.list(snap)) {
            if (isCheckpoint(name)) {
                indexes.add(Long.parseUnsignedLong(name.substring(0, INDEX_DIGITS), 16));
            }
        }
        Optional<StoredSnapshot> newest = snapshots.newestStored(
                snap,
                marks.stream().filter(mark -> indexes.contains(mark.index())).toList());
        if (newest.isEmpty() && !SnapshotMark.wholeHistory(marks)) {
            throw new CommandException(
                    "there is no checkpoint and the WAL is incomplete; nothing was changed. Restore a snapshot"
                            + " or, in a cluster, replace this member with a new etcd member");
        }
        return newest;
    }

    /** Index of the last entry whose effect is in the database; 0 where there is none. */
    long index() throws IOException {
        return database == null ? 0 : index(database);
    }

    static long index(BackendSnapshot database) throws IOException {
        return index(database.get(Bucket.META, INDEX_KEY));
    }

    static long index(StateStore store) throws IOException {
        return index(store.get(Bucket.META, INDEX_KEY));
    }

    private static long index(byte @Nullable [] stored) {
        return stored == null ? 0 : ByteBuffer.wrap(stored).getLong();
    }

    @Override
    public void close() throws IOException {
        if (database != null) {
            database.close();
        }
        if (store != null) {
            store.close();
        }
    }
}
