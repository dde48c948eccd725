package dev.quoin.server.bootstrap;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.backend.StateStore;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.raft.BootstrapPeer;
import dev.quoin.api.raft.ConfChange;
import dev.quoin.api.raft.ConfChangeType;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.raft.LogPosition;
import dev.quoin.api.raft.Rafts;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.config.MemberState;
import dev.quoin.server.config.StateFile;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.EtcdRelease;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.MembershipJson;
import dev.quoin.server.membership.Version;
import dev.quoin.server.membership.VersionState;
import dev.quoin.server.migration.Migrations;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The opened log and store of a member, and the state from which Raft starts.
 *
 * @param initialPeers the initial members of a new cluster, empty when restarting
 * @param snapshot where the replay begins
 * @param entries those after the snapshot. The list may read them from the disk, and may not fit on the heap: do not copy it
 * @param tree the v2 tree at that point
 * @param acknowledged see {@link MemberState#lostEntries}
 * @param remote the cluster that is being joined, else null
 * @param imported the key-value state if the import of the store has built it, else null. Such a store has not been read back
 */
public record Booted(
        long memberId,
        long clusterId,
        List<BootstrapPeer> initialPeers,
        HardState hardState,
        SnapshotMetadata snapshot,
        List<Entry> entries,
        WriteAheadLog log,
        StateStore store,
        V2Store tree,
        LogPosition acknowledged,
        Migrations migrations,
        StateFile stateFile,
        @Nullable RemoteCluster remote,
        @Nullable MvccStore imported)
        implements AutoCloseable {

    Booted withImported(@Nullable MvccStore keyValues) {
        return new Booted(
                memberId,
                clusterId,
                initialPeers,
                hardState,
                snapshot,
                entries,
                log,
                store,
                tree,
                acknowledged,
                migrations,
                stateFile,
                remote,
                keyValues);
    }

    /** The same log, store and tree, after they have been brought to a snapshot beyond the end of the log. */
    public Booted continuedFrom(SnapshotMetadata newest, HardState committing) {
        return new Booted(
                memberId,
                clusterId,
                initialPeers,
                committing,
                newest,
                List.of(),
                log,
                store,
                tree,
                acknowledged,
                migrations,
                stateFile,
                remote,
                null);
    }

    /** Closes all that was opened, even if one part fails to close. It is called only if no member takes these parts over. */
    @Override
    public void close() throws IOException {
        try (store;
                log) {
            if (imported != null) {
                imported.close();
            }
        }
    }

    /** Whether the cluster is being bootstrapped. */
    public boolean isNewCluster() {
        return !initialPeers.isEmpty();
    }

    /** Whether the directory was restored from a snapshot, and has had no leader since. */
    public boolean isJustRestored() {
        return snapshot.term() == 1 && entries.isEmpty();
    }

    /** Returns the IDs of the members at the end of the log. */
    public Set<Long> memberIds(Rafts rafts) {
        return isNewCluster()
                ? initialPeers.stream().map(BootstrapPeer::id).collect(Collectors.toSet())
                : ForcedCluster.members(snapshot.confState(), entries, rafts);
    }

    /** Returns this member's peer URLs at the end of the log, or none if the log has not added it yet. */
    public List<String> recordedUrls(Rafts rafts) throws IOException {
        ClusterMember stored = new Membership(() -> tree).member(memberId);
        List<String> urls = stored == null ? List.of() : stored.peerUrls();
        for (Entry entry : entries) {
            if (entry.type() == EntryType.CONF_CHANGE) {
                ConfChange change = rafts.confChange(entry);
                if (change.changes().stream()
                        .anyMatch(
                                single -> single.nodeId() == memberId && single.type() != ConfChangeType.REMOVE_NODE)) {
                    MembershipJson.Parsed changed = MembershipJson.parse(new String(change.context(), UTF_8));
                    urls = changed.promote() ? urls : changed.member().peerUrls();
                }
            }
        }
        return urls;
    }

    /** The version of the cluster: as the directory has it, or else of the one that is being joined. */
    public Optional<Version> clusterVersion() throws IOException {
        return clusterVersion(store, stateFile);
    }

    static Optional<Version> clusterVersion(StateStore store, StateFile stateFile) throws IOException {
        Optional<Version> stored = VersionState.storedVersion(store);
        return stored.isPresent() ? stored : stateFile.joinedVersion().flatMap(Version::parse);
    }

    /** The release asked for, or else that of the {@link #clusterVersion}, or else 3.5. */
    public EtcdRelease release(MemberOptions options) throws IOException {
        return release(options, clusterVersion());
    }

    static EtcdRelease release(MemberOptions options, Optional<Version> clusterVersion) {
        Optional<EtcdRelease> ofCluster = clusterVersion.flatMap(version -> EtcdRelease.of(version.toString()));
        return options.requestedRelease().or(() -> ofCluster).orElse(EtcdRelease.V3_5);
    }
}
