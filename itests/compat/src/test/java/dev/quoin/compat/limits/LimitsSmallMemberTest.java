package dev.quoin.compat.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** One member with a small heap and without authentication. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LimitsSmallMemberTest {
    private static final String SETTINGS = "_quoin/filters/limits/";

    private Server server;
    private Client client;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        server = Server.start(Kind.QUOIN, directory.resolve("data"), Map.of("QUOIN_HEAP", "128m"));
        client = new Client(server);
        server.print("role", "add", "quoin-filters");
    }

    @AfterAll
    void stop() {
        client.close();
        server.close();
    }

    @Test
    void theWritesThatWaitForARestartPassTheLimitsToo() throws Exception {
        put("/p/only", "v");
        put(SETTINGS + "prefixes//p/", "{\"keys\":1}");
        server.awaitAnswer("/quoin/limits", "\"keys\":1,\"bytes\":8,\"maxKeys\":1");

        FutureTask<String> restart = new FutureTask<>(() -> server.quoin("bundle", "update", "mvcc"));
        new Thread(restart).start();
        while (!restart.isDone()) {
            assertThatThrownBy(() -> put("/p/more", "v"))
                    .hasMessageFindingMatch("limited to 1 keys|^UNAVAILABLE: etcdserver: server stopped");
        }
        restart.get();

        assertThatThrownBy(() -> put("/p/more", "v")).hasMessageEndingWith("limited to 1 keys");
    }

    @Test
    void largeKeysAndValuesAmongTheLimitsAreIgnoredAndNotKept() throws IOException {
        String large = "x".repeat(1_400_000);
        for (int i = 0; i < 40; i++) {
            put(SETTINGS + "users/large" + i, large);
        }
        put(SETTINGS + "users/" + large, "{\"watchers\":1}");
        put(SETTINGS + "users/zoe", "{\"watchers\":7}");

        server.awaitAnswer("/quoin/limits", "\"users\":[{\"user\":\"zoe\",");
        assertThat(server.log()).contains("users/large39", "longer than 1024 bytes");
        server.print("del", SETTINGS + "users/", "--prefix");
    }

    @Test
    void theCommandTakesEmptyVariablesAsNotSet() throws IOException {
        ProcessBuilder list = new ProcessBuilder(Distribution.program("quoin").toString(), "limit", "list");
        list.environment().putAll(Map.of("ETCDCTL_ENDPOINTS", server.endpoint(), "ETCDCTL_CACERT", ""));

        assertThat(Program.run(list, "").status()).isZero();
    }

    @Test
    void theCommandWarnsThatUsersAreNotLimitedWithoutAuthentication() throws IOException {
        String endpoints = "--endpoints=" + server.endpoint();

        assertThat(server.quoin("limit", "set", "--all-users", "--watchers=1", endpoints))
                .contains("no effect while authentication is disabled");
        server.quoin("limit", "remove", "--all-users", endpoints);
    }

    @Test
    void aMemberWithoutTheAuthBundleNeedsNoRole(@TempDir Path directory) throws IOException {
        try (Server bare = Server.of(Kind.QUOIN, directory.resolve("data"))
                .embedded()
                .variable("QUOIN_FEATURES", "storage-memory,api-v3,limits")
                .start()) {
            assertThat(bare.etcdctl("role", "list").text()).contains("without the auth bundle");

            bare.print("put", "/p/only", "v");
            assertThat(bare.quoin("limit", "set", "--prefix=/p/", "--keys=1", "--endpoints=" + bare.endpoint()))
                    .isEqualTo("OK\n");

            bare.awaitAnswer("/quoin/limits", "\"keys\":1,");
            assertThat(bare.etcdctl("put", "/p/more", "v").text()).contains("limited to 1 keys");
        }
    }

    private void put(String key, String value) {
        client.keyValues()
                .put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFromUtf8(value))
                        .build());
    }
}
