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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

    private final DefaultRetention retention = new DefaultRetention();
    private volatile List<ClusterMember> members = List.of();
    private volatile Map<Long, Removal> removed = Map.of();

    /** The learners that the cluster listed when this member joined; used until the log has added them. */
    private volatile Set<Long> learnersAtJoining = Set.of();

    /** Loads the membership from the tree. */
    public Membership(Supplier<V2Store> tree) throws IOException {
        this.tree = tree;
        recover();
    }

    /** Reloads the members and the cluster version from the tree. The apply thread. */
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
                .collect(Collectors.toUnmodifiableMap(
                        node -> Long.parseUnsignedLong(lastElement(node.key()), 16),
                        node -> Removal.ofNote(node.value())));
        versions.recover(value(VERSION));
        members = List.copyOf(byId.values());
    }

    /**
     * Loads what only the database holds: the downgrade in progress, the default retention, and the names of initial members that
     * have not published their attributes yet. After {@link #recover()}; the apply thread, outside a transaction.
     */
    public void recoverStored(StateStore store) throws IOException {
        for (ClusterMember stored : buckets.read(store)) {
            byId.computeIfPresent(
                    stored.id(),
                    (id, known) -> known.started() ? known : known.withAttributes(stored.name(), stored.clientUrls()));
        }
        members = List.copyOf(byId.values());
        versions.recoverStored(store);
        retention.recoverStored(store);
    }

    /** All members, ordered by id. */
    public List<ClusterMember> members() {
        return members;
    }

    /** The members that vote, ordered by id. */
    public List<ClusterMember> voters() {
        return members.stream().filter(member -> !member.learner()).toList();
    }

    public @Nullable ClusterMember member(long id) {
        for (ClusterMember member : members) {
            if (member.id() == id) {
                return member;
            }
        }
        return null;
    }

    /** Whether a member is a learner. Until the entry that adds it is applied, the list from {@link #joins} decides. */
    public boolean learner(long id) {
        ClusterMember member = member(id);
        return member == null ? learnersAtJoining.contains(id) && !removed(id) : member.learner();
    }

    /** Records the members of the cluster that this member joins. Call it before the member serves. */
    public void joins(List<ClusterMember> listed) {
        learnersAtJoining = listed.stream()
                .filter(ClusterMember::learner)
                .map(ClusterMember::id)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Whether a member of this id was removed; its id is never used again. */
    public boolean removed(long id) {
        return removed.containsKey(id);
    }

    public Removal removal(long id) {
        return removed.getOrDefault(id, Removal.NONE);
    }

    /** Returns whether all present and former members have drawn their IDs. The founders of any other cluster derive theirs. */
    public boolean hasOnlyDrawnIds() {
        return members.stream().allMatch(member -> MemberIds.isDrawn(member.id()))
                && removed.keySet().stream().allMatch(MemberIds::isDrawn);
    }

    public DefaultRetention defaultRetention() {
        return retention;
    }

    /** The cluster's version such as {@code 3.4.0}, or the empty string until it is decided. */
    public String clusterVersion() {
        return versions.clusterVersion();
    }

    /** The cluster version in detail, and the downgrade in progress. */
    public VersionState versions() {
        return versions;
    }

    /** Copies the tree's members to the database, as etcd does from 3.5 on. Tree and database must be at the same entry. */
    public void align(StoreTxn txn) {
        versions.align(txn);
        if (versions.ownAtLeast(CompatibilityLevel.V3_5)) {
            buckets.align(txn, members);
        }
    }

    /**
     * Whether entries are applied by the rules of {@code level} or later. The cluster version decides, so that members of
     * different levels apply alike; while it is undecided or 3.0.0, this member's level does.
     */
    public boolean appliesFrom(CompatibilityLevel level) {
        return versions.appliesFrom(level);
    }

    public void add(StoreTxn txn, ClusterMember member) throws V2Exception {
        tree.get().create(path(member.id(), "raftAttributes"), false, MembershipJson.raftAttributes(member), false, 0);
        change(txn, member);
    }

    /** Changes a member's peer URLs and learner flag; ignores an unknown member. */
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
     * Changes a member's peer URLs. From 3.5 on (3.5.31, 3.6.12) etcd keeps its learner flag; before, it takes the flag from
     * the entry.
     */
    public void updatePeerUrls(StoreTxn txn, ClusterMember subject) throws V2Exception {
        ClusterMember known = byId.get(subject.id());
        if (known != null) {
            boolean learner = appliesFrom(CompatibilityLevel.V3_5) ? known.learner() : subject.learner();
            updateRaftAttributes(txn, subject.id(), subject.peerUrls(), learner);
        }
    }

    /** Removes a member for good. */
    public void remove(StoreTxn txn, long id, Removal removal) throws V2Exception {
        tree.get().delete(MEMBERS + "/" + MemberIds.hex(id), true, true);
        tree.get().create(REMOVED + "/" + MemberIds.hex(id), false, removal.note(), false, 0);
        byId.remove(id);
        Map<Long, Removal> more = new HashMap<>(removed);
        more.put(id, removal);
        removed = Map.copyOf(more);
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

    public boolean downgrading() {
        return versions.downgradeTarget().isPresent();
    }

    /** Begins or ends a downgrade. */
    public void setDowngrade(StoreTxn txn, boolean enabled, String target) {
        versions.setDowngrade(txn, enabled, target);
    }

    /** The member id in an {@link #attributesPath}; 0 for any other path. */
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
