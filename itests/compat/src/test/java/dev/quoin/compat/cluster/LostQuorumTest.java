package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import io.grpc.StatusRuntimeException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** What the last member of three says, that it serves again with the others, and that it can be made a cluster of its own. */
class LostQuorumTest {

    private static final ByteString KEY = ByteString.copyFromUtf8("key");
    private static final double NANOS_PER_SECOND = 1e9;

    private static final Map<String, Consumer<Client>> CALLS = Map.of(
            "put",
                    client -> client.keyValues()
                            .put(PutRequest.newBuilder().setKey(KEY).build()),
            "linearizable range", client -> client.keyValues().range(range().build()),
            "serializable range",
                    client -> client.keyValues()
                            .range(range().setSerializable(true).build()),
            "delete",
                    client -> client.keyValues()
                            .deleteRange(
                                    DeleteRangeRequest.newBuilder().setKey(KEY).build()),
            "compact",
                    client -> client.keyValues()
                            .compact(CompactionRequest.newBuilder()
                                    .setRevision(1)
                                    .build()),
            "grant",
                    client -> client.leases()
                            .leaseGrant(
                                    LeaseGrantRequest.newBuilder().setTTL(100).build()));

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void theLastOfThreeMembersServesOnlyOldReadsUntilItIsForced() throws Exception {
        List<Kind> kinds = List.of(Kind.QUOIN, Kind.QUOIN, Kind.QUOIN);
        try (Cluster cluster = Cluster.of(directory, kinds, Server::embedded).start()) {
            Server last = cluster.member(0);
            last.print("put", "key", "value");
            cluster.member(1).stop();
            cluster.member(2).stop();
            Await.until("no leader", () -> leader(last) == 0);
            assertThat(last.tryPrint("--command-timeout=1s", "put", "key", "refused"))
                    .contains("deadline exceeded");
            assertThat(last.print("get", "key", "--consistency=s")).isEqualTo("key\nvalue\n");

            last.stop();
            cluster.awaitServing(last.launch("--force-new-cluster"));
            assertThat(last.print("member", "list")).hasLineCount(1);
            assertThat(last.print("get", "key")).isEqualTo("key\nvalue\n");
            assertThat(last.print("put", "key", "alone")).isEqualTo("OK\n");
            assertThat(last.tryPrint("get", "key", "--rev=1000")).contains("compacted");
        }
    }

    @Test
    @Tag("long")
    void refusesInEtcdsWordsHealsAndGoesOnAloneWhenItIsForced() throws Exception {
        Map<Kind, Map<String, String>> outputs = new EnumMap<>(Kind.class);
        for (Kind kind : Kind.values()) {
            outputs.put(kind, life(kind));
        }
        assertThat(outputs.get(Kind.ETCD))
                .containsEntry("linearizable range", "UNAVAILABLE etcdserver: request timed out")
                .containsEntry("serializable range", "answered");
        assertThat(outputs.get(Kind.QUOIN)).isEqualTo(outputs.get(Kind.ETCD));
    }

    private Map<String, String> life(Kind kind) throws Exception {
        Path here = Files.createTempDirectory(directory, kind.toString());
        try (Cluster cluster = Cluster.start(here, List.of(kind, Kind.ETCD, Kind.ETCD))) {
            Server last = cluster.members().get(0);
            cluster.commands().print(last.endpoint(), "put", "key", "value");
            cluster.awaitRevision(cluster.revision());
            for (Server other : cluster.members().subList(1, 3)) {
                other.kill();
            }
            Await.until("no leader", () -> leader(last) == 0);
            Map<String, String> answers = answers(last);

            for (Server other : cluster.members().subList(1, 3)) {
                other.launch();
            }
            cluster.awaitServing();
            cluster.commands().print(last.endpoint(), "put", "key", "healed");
            // A forced etcd keeps only what the log says is committed, which the entries after it say.
            for (int i = 0; i < 3; i++) {
                cluster.commands().print(last.endpoint(), "put", "later", "value");
            }
            assertThat(cluster.hash()).isNotEmpty();

            for (Server member : cluster.members()) {
                member.kill();
            }
            last.launch("--force-new-cluster");
            cluster.awaitServing(last);
            assertThat(cluster.commands().print(last.endpoint(), "member", "list"))
                    .hasLineCount(1)
                    .contains(last.peerUrl());
            assertThat(cluster.commands().print(last.endpoint(), "get", "key")).isEqualTo("key\nhealed\n");
            cluster.commands().print(last.endpoint(), "put", "key", "alone");
            return answers;
        }
    }

    /** Most take seconds, so they are waited for together; how many is the machine's affair too, and only shown. */
    private static Map<String, String> answers(Server asked) throws InterruptedException, ExecutionException {
        ExecutorService callers = Executors.newFixedThreadPool(CALLS.size());
        try (Client client = new Client(asked.clientPort())) {
            Map<String, Future<String>> coming = new TreeMap<>();
            Map<String, String> seconds = new ConcurrentSkipListMap<>();
            CALLS.forEach((name, call) -> coming.put(name, callers.submit(() -> {
                long begun = System.nanoTime();
                String answer = answer(client, call);
                seconds.put(name, String.format(Locale.ROOT, "%.1f", (System.nanoTime() - begun) / NANOS_PER_SECOND));
                return answer;
            })));
            Map<String, String> answers = new TreeMap<>();
            for (Map.Entry<String, Future<String>> answer : coming.entrySet()) {
                answers.put(answer.getKey(), answer.getValue().get());
            }
            System.out.println(asked.kind() + " without a quorum, seconds until the answer: " + seconds);
            return answers;
        } finally {
            callers.shutdownNow();
        }
    }

    private static String answer(Client client, Consumer<Client> call) {
        try {
            call.accept(client);
            return "answered";
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode() + " " + e.getStatus().getDescription();
        }
    }

    private static RangeRequest.Builder range() {
        return RangeRequest.newBuilder().setKey(KEY);
    }

    private static long leader(Server member) {
        try (Client client = new Client(member.clientPort())) {
            return client.maintenance()
                    .status(StatusRequest.getDefaultInstance())
                    .getLeader();
        }
    }
}
