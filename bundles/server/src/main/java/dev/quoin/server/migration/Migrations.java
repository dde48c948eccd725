package dev.quoin.server.migration;

import static dev.quoin.common.datadir.DataLayout.STATE;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.snapshot.DamagedImageException;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.server.apply.V2Operations;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.MemberState;
import dev.quoin.server.config.StateFile;
import dev.quoin.server.config.TextFiles;
import dev.quoin.server.raft.Applier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the directory of a build before 1.0.0 up to date; the later formats need no conversion. A member calls {@link #run} at its
 * start. {@code etcdutl} changes nothing, and reads the directory as that would leave it. A crash at any step loses nothing.
 */
public final class Migrations {
    private static final Logger LOG = LoggerFactory.getLogger(Migrations.class);

    // The marker files that have become lines of the state file.
    private static final String UPGRADED = "upgraded";
    private static final String REBUILT = "rebuilt";

    private static final int DIGEST_BYTES = 32;
    private static final int FIRST_TRANSACTION_OFFSET = 64;

    private final DataDirectory directory;
    private final Disk disk;
    private final TextFiles files;
    private final StateFile stateFile;

    public Migrations(DataDirectory directory, Disk disk, StateFile stateFile) {
        this.directory = directory;
        this.disk = disk;
        this.stateFile = stateFile;
        files = new TextFiles(directory, disk);
    }

    /** Call it before a backend is created, which would look like that of the first builds. */
    public void run(List<Long> checkpoints, DatabaseImages images) throws IOException {
        if (!disk.exists(files.path(STATE)) && !disk.exists(files.path(UPGRADED))) {
            for (long index : checkpoints) {
                removeOutdatedDigest(directory.checkpoint(index), images);
            }
        }
        committedAtStart(Long.MAX_VALUE);
    }

    /** Stores the {@link #state}, and records that no earlier build can have applied an entry after this one. */
    public void committedAtStart(long index) throws IOException {
        MemberState migrated = state().withEarlierReleaseUpTo(index);
        stateFile.update(before -> migrated);
        deleteMarkers();
    }

    /** Returns the member's state with what the marker files say. It changes nothing. */
    public MemberState state() throws IOException {
        MemberState stored = stateFile.read();
        // The first builds left a backend without any record of the state.
        boolean ofFirstBuilds =
                !disk.exists(files.path(STATE)) && disk.exists(directory.backend()) && !directory.hasEtcdDatabase(disk);
        return new MemberState(
                number(UPGRADED, ofFirstBuilds ? Long.MAX_VALUE : stored.earlierReleaseUntil(), 0),
                number(REBUILT, stored.rebuiltTo(), Long.MAX_VALUE),
                stored.lostEntries(),
                stored.fence(),
                stored.spaceAlarm());
    }

    public void deleteMarkers() throws IOException {
        files.set(UPGRADED, null);
        files.set(REBUILT, null);
    }

    /**
     * Returns the applier for a replay that begins after a snapshot. That is the given one, unless the log still has entries of the first builds.
     *
     * @param requestSnapshot makes the member take a snapshot after the entries that it applies next
     */
    public Applier replayAfter(long snapshot, Applier applier, Supplier<V2Store> tree, Runnable requestSnapshot)
            throws IOException {
        long until = state().earlierReleaseUntil();
        return until > snapshot ? new EarlierDirectoryUpdates(until, applier, tree, requestSnapshot) : applier;
    }

    /** Applies the v2 requests among the entries to a tree that no member runs on, as the member did. */
    public void replay(V2Store tree, List<Entry> entries) throws IOException {
        long until = state().earlierReleaseUntil();
        V2Operations.replay(
                tree, entries, entry -> entry.index() <= until ? EarlierDirectoryUpdates.carryOut(tree, entry) : entry);
    }

    private long number(String marker, long ifAbsent, long ifDamaged) throws IOException {
        String text = files.text(marker);
        if (text == null) {
            return ifAbsent;
        }
        return text.strip().matches("\\d{1,18}|" + Long.MAX_VALUE) ? Long.parseLong(text.strip()) : ifDamaged;
    }

    /**
     * The first builds kept etcd's {@code db} as a checkpoint. That file may be a saved snapshot which etcd has changed since, without
     * updating the SHA-256 at its end. A file that etcd has never written to keeps its digest, because a mismatch there is damage.
     */
    private void removeOutdatedDigest(Path checkpoint, DatabaseImages images) throws IOException {
        try {
            if (isWrittenByEtcd(checkpoint)) {
                images.verifyDigest(checkpoint);
            }
        } catch (DamagedImageException outdated) {
            LOG.atWarn()
                    .addKeyValue("path", checkpoint)
                    .log("removing the outdated SHA-256 from a checkpoint of an earlier release");
            try (DiskFile file = disk.open(checkpoint)) {
                file.truncate(file.size() - DIGEST_BYTES);
                file.sync();
            }
        }
    }

    /** Quoin's images have transaction 0 in their first meta page, which bbolt replaces with its first commit. */
    private boolean isWrittenByEtcd(Path database) throws IOException {
        try (DiskFile file = disk.openReadOnly(database)) {
            ByteBuffer transaction = ByteBuffer.allocate(Long.BYTES);
            file.read(transaction, FIRST_TRANSACTION_OFFSET);
            return transaction.getLong(0) != 0;
        }
    }
}
