package dev.quoin.compat.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A first start that is refused leaves the directory as it was, however late the refusal comes. */
class RefusedStartTest {
    private static final String BAD_TOKENS = "--auth-token=jwt,sign-method=RS256,priv-key=/no/such/key";

    @TempDir
    private Path directory;

    @Test
    void etcdRunsOnAfterRefusedTakeovers() throws IOException {
        try (Server server = Server.of(Kind.ETCD, directory.resolve("m"))
                .flags("--snapshot-count=3")
                .start()) {
            for (int i = 0; i < 6; i++) {
                assertThat(server.etcdctl("put", "pear", "green" + i).status()).isZero();
            }
            server.stop();
            List<Path> files = files(server);
            Path database = server.data().resolve("member/snap/db");
            byte[] bytes = Files.readAllBytes(database);

            server.as(Kind.QUOIN).embedded();
            refused(server, "invalid downgrade", "--compatibility-level=3.3");
            assertThat(files(server)).isEqualTo(files);
            refused(server, "cannot read priv-key", BAD_TOKENS);
            assertThat(files(server)).isEqualTo(files);
            refused(server, "cannot read priv-key", BAD_TOKENS, "--force-new-cluster");
            assertThat(files(server)).isEqualTo(files);
            try (ServerSocket taken = new ServerSocket(server.clientPort(), 1, InetAddress.getLoopbackAddress())) {
                refused(server, ":" + taken.getLocalPort());
            }
            assertThat(files(server)).isEqualTo(files);
            assertThat(database).hasBinaryContent(bytes);

            server.as(Kind.ETCD).start();
            assertThat(server.etcdctl("get", "pear").text()).contains("green5");
        }
    }

    @Test
    void aRefusedBootstrapDoesNotBindTheDirectoryToItsSettings() throws IOException {
        try (Server server = Server.of(Kind.QUOIN, directory.resolve("m")).embedded()) {
            refused(server, "cannot read priv-key", BAD_TOKENS);
            assertThat(server.data().resolve("member")).doesNotExist();

            server.flags("--initial-cluster-token=another").start();
            assertThat(server.etcdctl("put", "pear", "green").status()).isZero();
        }
    }

    private static void refused(Server server, String reason, String... flags) throws IOException {
        assertThat(server.launch(flags).awaitExit()).isNotZero();
        assertThat(server.log()).contains(reason);
    }

    /** The WAL's next segment has no content yet. */
    private static List<Path> files(Server server) throws IOException {
        try (Stream<Path> all = Files.walk(server.data().resolve("member"))) {
            return all.filter(file -> !file.toString().endsWith(".tmp"))
                    .sorted()
                    .toList();
        }
    }
}
