package dev.quoin.server.offline;

import com.google.protobuf.ByteString;
import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.gocompat.net.EtcdUrls;
import dev.quoin.rpc.etcdserverpb.Metadata;
import dev.quoin.rpc.raftpb.ConfChange;
import dev.quoin.rpc.raftpb.ConfChangeType;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.bootstrap.InitialCluster;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.MembershipJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The identity and members of a cluster that begins on restored data, in the forms in which a member stores them. */
public final class NewCluster {
    private static final String MEMBERS = "/0/members";
    private static final String REMOVED_MEMBERS = "/0/removed_members";

    private final InitialCluster cluster;

    private NewCluster(InitialCluster cluster) {
        this.cluster = cluster;
    }

    /** From the flags that a new member is started with; the IDs are those that it would compute. */
    public static NewCluster of(String name, String initialCluster, String peerUrls, String token)
            throws OfflineException {
        List<String> advertised =
                Stream.of(peerUrls.split(",", -1)).map(String::strip).toList();
        check("--initial-advertise-peer-urls", advertised);
        try {
            InitialCluster cluster = InitialCluster.of(name, initialCluster, advertised, token);
            for (ClusterMember member : cluster.members()) {
                check("--initial-cluster", member.peerUrls());
            }
            return new NewCluster(cluster);
        } catch (BootException e) {
            throw new OfflineException(String.valueOf(e.getMessage()), e);
        }
    }

    private static void check(String flag, List<String> urls) throws OfflineException {
        if (urls.isEmpty() || !urls.stream().allMatch(url -> EtcdUrls.isPeerUrl(url, true))) {
            throw new OfflineException(flag + ": " + urls + " must have the form scheme://host:port");
        }
    }

    /** The WAL's metadata record. */
    public byte[] metadata() {
        return Metadata.newBuilder()
                .setNodeID(cluster.memberId())
                .setClusterID(cluster.clusterId())
                .build()
                .toByteArray();
    }

    public ConfState confState() {
        return ConfState.of(cluster.members().stream().map(ClusterMember::id).toList(), List.of());
    }

    /** {@link #confState} as the bucket {@code meta} has it. */
    public String confStateJson() {
        return MembershipJson.confState(confState());
    }

    /** The pairs of the bucket {@code members}. */
    public Map<String, String> memberRecords() {
        return cluster.members().stream()
                .collect(Collectors.toMap(member -> MemberIds.hex(member.id()), MembershipJson::member));
    }

    /** A line for each member. Scripts look for etcd's words "added member". */
    public List<String> describe() {
        return cluster.members().stream()
                .map(member -> "added member " + MemberIds.hex(member.id()) + " " + member.peerUrls() + " to cluster "
                        + MemberIds.hex(cluster.clusterId()))
                .toList();
    }

    /** The first entries of the log, which add the members. */
    public List<Entry> bootstrapEntries() {
        List<Entry> entries = new ArrayList<>();
        for (ClusterMember member : cluster.members()) {
            ConfChange change = ConfChange.newBuilder()
                    .setId(0)
                    .setType(ConfChangeType.ConfChangeAddNode)
                    .setNodeId(member.id())
                    .setContext(ByteString.copyFromUtf8(MembershipJson.member(member)))
                    .build();
            entries.add(new Entry(EntryType.CONF_CHANGE, 1, entries.size() + 1L, change.toByteArray()));
        }
        return entries;
    }

    /** Replaces the members that a v2 store names. */
    public void writeTo(V2Store tree) throws IOException {
        try {
            for (String path : List.of(MEMBERS, REMOVED_MEMBERS)) {
                if (tree.peek(path) != null) {
                    tree.delete(path, true, true);
                }
            }
            for (ClusterMember member : cluster.members()) {
                String path = MEMBERS + "/" + MemberIds.hex(member.id()) + "/raftAttributes";
                tree.create(path, false, MembershipJson.raftAttributes(member), false, 0);
            }
        } catch (V2Exception e) {
            throw new IOException("cannot write the members to the v2 store: " + e.getMessage(), e);
        }
    }
}
