package dev.quoin.server.membership;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.raft.ConfState;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Store;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * The membership in a database's buckets. It stands in for a v2 tree that is outdated or missing: etcd 3.8 sends its snapshots without one, and
 * etcd 3.7 stores them as they come.
 *
 * @param removed the IDs of removed members
 * @param version the cluster's version, or the empty string
 */
public record StoredMembership(List<ClusterMember> members, List<Long> removed, String version) {
    private static final byte[] FIRST = {};

    /** Returns whether a snapshot with this payload has no v2 tree. */
    public static boolean lacksTree(StoredBytes payload) throws IOException {
        try (InputStream bytes = payload.open()) {
            return bytes.read() < 0;
        }
    }

    public static StoredMembership read(BackendSnapshot database) throws IOException {
        List<Long> removed = new ArrayList<>();
        List<ClusterMember> members = new ArrayList<>();
        try (BackendSnapshot.Cursor cursor = database.scan(Bucket.MEMBERS_REMOVED, FIRST, null)) {
            while (cursor.next()) {
                removed.add(id(cursor.key()));
            }
        }
        try (BackendSnapshot.Cursor cursor = database.scan(Bucket.MEMBERS, FIRST, null)) {
            while (cursor.next()) {
                if (!removed.contains(id(cursor.key()))) {
                    members.add(MembershipJson.parse(new String(cursor.value(), UTF_8))
                            .member());
                }
            }
        }
        return new StoredMembership(
                members,
                removed,
                VersionState.storedVersion(database).map(Version::toString).orElse(""));
    }

    /** Returns Raft's configuration, with sorted IDs. */
    public ConfState confState() {
        return ConfState.of(ids(false), ids(true));
    }

    /** Brings a new tree, or that of an older snapshot, to this membership. Only what differs is written. */
    public void writeTo(V2Store tree) throws IOException {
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
        } catch (V2Exception e) {
            throw new IOException("the v2 tree does not take the membership: " + e.getMessage(), e);
        }
    }

    /** Fills the new tree of a snapshot that came without one, and returns it. */
    public V2Store fill(V2Store empty) throws IOException {
        if (members.isEmpty()) {
            throw new IOException("the snapshot has no v2 tree, and its database lists no members");
        }
        writeTo(empty);
        return empty;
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

    private List<Long> ids(boolean learners) {
        return members.stream()
                .filter(member -> member.learner() == learners)
                .map(ClusterMember::id)
                .sorted(Long::compareUnsigned)
                .toList();
    }

    private static long id(byte[] key) {
        return Long.parseUnsignedLong(new String(key, UTF_8), 16);
    }
}
