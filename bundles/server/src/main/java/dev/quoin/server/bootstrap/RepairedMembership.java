package dev.quoin.server.bootstrap;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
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
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.MembershipJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The membership at the backend's index, for a log that is damaged or ends before that index. It is read from the backend's
 * buckets, and refused if the log contradicts them.
 *
 * @param removed ids of removed members
 * @param version the cluster's version, or the empty string
 */
record RepairedMembership(List<ClusterMember> members, List<Long> removed, String version, ConfState confState) {

    private static final String V2_KEYS = "/1";
    private static final byte[] FIRST = {};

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
        return members.confState();
    }

    private static RepairedMembership of(
            StateStore store, SnapshotMetadata point, List<Entry> entries, long index, Rafts rafts)
            throws IOException, BootException {
        List<Long> removed = new ArrayList<>();
        List<ClusterMember> members = new ArrayList<>();
        try (BackendSnapshot pinned = store.pin()) {
            try (BackendSnapshot.Cursor cursor = pinned.scan(Bucket.MEMBERS_REMOVED, FIRST, null)) {
                while (cursor.next()) {
                    removed.add(id(cursor.key()));
                }
            }
            try (BackendSnapshot.Cursor cursor = pinned.scan(Bucket.MEMBERS, FIRST, null)) {
                while (cursor.next()) {
                    if (!removed.contains(id(cursor.key()))) {
                        members.add(MembershipJson.parse(new String(cursor.value(), StandardCharsets.UTF_8))
                                .member());
                    }
                }
            }
        }
        ConfState kept = LogRepair.configuration(ids(members, false), ids(members, true));
        ConfState logged = logged(point.confState(), entries, index, rafts);
        if (!kept.equals(logged) || point.confState().isJoint()) {
            throw new BootException("a change of membership may be among the lost entries; the log has " + logged
                    + ", the backend " + kept);
        }
        byte[] version = store.get(Bucket.CLUSTER, "clusterVersion".getBytes(StandardCharsets.UTF_8));
        return new RepairedMembership(
                members, removed, version == null ? "" : new String(version, StandardCharsets.UTF_8), kept);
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
        Membership before = new Membership(() -> tree);
        try {
            for (ClusterMember member : members) {
                String path = "/0/members/" + MemberIds.hex(member.id());
                setIfChanged(tree, path + "/raftAttributes", MembershipJson.raftAttributes(member));
                // The backend has the names of --initial-cluster, the tree only what a member has published.
                if (!member.clientUrls().isEmpty()) {
                    String attributes = MembershipJson.attributes(member.name(), member.clientUrls());
                    setIfChanged(tree, Membership.attributesPath(member.id()), attributes);
                }
            }
            for (ClusterMember member : before.members()) {
                if (removed.contains(member.id())) {
                    tree.delete("/0/members/" + MemberIds.hex(member.id()), true, true);
                }
            }
            for (long id : removed) {
                if (!before.removed(id)) {
                    setIfChanged(tree, "/0/removed_members/" + MemberIds.hex(id), "");
                }
            }
            if (!version.isEmpty()) {
                setIfChanged(tree, Membership.versionPath(), version);
            }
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

    private static void setIfChanged(V2Store tree, String path, String value) throws V2Exception {
        String present;
        try {
            present = tree.get(path, false, false).node().value();
        } catch (V2Exception absent) {
            present = null;
        }
        if (!value.equals(present)) {
            tree.set(path, false, value, 0, false);
        }
    }

    private static List<?> children(V2Store tree) {
        try {
            return tree.get(V2_KEYS, true, false).node().nodes();
        } catch (V2Exception e) {
            return List.of();
        }
    }

    private static List<Long> ids(List<ClusterMember> members, boolean learners) {
        return members.stream()
                .filter(member -> member.learner() == learners)
                .map(ClusterMember::id)
                .toList();
    }

    private static long id(byte[] key) {
        return Long.parseUnsignedLong(new String(key, StandardCharsets.UTF_8), 16);
    }
}
