package dev.quoin.server.bootstrap;

import dev.quoin.api.auth.AuthStores;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.log.LogReaders;
import dev.quoin.api.raft.BootstrapPeer;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.raft.LogPosition;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.api.snapshot.StoredSnapshot;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.api.wal.LogContent;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.rpc.etcdserverpb.Metadata;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.config.MemberState;
import dev.quoin.server.config.MembershipFiles;
import dev.quoin.server.config.MembershipFiles.AcceptedForce;
import dev.quoin.server.config.StateFile;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.EtcdRelease;
import dev.quoin.server.membership.Fork;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.Removal;
import dev.quoin.server.membership.WriteCounters;
import dev.quoin.server.migration.Migrations;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the WAL of a member that restarts, and reads Raft's initial state from it: the hard state, the snapshot and the entries. */
final class StoredLog {

    private static final Logger LOG = LoggerFactory.getLogger(StoredLog.class);

    /** The most bytes of entries that the replay keeps on the heap. Those since the newest snapshot usually fit, and are then read only once. */
    private static final Threshold HEAP_BYTES_MAX =
            Threshold.bytes("replayed-on-heap", (int) MemoryShare.REPLAY.bytes());

    private final MemberOptions options;
    private final DataDirectory directory;
    private final MemberDependencies dependencies;
    private final ClusterSource source;
    private final StateFile stateFile;
    private final Migrations migrations;
    private final LogRepair repair;
    private final MembershipFiles files;

    StoredLog(
            MemberOptions options,
            MemberDependencies dependencies,
            ClusterSource source,
            StateFile stateFile,
            Migrations migrations,
            LogRepair repair) {
        this.options = options;
        this.directory = options.directory();
        this.dependencies = dependencies;
        this.source = source;
        this.stateFile = stateFile;
        this.migrations = migrations;
        this.repair = repair;
        this.files = new MembershipFiles(directory, dependencies.disk());
    }

    /** @param start where the replay into the store begins; empty for the first entry */
    Booted open(Optional<StoredSnapshot> start, StateStore store) throws IOException, BootException {
        SnapshotMetadata snapshot = start.map(StoredSnapshot::metadata).orElse(SnapshotMetadata.EMPTY);
        V2Store tree = start.isPresent()
                ? dependencies.v2stores().recover(start.get().data())
                : dependencies.v2stores().create();
        SnapshotMark from = new SnapshotMark(snapshot.index(), snapshot.term(), null);
        LogReaders readers = dependencies.logReaders();
        WriteAheadLog log = readers == null
                ? dependencies.logs().open(directory.wal(), from)
                : readers.openStreaming(dependencies.logs(), directory.wal(), from, HEAP_BYTES_MAX.get());
        try {
            return read(log, start.isPresent(), snapshot, tree, store);
        } catch (IOException | BootException | RuntimeException | LinkageError e) {
            // Close the log, or its file locks would block the next start in this process.
            log.close();
            throw e;
        }
    }

    private Booted read(WriteAheadLog log, boolean hasSnapshot, SnapshotMetadata from, V2Store tree, StateStore store)
            throws IOException, BootException {
        LogContent content = log.takeContent();
        Metadata metadata = Metadata.parseFrom(content.metadata());
        boolean hasRaftState = hasSnapshot || !content.hardState().isEmpty();
        List<BootstrapPeer> initialPeers = hasRaftState ? List.of() : peersOfInterruptedBootstrap(metadata);
        List<Entry> entries = initialPeers.isEmpty() ? content.entries() : List.of();
        SnapshotMetadata snapshot = from;
        long applied = ConsistentIndex.read(store);
        if (!initialPeers.isEmpty() && applied > initialPeers.size()) {
            throw repair.behindBackend(applied, "the WAL is empty");
        }
        LogPosition end = end(snapshot, entries);
        HardState hardState = AppliedCommit.raised(content.hardState(), end.index(), applied, rebuiltTo(applied));
        boolean isAlone = ForcedCluster.members(snapshot.confState(), entries, dependencies.rafts())
                .equals(Set.of(metadata.getNodeID()));
        Optional<AcceptedForce> accepted = acceptedForce(isAlone);
        long appliedBeforeForce =
                Math.min(end.index(), accepted.map(AcceptedForce::applied).orElse(0L));
        if (appliedBeforeForce > hardState.commit()) {
            hardState = new HardState(hardState.term(), hardState.vote(), appliedBeforeForce);
        }
        ForceFlag flag = new ForceFlag(options, files);
        boolean force = accepted.isPresent() || (!options.isListed() && flag.counts(isAlone));
        checkBeforeChanges(store, snapshot, tree, entries, hardState, force);
        if (hardState.commit() > content.hardState().commit()) {
            // Save the raised commit index now, because Raft will not emit this hard state again. A snapshot's mark is
            // valid only once a saved hard state commits it.
            log.save(hardState, List.of());
        }
        // An interrupted force may have brought the store to its snapshot, which the log does not have yet.
        boolean isAhead = applied > accepted.map(AcceptedForce::snapshotIndex).orElse(0L);
        if (hasRaftState
                && isAhead
                && (force
                        ? applied > hardState.commit()
                        : applied > end.index() && isOnlyVoter(metadata, snapshot, entries))) {
            snapshot = repair.advanceToBackend(log, snapshot, content, tree, store);
            hardState = LogRepair.committing(snapshot, hardState);
            entries = List.of();
            end = end(snapshot, entries);
        }
        if (force) {
            files.setForced(accepted.orElse(AcceptedForce.UNKNOWN));
            HardState kept = ForcedCluster.keepingReceived(hardState, entries);
            ForcedCluster forced = force(metadata.getNodeID(), snapshot, kept, entries, log);
            entries = forced.entries();
            hardState = forced.hardState();
        }
        flag.recordStart();
        LOG.atInfo()
                .addKeyValue("cluster-id", MemberIds.hex(metadata.getClusterID()))
                .addKeyValue("local-member-id", MemberIds.hex(metadata.getNodeID()))
                .addKeyValue("commit-index", hardState.commit())
                .addKeyValue("entries", entries.size())
                .log("restarting local member");
        migrations.committedAtStart(hardState.commit());
        MemberState state = stateFile.read();
        if (hasRaftState && isAhead && applied > end.index()) {
            // Count the applied entries that the log lacks as lost: they were committed, and the leader may have
            // recorded
            // this member's acknowledgement. The position is not stored, because each start derives it again.
            state = state.withLostEntries(new LogPosition(Math.max(end.term(), ConsistentIndex.term(store)), applied));
        }
        return new Booted(
                metadata.getNodeID(),
                metadata.getClusterID(),
                initialPeers,
                hardState,
                snapshot,
                entries,
                log,
                store,
                tree,
                state.lostEntries(),
                migrations,
                stateFile,
                clusterBeingJoined(metadata),
                null);
    }

    /** Refuses a start for what its log holds, while that log is unchanged. */
    private void checkBeforeChanges(
            StateStore store,
            SnapshotMetadata snapshot,
            V2Store tree,
            List<Entry> entries,
            HardState hardState,
            boolean force)
            throws IOException, BootException {
        long commit = (force ? ForcedCluster.keepingReceived(hardState, entries) : hardState).commit();
        EtcdRelease release = Booted.release(options, Booted.clusterVersion(store, stateFile));
        List<Entry> committed = ForcedCluster.upTo(commit, entries);
        new StateChecks(options, release, dependencies).checkLog(store, tree, committed, migrations);
        if (directory.hasEtcdDatabase(dependencies.disk())) {
            // The replay would refuse a higher version only after the takeover, when etcd can no longer start.
            int applied =
                    ForcedCluster.upTo(ConsistentIndex.read(store), committed).size();
            StateChecks.checkUnapplied(committed.subList(applied, committed.size()), options);
        }
        AuthStores auth = dependencies.auth();
        if (force && auth != null) {
            // A force cannot be undone, so invalid settings must not show only after it.
            auth.open(store, options.auth()).close();
        }
        if (!force
                && ForcedCluster.members(snapshot.confState(), entries, dependencies.rafts())
                                .size()
                        > 1) {
            ClusterLookup.transports(dependencies, "the cluster has several members");
        }
    }

    /** Returns the force that this start has to complete. One by the flag is forgotten unless its removals have reached the log. */
    private Optional<AcceptedForce> acceptedForce(boolean isAlone) throws IOException {
        if (!options.isListed() && !isAlone) {
            files.clearForced();
        }
        return files.forced();
    }

    private ForcedCluster force(
            long self, SnapshotMetadata snapshot, HardState hardState, List<Entry> entries, WriteAheadLog log)
            throws IOException {
        Removal removal = options.isListed() ? Removal.REPLACED : Removal.REQUESTED;
        if (options.isListed()) {
            recordFork(self, snapshot, hardState, entries);
        }
        ForcedCluster forced =
                ForcedCluster.of(self, snapshot.confState(), hardState, entries, removal, dependencies.rafts(), log);
        // Stop waiting for lost entries, because no leader is left that could send them.
        stateFile.update(MemberState::withoutLostEntries);
        files.setJoining(List.of());
        files.clearOtherHistory();
        return forced;
    }

    /**
     * Records which members a forced new cluster leaves behind. Call it before their removals are appended to the log, so that a start
     * that repeats the force after a crash finds the record.
     */
    private void recordFork(long self, SnapshotMetadata snapshot, HardState hardState, List<Entry> entries)
            throws IOException {
        List<Entry> committed = ForcedCluster.upTo(hardState.commit(), entries);
        Set<Long> others = ForcedCluster.members(snapshot.confState(), committed, dependencies.rafts());
        others.remove(self);
        List<Fork> forks = new ArrayList<>(files.forks());
        forks.forEach(earlier -> earlier.leftBehind().forEach(others::remove));
        if (!others.isEmpty()) {
            LogPosition end = end(snapshot, entries);
            WriteCounters writes = files.forced().orElseThrow().writes();
            forks.add(new Fork(
                    dependencies.random().nextLong(),
                    self,
                    end.term(),
                    end.index(),
                    writes,
                    0,
                    0,
                    List.copyOf(others)));
            files.setForks(forks);
        }
    }

    /**
     * Returns the members that were recorded when this member began to join, or null if it is not joining. Its log may not name them yet,
     * and they cannot reach this member if its address has changed.
     */
    private @Nullable RemoteCluster clusterBeingJoined(Metadata metadata) throws IOException {
        List<ClusterMember> members = files.joining();
        return members.isEmpty() ? null : new RemoteCluster(metadata.getClusterID(), members, Optional.empty());
    }

    private static LogPosition end(SnapshotMetadata snapshot, List<Entry> entries) {
        if (entries.isEmpty()) {
            return new LogPosition(snapshot.term(), snapshot.index());
        }
        Entry last = entries.get(entries.size() - 1);
        return new LogPosition(last.term(), last.index());
    }

    /**
     * Returns the index up to which the store was fetched from another member. If damage to the state file has lost that index, it
     * assumes the applied index and stores that.
     */
    private long rebuiltTo(long applied) throws IOException {
        return stateFile
                .update(state -> state.rebuiltTo() == Long.MAX_VALUE ? state.withRebuiltTo(applied) : state)
                .rebuiltTo();
    }

    /** Returns whether this member is the only voter at the end of its log. */
    private boolean isOnlyVoter(Metadata metadata, SnapshotMetadata snapshot, List<Entry> entries) {
        return RepairedMembership.logged(snapshot.confState(), entries, Long.MAX_VALUE, dependencies.rafts())
                .voters()
                .equals(List.of(metadata.getNodeID()));
    }

    /**
     * Returns the initial members with which an interrupted bootstrap is repeated. The member was killed before it saved their entries,
     * and so before it sent any message. The list is empty for a joining member, whose log starts empty.
     */
    private List<BootstrapPeer> peersOfInterruptedBootstrap(Metadata metadata) throws IOException, BootException {
        if (options.isListed()) {
            return new InitialCluster(
                            metadata.getNodeID(), metadata.getClusterID(), files.founders(metadata.getClusterID()))
                    .peers();
        }
        if (options.initialClusterState().equals("existing") || source.joinsByItself()) {
            return List.of();
        }
        InitialCluster initial = source.initialCluster(false);
        if (initial.memberId() != metadata.getNodeID() || initial.clusterId() != metadata.getClusterID()) {
            throw new BootException("the log in " + directory.wal() + " was created for member "
                    + MemberIds.hex(metadata.getNodeID()) + " of cluster " + MemberIds.hex(metadata.getClusterID())
                    + " but never used; give the --initial-cluster of that start, or an empty --data-dir");
        }
        return initial.peers();
    }
}
