package dev.quoin.compat.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.MemoryCgroup;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members in real memory cgroups of the smallest sizes, under the largest writes. It needs root. */
@Tag("long")
class SmallContainerTest {
    private static final long CONTAINER_BYTES = 256 << 20;
    private static final List<String> ENGINES = List.of("xodus", "mvstore", "rocksdb");
    private static final int WRITERS_MAX = 150;
    private static final long SLOW_BITS_PER_SECOND = 20_000 * 8;

    /** Members that share their processors with 150 writers would otherwise spend their time on elections. */
    private static final String PATIENT = "--election-timeout=3000";

    /** More than the whole heap of a member in the container. */
    private static final int TAIL_WRITES = 50;

    @TempDir
    Path directory;

    private final List<MemoryCgroup> groups = new ArrayList<>();

    @BeforeAll
    static void requireCgroups() {
        try {
            MemoryCgroup.of(CONTAINER_BYTES).close();
        } catch (IOException e) {
            Assumptions.abort("this user cannot make a memory cgroup: " + e);
        }
    }

    @AfterEach
    void removeGroups() throws IOException {
        for (MemoryCgroup group : groups) {
            group.close();
        }
    }

    @Test
    void aMemberServesOneTo150WritersAndStartsAgain() throws Exception {
        try (Server member = Server.of(Kind.QUOIN, directory.resolve("data"))) {
            confine(member, "xodus").start();
            List<Server> members = List.of(member);
            for (int writers : List.of(1, WRITERS_MAX)) {
                try (LargestWrites writes = new LargestWrites(members, writers)) {
                    awaitWrites(members, writes, writers == WRITERS_MAX ? 25 : 5);
                    assertThat(writes.failures())
                            .isSubsetOf(
                                    writers == 1
                                            ? List.of()
                                            : List.of(Status.Code.RESOURCE_EXHAUSTED, Status.Code.DEADLINE_EXCEEDED));
                }
                // The engine cleans its files beside the next writers.
                compact(member);
            }
            assertSizedForTheContainer(member);
            member.kill();
            member.start();
            Cluster.put(member, "after", "the restart");
            String firstWritersKey = "{\"key\": \"cHV0LzA=\"}";
            assertThat(Http.send("POST", member.endpoint() + "/v3/kv/range", firstWritersKey)
                            .body()
                            .length())
                    .as("the largest value as JSON")
                    .isGreaterThan(2_000_000);
        }
    }

    /** Each member has another engine. */
    @Test
    void aClusterOutlivesSlowLinksAndARestartAndServesWhenTheyAreFastAgain() throws Exception {
        try (Cluster cluster =
                Cluster.linked(directory, Collections.nCopies(3, Kind.QUOIN), member -> member.flags(PATIENT))) {
            List<Server> members = cluster.members();
            for (int i = 0; i < members.size(); i++) {
                confine(members.get(i), ENGINES.get(i));
            }
            cluster.start();
            slowDown(cluster);
            // The first fill the leader's log, and the others the queues of all members.
            failToWrite(members, new LargestWrites(List.of(cluster.leader()), 8));
            failToWrite(members, new LargestWrites(members, WRITERS_MAX));
            restartWithFastLinks(cluster);
            for (int writers : List.of(members.size(), WRITERS_MAX)) {
                try (LargestWrites writes = new LargestWrites(members, writers)) {
                    awaitWrites(members, writes, 8);
                }
                // The engines clean their files beside the next writers.
                compact(members.getFirst());
            }
            for (Server member : members) {
                assertSizedForTheContainer(member);
            }
            cluster.awaitServing();
        }
    }

    /** Release 1.5.0 left such logs. Here a large heap does, and the follower must take the whole log before any of it commits. */
    @Test
    void membersStartWithMoreUncommittedEntriesThanTheirHeapsHoldAndCommitThem() throws Exception {
        try (Cluster cluster = Cluster.linked(
                directory,
                Collections.nCopies(2, Kind.QUOIN),
                member -> member.variables(Map.of("QUOIN_HEAP", "2g", "QUOIN_DIRECT", "1g")))) {
            List<Server> members = cluster.members();
            for (Server member : members) {
                member.launch("--heartbeat-interval=1000", "--election-timeout=15000");
            }
            cluster.awaitServing();
            Server leader = cluster.leader();
            slowDown(cluster);
            try (LargestWrites writes = new LargestWrites(List.of(leader), TAIL_WRITES + 10)) {
                Await.until("a long log", () -> walBytes(leader) > (TAIL_WRITES + 1L) * (3 << 19));
                members.forEach(Server::kill);
                assertThat(writes.haveWritten(1)).isFalse();
            }
            cluster.links().heal();
            for (Server member : members) {
                confine(member, "xodus").variable("QUOIN_DIRECT", "").launch();
            }
            cluster.awaitServing();
            assertThat(cluster.revision()).isGreaterThan(TAIL_WRITES);
            Cluster.put(leader, "after", "the restart");
            cluster.awaitRevision(cluster.revision());
            assertThat(cluster.hash()).isNotEmpty();
        }
    }

    /** The queues of a larger member are larger too, and must give way to its keys. A snapshot of many v2 keys takes long. */
    @Test
    void largerMembersThatAreFullOfKeysOutliveSlowLinksAndTheLargestWrites() throws Exception {
        try (Cluster cluster = Cluster.linked(
                directory, Collections.nCopies(3, Kind.QUOIN), member -> member.flags(PATIENT, "--enable-v2"))) {
            List<Server> members = cluster.members();
            for (int i = 0; i < members.size(); i++) {
                confine(members.get(i), ENGINES.get(i), 2 * CONTAINER_BYTES);
            }
            cluster.start();
            for (int i = 0; i < 90; i++) {
                changeV2(
                        cluster.leader(),
                        "PUT",
                        "large/" + i + "?noValueOnSuccess=true",
                        "value=" + "x".repeat(500_000));
            }
            writeThroughAll(members);
            changeV2(cluster.leader(), "DELETE", "large?recursive=true", "");
            fillWithKeys(cluster.leader());
            slowDown(cluster);
            failToWrite(members, new LargestWrites(members, WRITERS_MAX));
            restartWithFastLinks(cluster);
            writeThroughAll(members);
            cluster.awaitServing();
        }
    }

    private static void writeThroughAll(List<Server> members) {
        try (LargestWrites writes = new LargestWrites(members, WRITERS_MAX)) {
            awaitWrites(members, writes, 15);
        }
    }

    /** Repeats the request after an election. A deletion that has taken effect then finds nothing. */
    private static void changeV2(Server member, String method, String key, String body) {
        member.await(method + " " + key, () -> {
            int status = Http.send(method, member.endpoint() + "/v2/keys/" + key, body)
                    .statusCode();
            return status / 100 == 2 || (status == 404 && method.equals("DELETE"));
        });
    }

    private static void fillWithKeys(Server member) throws IOException {
        double target = 0.96 * Metrics.of(member, "quoin_key_index_limit_bytes");
        try (Client client = new Client(member)) {
            for (int batch = 0; Metrics.of(member, "quoin_key_index_bytes") < target; batch++) {
                TxnRequest.Builder puts = TxnRequest.newBuilder();
                for (int i = 0; i < 128; i++) {
                    String key = batch + "/" + i + "/" + "k".repeat(1_000);
                    puts.addSuccessBuilder().getRequestPutBuilder().setKey(ByteString.copyFromUtf8(key));
                }
                Await.answer("a transaction", () -> client.keyValues().txn(puts.build()));
            }
        }
    }

    private static void restartWithFastLinks(Cluster cluster) throws IOException {
        List<Server> members = cluster.members();
        members.forEach(Server::kill);
        for (Server member : members) {
            member.launch();
        }
        members.forEach(member -> member.awaitAnswer("/version", "etcdserver"));
        cluster.links().heal();
        cluster.awaitServing();
    }

    /** Lets the writers fail twice, so that their second calls meet what the first have left in the members. */
    private static void failToWrite(List<Server> members, LargestWrites writes) {
        try (writes) {
            Await.until(
                    "failed writes",
                    () -> writes.haveFailed(2) || !members.stream().allMatch(Server::isAlive));
            assertAlive(members);
        }
    }

    private Server confine(Server member, String engine) throws IOException {
        return confine(member, engine, CONTAINER_BYTES);
    }

    private Server confine(Server member, String engine, long bytes) throws IOException {
        if (engine.equals("rocksdb")) {
            Path bundles = Files.createDirectories(member.data().resolve("quoin.bundles"));
            Files.copy(Path.of(System.getProperty("quoin.rocksdb")), bundles.resolve("backend.rocksdb.jar"));
        }
        MemoryCgroup group = MemoryCgroup.of(bytes);
        groups.add(group);
        return group.confine(member).flags("--storage-backend=" + engine);
    }

    private static void slowDown(Cluster cluster) {
        List<Server> members = cluster.members();
        for (int i = 0; i < members.size(); i++) {
            for (Server other : members.subList(0, i)) {
                cluster.links().bandwidth(members.get(i).name(), other.name(), SLOW_BITS_PER_SECOND);
            }
        }
    }

    private static void awaitWrites(List<Server> members, LargestWrites writes, int count) {
        Await.until(
                count + " puts and transactions",
                () -> writes.haveWritten(count) || !members.stream().allMatch(Server::isAlive));
        assertAlive(members);
    }

    private static void assertSizedForTheContainer(Server member) throws IOException {
        assertThat(Metrics.of(member, "quoin_memory_budget_bytes")).isEqualTo(11 << 20);
    }

    private static void assertAlive(List<Server> members) {
        for (Server member : members) {
            assertThat(member.isAlive()).as(member::tail).isTrue();
        }
    }

    private static void compact(Server member) {
        try (Client client = new Client(member)) {
            // The put makes a revision that no earlier attempt has compacted.
            Await.answer("a compaction", () -> {
                client.put("compaction", "");
                return client.keyValues()
                        .compact(CompactionRequest.newBuilder()
                                .setRevision(client.revision())
                                .build());
            });
        }
    }

    private static double walBytes(Server member) throws IOException {
        return Metrics.of(member, "etcd_disk_wal_write_bytes_total");
    }
}
