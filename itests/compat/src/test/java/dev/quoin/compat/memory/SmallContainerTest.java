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
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members in real memory cgroups of the smallest sizes, under the largest writes. It needs root. */
@Tag("long")
class SmallContainerTest {
    private static final long CONTAINER_BYTES = 256 << 20;
    private static final List<String> ENGINES = List.of("xodus", "mvstore", "rocksdb");
    private static final int WRITERS_MAX = 150;
    private static final long SLOW_BITS_PER_SECOND = 20_000 * 8;
    private static final Duration SLOW_TIME = Duration.ofMinutes(5);

    /** More than the whole heap of a member in the container. */
    private static final int TAIL_WRITES = 50;

    @TempDir
    Path directory;

    private final List<MemoryCgroup> groups = new ArrayList<>();

    @AfterEach
    void removeGroups() throws IOException {
        for (MemoryCgroup group : groups) {
            group.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"xodus", "mvstore", "rocksdb"})
    void aMemberServesOneTo150WritersAndStartsAgain(String engine) throws Exception {
        try (Server member = Server.of(Kind.QUOIN, directory.resolve("data"))) {
            confine(member, engine).start();
            List<Server> members = List.of(member);
            for (int writers : List.of(1, 4, WRITERS_MAX)) {
                try (LargestWrites writes = new LargestWrites(members, writers)) {
                    awaitWrites(members, writes, writers == WRITERS_MAX ? 40 : 15);
                    assertThat(writes.failures())
                            .isSubsetOf(
                                    writers == 1
                                            ? List.of()
                                            : List.of(Status.Code.RESOURCE_EXHAUSTED, Status.Code.DEADLINE_EXCEEDED));
                }
                // The engine cleans its files beside the next writers.
                compact(member);
            }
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
        try (Cluster cluster = Cluster.linked(directory, Collections.nCopies(3, Kind.QUOIN), member -> {})) {
            List<Server> members = cluster.members();
            for (int i = 0; i < members.size(); i++) {
                confine(members.get(i), ENGINES.get(i));
            }
            cluster.start();
            slowDown(cluster);
            for (int writers : List.of(1, 8, WRITERS_MAX)) {
                try (LargestWrites writes =
                        new LargestWrites(writers == 1 ? List.of(cluster.leader()) : members, writers)) {
                    assertAliveFor(members, SLOW_TIME.dividedBy(3));
                    assertThat(writes.failures()).isNotEmpty();
                }
            }
            restartWithFastLinks(cluster);
            try (LargestWrites writes = new LargestWrites(members, WRITERS_MAX)) {
                awaitWrites(members, writes, 15);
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
                member.launch("--heartbeat-interval=1000", "--election-timeout=10000");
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

    /** The queues of a larger member are larger too, and must give way to its keys. */
    @Test
    void largerMembersThatAreFullOfKeysOutliveSlowLinksAndTheLargestWrites() throws Exception {
        try (Cluster cluster = Cluster.linked(directory, Collections.nCopies(3, Kind.QUOIN), member -> {})) {
            List<Server> members = cluster.members();
            for (int i = 0; i < members.size(); i++) {
                confine(members.get(i), ENGINES.get(i), 2 * CONTAINER_BYTES);
            }
            cluster.start();
            fillWithKeys(cluster.leader());
            slowDown(cluster);
            try (LargestWrites writes = new LargestWrites(members, WRITERS_MAX)) {
                assertAliveFor(members, Duration.ofMinutes(1));
                assertThat(writes.failures()).isNotEmpty();
            }
            restartWithFastLinks(cluster);
            try (LargestWrites writes = new LargestWrites(members, WRITERS_MAX)) {
                Await.until(
                        "puts and transactions",
                        () -> writes.haveWritten(40) || !members.stream().allMatch(Server::isAlive));
                assertAlive(members);
            }
            cluster.awaitServing();
        }
    }

    private static void fillWithKeys(Server member) throws IOException {
        double target = 0.96 * metric(member, "quoin_key_index_limit_bytes");
        try (Client client = new Client(member)) {
            for (int batch = 0; metric(member, "quoin_key_index_bytes") < target; batch++) {
                TxnRequest.Builder puts = TxnRequest.newBuilder();
                for (int i = 0; i < 128; i++) {
                    String key = batch + "/" + i + "/" + "k".repeat(1_000);
                    puts.addSuccessBuilder().getRequestPutBuilder().setKey(ByteString.copyFromUtf8(key));
                }
                var unused = client.keyValues().txn(puts.build());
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

    private static void assertAliveFor(List<Server> members, Duration time) throws IOException {
        long end = System.nanoTime() + time.toNanos();
        while (System.nanoTime() - end < 0) {
            assertAlive(members);
            Await.millis(1_000);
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

    private static void awaitWrites(List<Server> members, LargestWrites writes, int count) throws IOException {
        Await.until(
                count + " puts and transactions",
                () -> writes.haveWritten(count) || !members.stream().allMatch(Server::isAlive));
        assertAlive(members);
        for (Server member : members) {
            assertThat(metric(member, "quoin_memory_budget_bytes"))
                    .as("sized for the container")
                    .isEqualTo(11 << 20);
        }
    }

    private static void assertAlive(List<Server> members) {
        for (Server member : members) {
            assertThat(member.isAlive()).as(member::tail).isTrue();
        }
    }

    private static void compact(Server member) {
        try (Client client = new Client(member)) {
            CompactionRequest request = CompactionRequest.newBuilder()
                    .setRevision(client.revision())
                    .build();
            var unused = client.keyValues().compact(request);
        }
    }

    private static double walBytes(Server member) throws IOException {
        return metric(member, "etcd_disk_wal_write_bytes_total");
    }

    private static double metric(Server member, String name) throws IOException {
        String line = Http.get(member.endpoint() + "/metrics")
                .lines()
                .filter(each -> each.startsWith(name + " "))
                .findFirst()
                .orElseThrow();
        return Double.parseDouble(line.substring(name.length() + 1));
    }
}
