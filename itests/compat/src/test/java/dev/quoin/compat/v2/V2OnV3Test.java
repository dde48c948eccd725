package dev.quoin.compat.v2;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code --experimental-enable-v2v3}, beside the real etcd. */
class V2OnV3Test {

    @Test
    void keepsV2KeysInTheV3KeySpaceAsEtcd(@TempDir Path directory) throws IOException {
        try (Pair pair = new Pair(directory, "--enable-v2", "--experimental-enable-v2v3=/v2")) {
            assertThat(pair.differences(Pair.script("v2v3.txt"))).isEmpty();
            String[] all = {"get", "--prefix", "/v2/"};
            assertThat(pair.quoin.server.etcdctl(all).text())
                    .contains("/v2/004/k//1/dir/sub/a\n")
                    .isEqualTo(pair.etcd.server.etcdctl(all).text());

            V2Client quoin = pair.quoin.client;
            deletesOnlyTheNamedDirectory(quoin);
            namesInOrderKeys(quoin);
            resumesAtTheGivenIndexUntilItIsCompacted(pair.quoin);
            quoin.ok("PUT", "/v2/auth/users/root", "{\"user\":\"root\",\"password\":\"pw\"}");
            quoin.ok("PUT", "/v2/auth/enable", "");
            assertThat(quoin.send("GET", "/v2/auth/users", "").status()).isEqualTo(401);
            assertThat(quoin.as("root:pw").get("/v2/auth/users").body()).contains("\"user\":\"root\"");
        }
    }

    private static void deletesOnlyTheNamedDirectory(V2Client quoin) throws IOException {
        quoin.ok("PUT", "/v2/keys/directory/kept", "value=x");
        assertThat(quoin.get("/v2/keys/dir").body()).doesNotContain("kept");
        try (Call inner = quoin.open("/v2/keys/dir/sub/a?wait=true")) {
            quoin.ok("DELETE", "/v2/keys/dir?recursive=true", "");
            assertThat(inner.body()).startsWith("{\"action\":\"delete\",\"node\":{\"key\":\"/dir\",\"dir\":true");
        }
        assertThat(quoin.send("GET", "/v2/keys/dir/sub/a", "").status()).isEqualTo(404);
        assertThat(quoin.get("/v2/keys/directory").body()).contains("kept");
    }

    private static void namesInOrderKeys(V2Client quoin) throws IOException {
        quoin.ok("POST", "/v2/keys/queue", "value=first");
        quoin.ok("POST", "/v2/keys/queue", "value=second");
        assertThat(quoin.get("/v2/keys/queue?sorted=true").body()).containsSubsequence("first", "second");
    }

    private static void resumesAtTheGivenIndexUntilItIsCompacted(Pair.Side quoin) throws IOException {
        long first = quoin.client.ok("PUT", "/v2/keys/k", "value=first").index();
        long second = quoin.client.ok("PUT", "/v2/keys/k", "value=second").index();
        assertThat(quoin.client.get("/v2/keys/k?wait=true&waitIndex=" + second).body())
                .startsWith("{\"action\":\"set\",\"node\":{\"key\":\"/k\",\"value\":\"second\"");
        assertThat(quoin.server.etcdctl("compact", Long.toString(second + 1)).status())
                .isZero();
        assertThat(quoin.client
                        .send("GET", "/v2/keys/k?wait=true&waitIndex=" + first, "")
                        .body())
                .contains("\"errorCode\":401");
    }
}
