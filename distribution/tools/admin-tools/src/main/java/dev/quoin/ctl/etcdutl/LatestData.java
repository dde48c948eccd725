package dev.quoin.ctl.etcdutl;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.snapshot.StoredSnapshot;
import dev.quoin.api.wal.LogContent;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WalException;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.offline.OfflineMember;
import dev.quoin.ctl.offline.ReplayedDatabase;
import dev.quoin.server.offline.CurrentCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads a member's store together with the writes that are only in its WAL. A store is made durable some time after a write is
 * acknowledged, and one in memory only by a checkpoint.
 *
 * <p>The commit index on disk is written late too, so all entries count. One that was never committed is a write whose client got
 * no answer, which may take effect or not.
 */
final class LatestData {
    /** Makes an empty directory that only this user can read. */
    interface Scratch {
        Path create() throws IOException;
    }

    private final OfflineMember member;
    private final Scratch scratch;
    private final Consumer<String> notes;
    private boolean addedRevisions;

    LatestData(OfflineMember member, Scratch scratch, Consumer<String> notes) {
        this.member = member;
        this.scratch = scratch;
        this.notes = notes;
    }

    /** Whether {@link #open} has found changes of keys that the store lacks. */
    boolean addedRevisions() {
        return addedRevisions;
    }

    /**
     * The result has a database.
     *
     * @throws WalException if the WAL is damaged, or does not continue the store
     */
    StoredState open() throws IOException, CommandException {
        member.keepingOwners();
        Optional<StoredSnapshot> start;
        StoredState stored;
        if (Databases.isQuoin(member)) {
            CurrentCopy plan = StoredState.plan(member.requireReadable(), true);
            start = plan.start();
            stored = StoredState.of(member, plan);
        } else {
            start = member.newestSnapshot();
            stored = new StoredState(member.images().read(Databases.etcdFile(member)), null);
        }
        List<Entry> missing;
        try {
            missing = requestsAfter(stored.index(), StoppedMember.mark(start));
        } catch (IOException | RuntimeException e) {
            try (stored) {
                throw e;
            }
        }
        if (missing.isEmpty()) {
            return stored.database() == null ? new StoredState(new EditedDatabase(null), null) : stored;
        }
        try (stored) {
            return replay(stored, missing);
        }
    }

    private StoredState replay(StoredState stored, List<Entry> entries) throws IOException, CommandException {
        Databases.warnOfUnknownBuckets(stored.database(), notes);
        BackendSnapshot base = new EditedDatabase(stored.database());
        long before = Schema.latestRevision(base);
        BackendSnapshot replayed;
        try {
            replayed = ReplayedDatabase.of(member, base, entries, scratch.create());
        } catch (NoClassDefFoundError e) {
            throw new CommandException(
                    "the WAL has writes that the store lacks, and applying them needs a distribution with the"
                            + " features server and auth; missing: " + e.getMessage());
        }
        addedRevisions = Schema.latestRevision(replayed) > before;
        return new StoredState(replayed, null);
    }

    private List<Entry> requestsAfter(long applied, SnapshotMark start) throws IOException {
        if (applied < start.index()) {
            throw new WalException("the database ends at index " + applied + ", before the snapshot at " + start.index()
                    + " from which the WAL continues");
        }
        LogContent log = readLog(start);
        if (!member.logContinues(applied, log.hardState().commit())) {
            return List.of();
        }
        return log.entries().stream()
                .filter(entry -> entry.index() > applied && changesDatabase(entry))
                .toList();
    }

    /** Of the v2 requests, only the cluster version does. It decides how later entries are applied. */
    private static boolean changesDatabase(Entry entry) {
        return entry.type() == EntryType.NORMAL
                && entry.size() > 0
                && (!HighestVersion.hasV2Entry(List.of(entry))
                        || !HighestVersion.v2Version(entry.data()).isEmpty());
    }

    /** Opening a log locks it and writes to it, so that of a running etcd or on a read-only disk is copied first. */
    private LogContent readLog(SnapshotMark start) throws IOException {
        List<Path> segments = member.walSegments();
        if (segments.stream().allMatch(Files::isWritable) && !member.running()) {
            return read(member.walDirectory(), start);
        }
        Path copy = scratch.create();
        try {
            for (Path segment : segments) {
                Files.copy(segment, copy.resolve(segment.getFileName()));
            }
            return read(copy, start);
        } finally {
            member.disk().delete(copy);
        }
    }

    private LogContent read(Path directory, SnapshotMark start) throws IOException {
        try (WriteAheadLog log = member.logs().open(directory, start)) {
            return log.takeContent();
        }
    }
}
