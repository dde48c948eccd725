package dev.quoin.server.bootstrap;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.raft.ConfChangeSingle;
import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.raft.Rafts;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.apply.V2Position;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.MembershipJson;
import dev.quoin.server.membership.StoredMembership;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The membership at the backend's index, for a log that is damaged or ends before that index. It is read from the backend's
 * buckets, and refused if the log contradicts them.
 */
record RepairedMembership(StoredMembership stored) {

    private static final String V2_KEYS = "/1";

    /**
     * Brings the v2 tree of a snapshot to the store's index, and returns the configuration there.
     *
     * @param entries those after the snapshot that can be read
     * @throws BootException with the obstacle, if the missing entries may hold what the store does not, such as v2 keys
     */
    static ConfState advance(V2Store tree, SnapshotMetadata point, List<Entry> entries, StateStore store, Rafts rafts)
            throws IOException, BootException {
        long index = ConsistentIndex.read(store);
        RepairedMembership members = of(store, point, entries, index, rafts);
        // A store that was imported from a database has no position.
        Optional<V2Position> position = V2Position.read(store);
        long lastWrite =
                position.isPresent() ? position.get().lastClientWrite() : V2Position.lastClientWrite(entries, index);
        if (!children(tree).isEmpty() || lastWrite > point.index()) {
            throw new BootException("there are keys of the v2 API, and one of them may be among the lost entries");
        }
        members.overlay(tree, position);
        return members.stored.confState();
    }

    private static RepairedMembership of(
            StateStore store, SnapshotMetadata point, List<Entry> entries, long index, Rafts rafts)
            throws IOException, BootException {
        StoredMembership stored;
        try (BackendSnapshot pinned = store.pin()) {
            stored = StoredMembership.read(pinned);
        }
        ConfState kept = stored.confState();
        ConfState logged = logged(point.confState(), entries, index, rafts);
        if (!kept.equals(logged) || point.confState().isJoint()) {
            throw new BootException("a change of membership may be among the lost entries; the log has " + logged
                    + ", the backend " + kept);
        }
        return new RepairedMembership(stored);
    }

    /** The configuration after the readable changes up to {@code index} are applied to {@code start}. */
    static ConfState logged(ConfState start, List<Entry> entries, long index, Rafts rafts) {
        TreeSet<Long> voters = new TreeSet<>(start.voters());
        TreeSet<Long> learners = new TreeSet<>(start.learners());
        for (Entry entry : entries) {
            if (entry.type() == EntryType.CONF_CHANGE && entry.index() <= index) {
                for (ConfChangeSingle change : rafts.confChange(entry).changes()) {
                    long id = change.nodeId();
                    switch (change.type()) {
                        case ADD_NODE -> {
                            voters.add(id);
                            learners.remove(id);
                        }
                        case ADD_LEARNER_NODE -> learners.add(id);
                        case REMOVE_NODE -> {
                            voters.remove(id);
                            learners.remove(id);
                        }
                        case UPDATE_NODE -> {}
                    }
                }
            }
        }
        return LogRepair.configuration(List.copyOf(voters), List.copyOf(learners));
    }

    /**
     * Brings the tree of an older snapshot to this membership, and to the index that it has on the other members.
     */
    private void overlay(V2Store tree, Optional<V2Position> position) throws IOException, BootException {
        stored.writeTo(tree);
        List<ClusterMember> members = stored.members();
        try {
            long treeIndex = position.map(V2Position::treeIndex).orElse(0L);
            // The lost entries may have changed a value several times, and each change advanced the tree's index.
            while (!members.isEmpty() && tree.index() < treeIndex) {
                ClusterMember any = members.get(0);
                String anyPath = "/0/members/" + MemberIds.hex(any.id()) + "/raftAttributes";
                tree.set(anyPath, false, MembershipJson.raftAttributes(any), 0, false);
            }
            if (position.isPresent() && tree.index() != position.get().treeIndex()) {
                throw new BootException("the v2 tree cannot be brought to the index that it had");
            }
        } catch (V2Exception e) {
            throw new IOException("the v2 tree does not take the membership: " + e.getMessage(), e);
        }
    }

    private static List<?> children(V2Store tree) {
        try {
            return tree.get(V2_KEYS, true, false).node().nodes();
        } catch (V2Exception e) {
            return List.of();
        }
    }
}
