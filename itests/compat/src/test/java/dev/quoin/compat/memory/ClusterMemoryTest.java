package dev.quoin.compat.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.quoin.compat.Server;
import dev.quoin.compat.Server.Kind;
import dev.quoin.env.fixture.Ports;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader also holds what its followers' clients write, and a snapshot of a large state takes long. */
@Tag("long")
class ClusterMemoryTest {
    private static final int MEMBERS = 3;
    private static final int ROUNDS = 12;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<Server> members = new ArrayList<>();

    @AfterEach
    void stop() throws IOException {
        for (Server member : members) {
            member.close();
        }
    }

    @Test
    void largeWritesThroughEveryMemberBesideAStateNearItsLimit(@TempDir Path directory) throws Exception {
        start(directory);
        for (int i = 0; i < 90; i++) {
            assertThat(putV2(members.get(0), "k" + i, "x".repeat(500_000))).isEqualTo(201);
        }
        for (int round = 0; round < ROUNDS; round++) {
            putThroughAll();
            for (Server member : members) {
                assertThat(member.log()).doesNotContain("OutOfMemoryError");
            }
        }
        for (Server member : members) {
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> member.etcdctl("put", "k", "v").text().contains("OK"));
        }
    }

    private void start(Path directory) throws IOException {
        List<String> urls = new ArrayList<>();
        StringJoiner cluster = new StringJoiner(",");
        for (int i = 0; i < MEMBERS; i++) {
            urls.add("http://127.0.0.1:" + Ports.free());
            cluster.add("m" + i + "=" + urls.get(i));
        }
        for (int i = 0; i < MEMBERS; i++) {
            members.add(Server.launch(
                    Kind.QUOIN,
                    directory.resolve("m" + i),
                    MemoryBudgetTest.SIZES,
                    "--enable-v2",
                    "--election-timeout=3000",
                    "--name=m" + i,
                    "--listen-peer-urls=" + urls.get(i),
                    "--initial-advertise-peer-urls=" + urls.get(i),
                    "--initial-cluster=" + cluster));
        }
        for (Server member : members) {
            member.awaitHealthy();
        }
    }

    private void putThroughAll() throws IOException {
        byte[] put = PutRequest.newBuilder()
                .setKey(Connection.bytes("k"))
                .setValue(ByteString.copyFrom(new byte[Door.BIG_BYTES]))
                .build()
                .toByteArray();
        List<Flood> floods = members.stream()
                .map(member -> new Flood(member.clientPort(), Flood.Manner.ORDINARY))
                .toList();
        try {
            for (Flood flood : floods) {
                flood.grpc("etcdserverpb.KV/Put", put, false, 3, 4);
            }
            await().atMost(Duration.ofMinutes(2)).until(() -> floods.stream().allMatch(Flood::answered));
        } finally {
            floods.forEach(Flood::close);
        }
    }

    private int putV2(Server member, String key, String value) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create(member.endpoint() + "/v2/keys/" + key + "?noValueOnSuccess=true"))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .PUT(HttpRequest.BodyPublishers.ofString("value=" + value))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }
}
