package dev.quoin.compat.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Etcdctl;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Seeds;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.archive.ReadLogRequest;
import dev.quoin.rpc.authpb.Permission;
import dev.quoin.rpc.etcdserverpb.AuthRoleAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserGrantRoleRequest;
import dev.quoin.rpc.etcdserverpb.MoveLeaderRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.SnapshotRequest;
import dev.quoin.rpc.etcdserverpb.SnapshotResponse;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import dev.quoin.rpc.grpc.archive.ArchiveGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Through kills of the leader and of the archiver, an export equals the snapshot that the cluster gave at that revision. */
class ArchiveTest {

    private static final String ROOT = "--user=root:" + RandomWrites.PASSWORD;
    private static final String ARCHIVER = "--user=archiver:" + RandomWrites.PASSWORD;

    @TempDir
    Path directory;

    private final NavigableMap<Long, Path> live = new TreeMap<>();

    static Iterable<Long> seeds() {
        return Seeds.timed(1);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void exportEqualsWhatTheClusterHeld(long seed) throws Exception {
        Archive archive = new Archive(directory.resolve("archive"));
        try (Cluster cluster = start();
                Client client = Client.builder()
                        .endpoints(cluster.endpoints().split(",", -1))
                        .credentials("root", RandomWrites.PASSWORD)
                        .failoverTimeout(Await.LIMIT)
                        .build()) {
            write(cluster, client, archive, new Random(seed));
        }
        assertThat(archive.print("verify")).contains("The hash at revision " + live.lastKey() + " matches");
        assertThat(archive.files("gap-")).isEmpty();
        Path export = directory.resolve("export.db");
        for (Map.Entry<Long, Path> point : live.entrySet()) {
            archive.print("export", "--revision=" + point.getKey(), export.toString());
            assertThat(Content.of(export))
                    .as("seed %d, revision %d", seed, point.getKey())
                    .isEqualTo(Content.of(point.getValue()));
        }
        assertThat(archive.print("log"))
                .as("the leader revokes expired leases as root")
                .doesNotContainPattern(" root +delete .*\\(lease ")
                .containsPattern(" " + live.lastKey() + " +root +put +/mark");
        for (Path segment : archive.files("log-")) {
            try (InputStream in = new GZIPInputStream(Files.newInputStream(segment))) {
                assertThat(new String(in.readAllBytes(), UTF_8)).doesNotContain(RandomWrites.PASSWORD);
            }
        }
        assertEtcdRestores(export);
    }

    /** The first member is a process, so that it can be killed. */
    private Cluster start() throws IOException {
        Cluster cluster = Cluster.of(
                directory,
                Collections.nCopies(3, Server.Kind.QUOIN),
                member -> member.at(Release.INSTALLED).flags("--snapshot-count=50", "--bcrypt-cost=4"));
        cluster.member(1).embedded();
        cluster.member(2).embedded();
        return cluster.start();
    }

    private void write(Cluster cluster, Client client, Archive archive, Random random) throws Exception {
        RandomWrites writes = new RandomWrites(client, random);
        addArchiversUser(client);
        Program archiver = archive.start(cluster.endpoints(), ARCHIVER);
        try {
            archiver.awaitLine("stored a base snapshot");
            writes.enableAuth();
            long revision = 1;
            for (int round = 0; round < 6; round++) {
                revision = writeAndSave(writes, client, reader(cluster), random, revision);
                Server killed = round % 3 == 1 ? makeFirstLeader(cluster, client) : null;
                if (killed != null) {
                    killed.kill();
                } else if (round % 3 == 2) {
                    archiver.kill();
                }
                revision = writeAndSave(writes, client, reader(cluster), random, revision);
                if (killed != null) {
                    // It is not killed after round 4.
                    (round == 4 ? killed.embedded() : killed).start();
                } else if (!archiver.isAlive()) {
                    archiver = archive.start(
                            cluster.endpoints(), ARCHIVER, "--base-interval=" + (round == 2 ? "5s" : "1h"));
                }
            }
            revision = client.put("/mark", "").join().getHeader().getRevision();
            save(client.forEndpoint(reader(cluster)));
            archive.awaitHash(archiver, revision);
            assertOthersDoNotRead(cluster, client);
        } finally {
            archiver.close();
        }
    }

    private static Server makeFirstLeader(Cluster cluster, Client client) {
        Server first = cluster.member(0);
        Await.until("the first member to lead", () -> {
            StatusResponse status = maintenance(client, first).status(StatusRequest.getDefaultInstance());
            long id = status.getHeader().getMemberId();
            if (status.getLeader() == id) {
                return true;
            }
            for (Server member : cluster.members()) {
                MaintenanceGrpc.MaintenanceBlockingStub other = maintenance(client, member);
                if (other.status(StatusRequest.getDefaultInstance()).getHeader().getMemberId() == status.getLeader()) {
                    other.moveLeader(
                            MoveLeaderRequest.newBuilder().setTargetID(id).build());
                }
            }
            return false;
        });
        return first;
    }

    private static MaintenanceGrpc.MaintenanceBlockingStub maintenance(Client client, Server member) {
        return MaintenanceGrpc.newBlockingStub(
                client.forEndpoint(member.endpoint()).channel());
    }

    private static String reader(Cluster cluster) {
        return cluster.members().stream()
                .filter(Server::isAlive)
                .findFirst()
                .orElseThrow()
                .endpoint();
    }

    /** A random number of requests, and then more until one makes a revision, whatever its kind. Saves that one, and returns it. */
    private long writeAndSave(RandomWrites writes, Client client, String reader, Random random, long compactable)
            throws IOException {
        Client member = client.forEndpoint(reader);
        writes.run(20 + random.nextInt(60), compactable);
        for (long before = revision(member); revision(member) == before; ) {
            writes.run(1, compactable);
        }
        return save(member);
    }

    private static long revision(Client member) {
        RangeRequest read = RangeRequest.newBuilder().setKey(Keys.of("/mark")).build();
        return Await.answer(
                        "a read", () -> KVGrpc.newBlockingStub(member.channel()).range(read))
                .getHeader()
                .getRevision();
    }

    /** Saves the cluster's snapshot, and returns its revision. */
    private long save(Client member) throws IOException {
        long revision = revision(member);
        Path file = directory.resolve(revision + ".db");
        Iterator<SnapshotResponse> pieces =
                MaintenanceGrpc.newBlockingStub(member.channel()).snapshot(SnapshotRequest.getDefaultInstance());
        try (OutputStream out = Files.newOutputStream(file)) {
            while (pieces.hasNext()) {
                pieces.next().getBlob().writeTo(out);
            }
        }
        live.put(revision, file);
        return revision;
    }

    private static void addArchiversUser(Client client) {
        String role = "quoin-archiver";
        Permission.Builder all = Permission.newBuilder().setKey(Keys.of("\0")).setRangeEnd(Keys.of("\0"));
        AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(client.channel());
        auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(role).build());
        auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                .setName(role)
                .setPerm(all)
                .build());
        auth.userAdd(AuthUserAddRequest.newBuilder()
                .setName("archiver")
                .setPassword(RandomWrites.PASSWORD)
                .build());
        auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser("archiver")
                .setRole(role)
                .build());
    }

    private static void assertOthersDoNotRead(Cluster cluster, Client root) {
        root.call(
                        AuthGrpc.getUserAddMethod(),
                        AuthUserAddRequest.newBuilder()
                                .setName("app")
                                .setPassword("app")
                                .build())
                .join();
        try (Client user = Client.builder()
                        .endpoints(cluster.member(0).endpoint())
                        .credentials("app", "app")
                        .build();
                Client anonymous =
                        Client.builder().endpoints(cluster.member(0).endpoint()).build()) {
            assertThatThrownBy(() -> user.call(ArchiveGrpc.getReadLogMethod(), ReadLogRequest.getDefaultInstance())
                            .join())
                    .hasMessageContaining("permission denied");
            assertThatThrownBy(() -> anonymous
                            .call(ArchiveGrpc.getReadLogMethod(), ReadLogRequest.getDefaultInstance())
                            .join())
                    .hasMessageContaining("user name is empty");
        }
    }

    private void assertEtcdRestores(Path export) throws IOException {
        try (Server etcd = Server.of(Server.Kind.ETCD, directory.resolve("restored"))) {
            Etcdctl.print(
                    "snapshot",
                    "restore",
                    export.toString(),
                    "--data-dir=" + etcd.data(),
                    "--name=" + etcd.name(),
                    "--initial-cluster=" + etcd.name() + "=" + etcd.peerUrl(),
                    "--initial-advertise-peer-urls=" + etcd.peerUrl());
            etcd.start();
            assertThat(etcd.print(ROOT, "get", "/mark", "-w", "json"))
                    .contains("\"mod_revision\":" + live.lastKey() + ",");
            assertThat(etcd.etcdctl("get", "/mark").text()).contains("user name is empty");
        }
    }
}
