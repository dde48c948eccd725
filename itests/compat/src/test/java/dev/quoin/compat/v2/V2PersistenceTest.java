package dev.quoin.compat.v2;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Etcdutl;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One data directory through a take-over, a backend switch, a crash and a write-back. */
class V2PersistenceTest {

    private static final String[] OPTIONS = {"--enable-v2", "--snapshot-count=10"};
    private static final String ROOT = "root:pw";

    private String tree = "";
    private long firstIndex;

    @Test
    void keepsKeysUsersAndHistory(@TempDir Path directory) throws Exception {
        Path data = directory.resolve("data");
        try (Server etcd = Server.start(Kind.ETCD, data, OPTIONS)) {
            V2Client client = V2Client.of(etcd);
            firstIndex =
                    client.ok("PUT", "/v2/keys/first", "value=%3C%C3%A4%3E").index();
            client.ok("PUT", "/v2/auth/users/root", "{\"user\":\"root\",\"password\":\"pw\"}");
            client.ok("PUT", "/v2/auth/roles/guest", "{\"role\":\"guest\"}");
            client.ok("PUT", "/v2/auth/enable", "");
            write(client, "etcd", 3);
            etcd.stop();
        }
        try (Server quoin = Server.start(Kind.QUOIN, data, OPTIONS)) {
            V2Client client = verify(quoin);
            write(client, "taken-over", 15);
            quoin.quoin("backend", "switch", "mvstore");
            verify(quoin);
            write(client, "switched", 15);
            quoin.kill();
        }
        refusesToDropTheData(data);
        try (Server quoin = Server.startEmbedded(Kind.QUOIN, data, OPTIONS)) {
            write(verify(quoin), "restarted", 3);
            quoin.stop();
        }
        assertThat(Etcdutl.writeBack(data, "3.4").status()).isZero();
        try (Server etcd = Server.start(Kind.ETCD, data, OPTIONS)) {
            verify(etcd);
        }
    }

    private static void refusesToDropTheData(Path data) throws Exception {
        try (Server quoin = Server.of(Kind.QUOIN, data)
                .embedded()
                .launch("--compatibility-level=3.5", "--v2-deprecation=write-only")) {
            assertThat(quoin.process().waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(quoin.process().exitValue()).isNotZero();
            assertThat(quoin.log()).contains("detected disallowed custom content in v2store");
        }
    }

    private void write(V2Client client, String directory, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            client.as(ROOT).ok("POST", "/v2/keys/" + directory, "value=" + i + (i % 2 == 0 ? "&ttl=5000" : ""));
        }
        tree = client.as(ROOT).tree();
    }

    /** Each start publishes the member in the tree, so the tree's own index moves on. */
    private V2Client verify(Server server) throws IOException {
        V2Client client = V2Client.of(server);
        assertThat(client.as(ROOT).tree()).endsWith(tree.substring(tree.indexOf(' ')));
        assertThat(client.send("GET", "/v2/keys/first", "").status()).isEqualTo(401);
        assertThat(client.as(ROOT)
                        .get("/v2/keys/first?wait=true&waitIndex=" + firstIndex)
                        .body())
                .contains("\"value\":\"\\u003cä\\u003e\"");
        return client;
    }
}
