package dev.quoin.compat.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader also holds what its followers' clients write, and a snapshot of a large state takes long. */
@Tag("long")
class ClusterMemoryTest {
    private static final int MEMBERS = 3;
    private static final int ROUNDS = 12;

    private Cluster cluster;
    private List<Server> members;

    @AfterEach
    void stop() {
        cluster.close();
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
        cluster = Cluster.of(
                directory,
                Collections.nCopies(MEMBERS, Kind.QUOIN),
                member -> member.at(Release.INSTALLED)
                        .variables(MemoryBudgetTest.SIZES)
                        .flags("--enable-v2", "--election-timeout=3000"));
        members = cluster.start().members();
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
        return Http.send("PUT", member.endpoint() + "/v2/keys/" + key + "?noValueOnSuccess=true", "value=" + value)
                .statusCode();
    }
}
