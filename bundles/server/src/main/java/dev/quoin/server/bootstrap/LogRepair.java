package dev.quoin.server.bootstrap;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.env.ByteSource;
import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.snapshot.StoredSnapshot;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.api.wal.DamagedLogException;
import dev.quoin.api.wal.LogContent;
import dev.quoin.api.wal.SalvagedLog;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WalException;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.os.ShellWords;
import dev.quoin.rpc.etcdserverpb.Metadata;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberState;
import dev.quoin.server.config.StateFile;
import dev.quoin.server.snapshot.Checkpoints;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs a damaged log: a snapshot at the backend's index replaces the log up to there. The damaged files are kept.
 *
 * <p>If the backend has durably applied all unreadable entries, nothing is lost. Otherwise this member may have lost entries
 * that it acknowledged, and the log restarts empty after the snapshot. The other members have those entries, and
 * {@link MemberState#lostEntries} keeps this one from voting for a candidate that lacks them until it has them again. A member
 * without other voters refuses to start, because only the operator can restore the entries.
 *
 * <p>The content of lost entries is never guessed. To rule out a lost membership change, the configuration that the readable
 * entries give must equal the one in the backend.
 *
 * <p>A cluster elects a leader as long as a quorum runs and one running member has all lost entries. A Quoin leader
 * resends them at once, and an etcd leader before 3.6 when it has noticed that the member was away.
 *
 * <p>If the WAL ends before the store, a single or forced voter keeps the store's data, unless it has v2 keys or the
 * membership has changed in between. A member with the engine {@code memory}, or with a lost store, loads its
 * checkpoint before the repair. It refuses to start if the damage lies between that checkpoint and its newest snapshot.
 */
final class LogRepair {

    private static final Logger LOG = LoggerFactory.getLogger(LogRepair.class);
    private static final String HELP =
            ". Copy the WAL file back from a backup that was made after the file's last write. Otherwise,"
                    + " in a cluster, remove this member and add it again with an empty --data-dir;"
                    + " with a single member, restore a snapshot into a new --data-dir, which loses the"
                    + " writes since that snapshot";

    private final MemberDependencies dependencies;
    private final DataDirectory directory;
    private final Checkpoints checkpoints;
    private final StateFile stateFile;

    LogRepair(MemberDependencies dependencies, DataDirectory directory, Checkpoints checkpoints, StateFile stateFile) {
        this.dependencies = dependencies;
        this.directory = directory;
        this.checkpoints = checkpoints;
        this.stateFile = stateFile;
    }

    /** Repairs the log, or throws a {@link BootException} that says why it cannot. */
    void repair(DamagedLogException damage, StateStore store) throws IOException, BootException {
        LOG.atError().setCause(damage).log("the log is damaged; the member tries to repair it");
        List<SnapshotMark> marks = dependencies.logs().marks(directory.wal());
        Optional<StoredSnapshot> start = MissingTree.supplied(
                dependencies.snapshots().newestStored(directory.snap(), marks), store, dependencies.v2stores());
        SnapshotMetadata point = start.map(StoredSnapshot::metadata).orElse(SnapshotMetadata.EMPTY);
        SnapshotMark from = new SnapshotMark(point.index(), point.term(), null);
        SalvagedLog found;
        try {
            found = dependencies.logs().salvage(directory.wal(), from);
        } catch (WalException e) {
            throw new BootException(damage.getMessage() + "; " + e.getMessage() + HELP, e);
        }
        long index = ConsistentIndex.read(store);
        if (index > found.end().index() || index < point.index()) {
            throw new BootException(
                    damage.getMessage() + "; the backend is at index " + index + ", outside the WAL's entries "
                            + point.index() + " to " + found.end().index() + HELP);
        }
        V2Store tree = start.isPresent()
                ? dependencies.v2stores().recover(start.get().data())
                : dependencies.v2stores().create();
        ConfState members;
        try {
            members = RepairedMembership.advance(tree, point, found.entries(), store, dependencies.rafts());
        } catch (BootException | IllegalArgumentException e) {
            // A change of membership cannot be decoded if a wrapper has changed it, and does not change it back here.
            throw new BootException("the log is damaged and cannot be repaired: " + e.getMessage() + HELP, e);
        }
        boolean losesEntries = index < found.wholeFrom() - 1;
        if (losesEntries && !hasOthers(found, members)) {
            throw new BootException(damage.getMessage() + "; entries up to " + (found.wholeFrom() - 1) + " of "
                    + found.end().index() + " are lost or in doubt, the backend holds only those up to " + index
                    + ", and there is no other member to have them" + HELP);
        }
        SnapshotMark mark = new SnapshotMark(index, term(store, point, found, index), null);
        keep(store, new SnapshotMetadata(members, index, mark.term()), tree.snapshot());
        if (losesEntries) {
            restartWithLostEntries(from, mark, found);
        } else {
            dependencies.logs().beginAnew(directory.wal(), from, mark);
            LOG.atWarn()
                    .addKeyValue("index", index)
                    .addKeyValue("lost-below", found.wholeFrom())
                    .addKeyValue("kept-entries", found.end().index() - index)
                    .log("repaired the log: a snapshot takes the place of its damaged part, which is kept as .broken");
        }
    }

    /**
     * Moves an intact log that ends before the backend's index up to that index, as a snapshot from a leader does. For a member
     * that has no leader to get the missing entries from: it would skip as many new entries as applied already.
     *
     * @param tree the v2 tree at {@code point}, which becomes that of the returned snapshot
     */
    SnapshotMetadata advanceToBackend(
            WriteAheadLog log, SnapshotMetadata point, LogContent content, V2Store tree, StateStore store)
            throws IOException, BootException {
        long index = ConsistentIndex.read(store);
        ConfState members;
        try {
            members = RepairedMembership.advance(tree, point, content.entries(), store, dependencies.rafts());
        } catch (BootException e) {
            throw behindBackend(index, String.valueOf(e.getMessage()));
        }
        long term = Math.max(content.hardState().term(), ConsistentIndex.term(store));
        SnapshotMetadata snapshot = new SnapshotMetadata(members, index, term);
        keep(store, snapshot, tree.snapshot());
        log.saveMark(new SnapshotMark(index, term, null));
        log.save(committing(snapshot, content.hardState()), List.of());
        log.sync();
        LOG.atWarn()
                .addKeyValue("index", index)
                .addKeyValue("commit-index-from-wal", content.hardState().commit())
                .log("the WAL is behind the backend; it continues from a snapshot of the backend");
        return snapshot;
    }

    /** The hard state after {@link #advanceToBackend}. */
    static HardState committing(SnapshotMetadata snapshot, HardState before) {
        return new HardState(snapshot.term(), snapshot.term() == before.term() ? before.vote() : 0, snapshot.index());
    }

    BootException behindBackend(long index, String obstacle) {
        String root = directory.root().toAbsolutePath().normalize().toString();
        return new BootException("the WAL in " + directory.wal() + " is behind the backend, which is at index " + index
                + ", as in a copy of a running member, and " + obstacle
                + ". Copy the newer WAL back, or keep the v3 data"
                + " in a new directory with: etcdutl snapshot restore " + ShellWords.quote(root)
                + " --skip-hash-check --data-dir " + ShellWords.quote(root + ".restored"));
    }

    /** Records the lost entries in the state file first, because the shortened log must never be opened without that record. */
    private void restartWithLostEntries(SnapshotMark from, SnapshotMark snapshot, SalvagedLog found)
            throws IOException {
        stateFile.update(state -> state.withLostEntries(found.end()));
        dependencies.logs().beginBehind(directory.wal(), from, snapshot);
        LOG.atError()
                .addKeyValue("index", snapshot.index())
                .addKeyValue("lost-below", found.wholeFrom())
                .addKeyValue("acknowledged", found.end().index())
                .log(
                        "acknowledged entries are lost: the log, kept as .broken, restarts after the backend's index, and this"
                                + " member does not campaign, nor votes for one that lacks them, until the leader has sent all again");
    }

    /** Whether there is another voter, which implies that every committed entry is on another member too. */
    private static boolean hasOthers(SalvagedLog found, ConfState members) throws IOException {
        long self = Metadata.parseFrom(found.metadata()).getNodeID();
        return members.voters().stream().anyMatch(voter -> voter != self);
    }

    /** Makes durable what replaces the log, before the log is dropped: the store, a checkpoint and the {@code .snap} file. */
    private void keep(StateStore store, SnapshotMetadata snapshot, ByteSource tree) throws IOException {
        store.commit(Durability.SYNCED);
        try (BackendSnapshot pinned = store.pin()) {
            checkpoints.write(snapshot.index(), pinned);
        }
        dependencies.snapshots().save(directory.snap(), snapshot, tree);
    }

    /**
     * The term of the entry at {@code index}. Terms never decrease along a log, so if the entries on both sides have the same
     * term, it is that one. An entry that a lost one may have overwritten gives no upper bound, because the lost one had a
     * later term.
     */
    private static long term(StateStore store, SnapshotMetadata point, SalvagedLog found, long index)
            throws BackendException, BootException {
        if (index == point.index()) {
            return point.term();
        }
        long below = point.term();
        long above = found.hardState().term();
        for (Entry entry : found.entries()) {
            boolean certain = entry.index() >= found.wholeFrom() || entry.index() <= found.certainTo();
            if (entry.index() == index && certain) {
                return entry.term();
            }
            if (entry.index() <= index) {
                below = entry.term();
            } else if (certain) {
                above = entry.term();
                break;
            }
        }
        long kept = ConsistentIndex.term(store);
        if (below == above || (below <= kept && kept <= above)) {
            return below == above ? below : kept;
        }
        throw new BootException("the term of the lost entry " + index + " is unknown, and lies between " + below
                + " and " + above + HELP);
    }

    /** A configuration with sorted ids, so that two can be compared. */
    static ConfState configuration(List<Long> voters, List<Long> learners) {
        return ConfState.of(
                voters.stream().sorted(Long::compareUnsigned).toList(),
                learners.stream().sorted(Long::compareUnsigned).toList());
    }
}
