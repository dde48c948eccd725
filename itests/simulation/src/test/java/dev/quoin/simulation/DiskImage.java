package dev.quoin.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.backend.Bucket;
import dev.quoin.api.env.Clock;
import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.common.datadir.RestartRevision;
import dev.quoin.common.datadir.StoreSchema;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.env.fixture.Pairs;
import dev.quoin.rpc.etcdserverpb.Metadata;
import dev.quoin.server.OpenedMember;
import dev.quoin.server.bootstrap.InitialCluster;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.MembershipJson;
import dev.quoin.snapshot.DurableSnapshotFiles;
import dev.quoin.v2store.ReplicatedTrees;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A copy of a machine's disk, with the store that its engine keeps there. */
record DiskImage(CrashableDisk platter, Pairs store) {
    private static final Path SNAP = Path.of("/data/member/snap");

    /** Returns what {@code etcdutl snapshot restore} makes of this store, for one member of the given cluster. */
    DiskImage restored(InitialCluster cluster, Clock clock) throws IOException, V2Exception {
        List<ClusterMember> members = cluster.members();
        long index = members.size();
        ConfState voters = ConfState.of(members.stream().map(ClusterMember::id).toList(), List.of());
        Pairs data = store.copy();
        data.of(Bucket.MEMBERS).clear();
        data.of(Bucket.MEMBERS_REMOVED).clear();
        data.of(Bucket.META).remove("term".getBytes(UTF_8));
        data.of(Bucket.META).remove("confState".getBytes(UTF_8));
        data.of(Bucket.META)
                .put(
                        "consistent_index".getBytes(UTF_8),
                        ByteBuffer.allocate(Long.BYTES).putLong(index).array());
        raiseRevision(data, members.size() == 1, clock);
        V2Store tree = new ReplicatedTrees(clock).create();
        for (ClusterMember member : members) {
            String id = MemberIds.hex(member.id());
            tree.create("/0/members/" + id + "/raftAttributes", false, MembershipJson.raftAttributes(member), false, 0);
            data.of(Bucket.MEMBERS)
                    .put(id.getBytes(UTF_8), MembershipJson.member(member).getBytes(UTF_8));
        }
        CrashableDisk disk = new CrashableDisk();
        disk.createDirectories(SNAP);
        new DurableSnapshotFiles(disk, clock).save(SNAP, new SnapshotMetadata(voters, index, 1), tree.snapshot());
        byte[] metadata = Metadata.newBuilder()
                .setNodeID(cluster.memberId())
                .setClusterID(cluster.clusterId())
                .build()
                .toByteArray();
        try (WriteAheadLog log = OpenedMember.logs(disk, clock).create(SNAP.resolveSibling("wal"), metadata)) {
            log.saveMark(new SnapshotMark(index, 1, voters));
            log.save(new HardState(1, members.get(0).id(), index), List.of());
            log.sync();
        }
        for (Path directory = SNAP; directory != null; directory = directory.getParent()) {
            disk.syncDirectory(directory);
        }
        return new DiskImage(disk, data);
    }

    private static void raiseRevision(Pairs data, boolean alone, Clock clock) {
        byte[] compaction = StoreSchema.SCHEDULED_COMPACTION.getBytes(UTF_8);
        long latest = Stream.concat(
                        data.of(Bucket.KEY).keySet().stream(),
                        Stream.ofNullable(data.of(Bucket.META).get(compaction)))
                .mapToLong(key -> ByteBuffer.wrap(key).getLong())
                .max()
                .orElse(0);
        byte[] raised = RestartRevision.key(
                alone ? RestartRevision.alone(latest, clock.wallMillis()) : RestartRevision.separately(latest));
        data.of(Bucket.KEY).put(raised, new byte[0]);
        data.of(Bucket.META).put(compaction, raised);
        if (!alone) {
            data.of(Bucket.META).put(StoreSchema.RESTORED_REVISION.getBytes(UTF_8), raised);
        }
    }
}
