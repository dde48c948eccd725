package dev.quoin.server.membership;

import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Node;
import dev.quoin.api.v2store.V2Store;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The members of the cluster and its version.
 *
 * <p>Kept twice, as etcd 3.4 and 3.5 keep them: in the v2 tree, which travels in {@code .snap} files and is what a restart
 * reads, and in the database's buckets, which tools read. Changing belongs to the apply thread; reading to any thread, from
 * an immutable copy.
 */
public final class Membership {

    private static final String MEMBERS = "/0/members";
    private static final String REMOVED = "/0/removed_members";
    private static final String VERSION = "/0/version";

    private final Supplier<V2Store> tree;
    private final TreeMap<Long, ClusterMember> byId = new TreeMap<>(Long::compareUnsigned);
    private final MemberBuckets buckets = new MemberBuckets();
    private final VersionState versions = new VersionState();

    private volatile List<ClusterMember> members = List.of();
    private volatile Set<Long> removed = Set.of();

    /** The learners of a cluster that this member joins, as it was told before its log came. */
    private volatile Set<Long> learnersAtJoining = Set.of();

    /** The membership that a tree holds. */
    public Membership(Supplier<V2Store> tree) throws IOException {
        this.tree = tree;
        recover();
    }

    /** Takes over what the tree holds now. The apply thread. */
    public void recover() throws IOException {
        byId.clear();
        for (V2Node node : children(MEMBERS)) {
            long id = Long.parseUnsignedLong(lastElement(node.key()), 16);
            ClusterMember raftPart = parsed(id, node, "raftAttributes");
            ClusterMember ownPart = parsed(id, node, "attributes");
            byId.put(
                    id,
                    new ClusterMember(
                            id, raftPart.peerUrls(), raftPart.learner(), ownPart.name(), ownPart.clientUrls()));
        }
        removed = children(REMOVED).stream()
                .map(node -> Long.parseUnsignedLong(lastElement(node.key()), 16))
                .collect(Collectors.toUnmodifiableSet());
        versions.recover(value(VERSION));
        members = List.copyOf(byId.values());
    }

    /**
     * Takes over what the database alone holds: whether a downgrade is under way, and what the first members were called in the
     * entries that added them, until they publish themselves. After {@link #recover()}; the apply thread, outside a transaction.
     */
    public void recoverStored(StateStore store) throws IOException {
        for (ClusterMember stored : buckets.read(store)) {
            byId.computeIfPresent(
                    stored.id(),
                    (id, known) -> known.started() ? known : known.withAttributes(stored.name(), stored.clientUrls()));
        }
        members = List.copyOf(byId.values());
        versions.recoverStored(store);
    }

    /** All members, ordered by id. */
    public List<ClusterMember> members() {
        return members;
    }

    /** The members that vote, ordered by id. */
    public List<ClusterMember> voters() {
        return members.stream().filter(member -> !member.learner()).toList();
    }

    /** A member, or null. */
    public @Nullable ClusterMember member(long id) {
        for (ClusterMember member : members) {
            if (member.id() == id) {
                return member;
            }
        }
        return null;
    }

    /** Whether a member is one that does not vote; until the log has come to its addition, what was told at joining counts. */
    public boolean learner(long id) {
        ClusterMember member = member(id);
        return member == null ? learnersAtJoining.contains(id) : member.learner();
    }

    /** Who is in the cluster that this member joins. Before anything is served. */
    public void joins(List<ClusterMember> listed) {
        learnersAtJoining = listed.stream()
                .filter(ClusterMember::learner)
                .map(ClusterMember::id)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Whether a member of this id was removed; its id is never used again. */
    public boolean removed(long id) {
        return removed.contains(id);
    }

    /** The cluster's version such as {@code 3.4.0}, or the empty string until it is decided. */
    public String clusterVersion() {
        return versions.clusterVersion();
    }

    /** The cluster version in detail, and the downgrade in progress. */
    public VersionState versions() {
        return versions;
    }

    /**
     * Has the database name the members that the tree names, as etcd from 3.5 on. For a transaction before which both are at
     * the same entry.
     */
    public void align(StoreTxn txn) {
        versions.align(txn);
        if (versions.ownAtLeast(CompatibilityLevel.V3_5)) {
            buckets.align(txn, members);
        }
    }

    /**
     * Whether entries are applied by the rules of a level or a later one. They are the cluster's where it has decided on a
     * version, so that members of different levels apply alike; until then, which 3.0.0 counts as, they are this member's.
     */
    public boolean appliesFrom(CompatibilityLevel level) {
        return versions.appliesFrom(level);
    }

    /** Adds a member. */
    public void add(StoreTxn txn, ClusterMember member) throws V2Exception {
        tree.get().create(path(member.id(), "raftAttributes"), false, MembershipJson.raftAttributes(member), false, 0);
        change(txn, member);
    }

    /** Changes what Raft decides about a member. */
    public void updateRaftAttributes(StoreTxn txn, long id, List<String> peerUrls, boolean learner) throws V2Exception {
        ClusterMember known = byId.get(id);
        if (known == null) {
            return;
        }
        ClusterMember changed = known.withRaftAttributes(peerUrls, learner);
        tree.get().update(path(id, "raftAttributes"), MembershipJson.raftAttributes(changed), 0, false);
        change(txn, changed);
    }

    /**
     * Gives a member other URLs. From 3.5 on (3.5.31, 3.6.12) etcd leaves it the learner or voter that it is; before, the entry
     * says which, so that its proposer has to know.
     */
    public void updatePeerUrls(StoreTxn txn, ClusterMember subject) throws V2Exception {
        ClusterMember known = byId.get(subject.id());
        if (known != null) {
            boolean learner = appliesFrom(CompatibilityLevel.V3_5) ? known.learner() : subject.learner();
            updateRaftAttributes(txn, subject.id(), subject.peerUrls(), learner);
        }
    }

    /** Removes a member for good. */
    public void remove(StoreTxn txn, long id) throws V2Exception {
        tree.get().delete(MEMBERS + "/" + MemberIds.hex(id), true, true);
        tree.get().create(REMOVED + "/" + MemberIds.hex(id), false, "", false, 0);
        byId.remove(id);
        Set<Long> more = new HashSet<>(removed);
        more.add(id);
        removed = Set.copyOf(more);
        members = List.copyOf(byId.values());
        buckets.remove(txn, id);
    }

    /** Sets what a member published about itself; etcd ignores unknown members. */
    public void setAttributes(StoreTxn txn, long id, String name, List<String> clientUrls) throws V2Exception {
        ClusterMember known = byId.get(id);
        if (known != null) {
            tree.get().set(path(id, "attributes"), false, MembershipJson.attributes(name, clientUrls), 0, false);
            change(txn, known.withAttributes(name, clientUrls));
        }
    }

    /**
     * Sets the cluster version.
     *
     * @throws InvalidDowngradeException if it is above this member's version
     */
    public void setClusterVersion(StoreTxn txn, String version) throws V2Exception, InvalidDowngradeException {
        versions.set(txn, version);
        tree.get().set(VERSION, false, version, 0, false);
    }

    /** Whether a downgrade is in progress. */
    public boolean downgrading() {
        return versions.downgradeTarget().isPresent();
    }

    /** Begins or ends a downgrade. */
    public void setDowngrade(StoreTxn txn, boolean enabled, String target) {
        versions.setDowngrade(txn, enabled, target);
    }

    /** The member that a path is the attributes of, or 0. */
    public static long memberOfAttributesPath(String path) {
        String end = "/attributes";
        if (!path.startsWith(MEMBERS + "/") || !path.endsWith(end)) {
            return 0;
        }
        String id = path.substring(MEMBERS.length() + 1, path.length() - end.length());
        try {
            return Long.parseUnsignedLong(id, 16);
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** Path of the attributes that a member publishes about itself. */
    public static String attributesPath(long id) {
        return path(id, "attributes");
    }

    /** Path of the cluster's version. */
    public static String versionPath() {
        return VERSION;
    }

    private void change(StoreTxn txn, ClusterMember member) {
        byId.put(member.id(), member);
        members = List.copyOf(byId.values());
        buckets.put(txn, member);
    }

    private List<V2Node> children(String path) {
        try {
            V2Event event = tree.get().get(path, true, true);
            return new ArrayList<>(event.node().nodes());
        } catch (V2Exception e) {
            return List.of();
        }
    }

    private String value(String path) {
        try {
            String value = tree.get().get(path, false, false).node().value();
            return value == null ? "" : value;
        } catch (V2Exception e) {
            return "";
        }
    }

    private static ClusterMember parsed(long id, V2Node member, String part) throws IOException {
        for (V2Node node : member.nodes()) {
            String value = node.value();
            if (lastElement(node.key()).equals(part) && value != null) {
                return MembershipJson.parse(value).member();
            }
        }
        return new ClusterMember(id, List.of(), false, "", List.of());
    }

    private static String path(long id, String part) {
        return MEMBERS + "/" + MemberIds.hex(id) + "/" + part;
    }

    private static String lastElement(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }
}
