package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.LastRelease;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Shell;
import io.grpc.Status;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The example bundles of the last release run as that release built them, in the distribution and in Karaf. */
@Tag("felix")
final class ReleasedBundlesTest {
    private static final String ROOT = "--user=root:secret";

    /** The wrapper of the WAL comes first, because the member restarts for it. */
    private static final List<String> BUNDLES =
            List.of("slowwal", "starts", "lmdb", "greeter", "jsonfilter", "apikeys", "redis", "leader-election");

    private final int redisPort = Ports.free();

    private interface Container {
        /** Runs commands of {@code bin/quoin}, which are separated by semicolons. */
        void run(String commands) throws Exception;
    }

    @Test
    void inTheDistribution(@TempDir Path directory) throws Exception {
        Path etc = Files.createDirectory(directory.resolve("etc"));
        Files.writeString(etc.resolve("com.example.redis.cfg"), "port = " + redisPort + "\n");
        try (Server member = Server.of(Server.Kind.QUOIN, directory.resolve("data"))
                .command(List.of(
                        "env",
                        "-C",
                        directory.toString(),
                        Distribution.program("etcd").toString()))
                .variable("QUOIN_CONFIG_DIR", etc.toString())
                .flags("--bcrypt-cost=4")
                .startReady()) {
            tryAll(directory, "data", member.clientPort(), commands -> {
                for (String command : commands.split("; ", -1)) {
                    member.quoin(command.split(" ", -1));
                }
            });
            assertThat(member.log()).contains("the slowest write of the WAL so far");
        }
    }

    @Test
    @Tag("long")
    void inKaraf(@TempDir Path directory) throws Exception {
        int port = Ports.free();
        KarafContainer first = KarafContainer.unpacked(directory);
        try (first) {
            first.configure(
                    MemberSettings.ENDPOINT,
                    Map.of(
                            "listen-client-urls",
                            "http://127.0.0.1:" + port,
                            "listen-peer-urls",
                            "http://127.0.0.1:" + Ports.free()));
            first.write("com.example.redis", Map.of("port", Integer.toString(redisPort)));
            first.deploy(Path.of(System.getProperty("quoin.kar")));
            tryAll(
                    directory,
                    "quoin-data",
                    port,
                    commands -> first.shell(commands.replace("bundle install ", "bundle:install -s file:")
                            .replace("bundle uninstall", "bundle:uninstall")
                            .replace("backend switch", "quoin:backend switch")));
            first.shell("bundle:install -s " + jar("jsonfilter").toUri() + "; feature:install quoin-singleton");
        }
        try (KarafContainer restarted = first.startedAgain();
                Client client = new Client(port)) {
            client.putWhenServed("/config/app", "{}");
            assertThat(client.tryPut("/config/app", "a = b").getDescription())
                    .as(restarted.log())
                    .contains("must be JSON");
        }
    }

    private void tryAll(Path home, String data, int port, Container container) throws Exception {
        String hash = HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest("the-api-key".getBytes(StandardCharsets.UTF_8)));
        Files.writeString(Files.createDirectory(home.resolve("api-keys")).resolve(hash), "robot");
        try (Client client = new Client(port)) {
            client.putWhenServed("key", "v");
            Shell shell = new Shell(home.resolve("shell"));
            String etcdctl = "export ETCDCTL_ENDPOINTS=127.0.0.1:" + port + "\n";
            shell.run(etcdctl + """
                    etcdctl user add root:secret; etcdctl user add robot --no-password; etcdctl role add robot
                    etcdctl role grant-permission robot read key; etcdctl user grant-role robot robot""");
            for (String name : BUNDLES) {
                container.run("bundle install " + jar(name));
            }
            container.run("backend switch lmdb");
            assertThat(home.resolve(data).resolve("member/snap/backend/active"))
                    .content()
                    .contains("lmdb");
            check(client, shell, port);
            assertThat(shell.run(etcdctl
                            + "etcdctl auth enable; etcdctl --user robot:the-api-key get key; etcdctl auth disable "
                            + ROOT))
                    .contains("key\nv\n");
            container.run("backend switch xodus");
            for (String name : BUNDLES) {
                container.run("bundle uninstall " + symbolicName(name));
            }
            client.putWhenServed("/config/app", "a = b");
            Await.until(
                    "the end of the election",
                    () -> client.range("example/leader").isEmpty());
        }
    }

    private static Path jar(String name) throws IOException {
        return Trees.find(LastRelease.home().resolve("example-bundles"), name + "-[\\d.]+\\.jar")
                .get(0);
    }

    private static String symbolicName(String name) throws IOException {
        try (JarFile jar = new JarFile(jar(name).toFile())) {
            return jar.getManifest()
                    .getMainAttributes()
                    .getValue("Bundle-SymbolicName")
                    .replaceFirst(";.*", "");
        }
    }

    private void check(Client client, Shell shell, int port) throws Exception {
        String url = "http://127.0.0.1:" + port;
        assertThat(Http.get(url + "/greeting?name=World")).contains("Hello, World!");
        assertThat(shell.run(
                        "printf '\\000\\000\\000\\000\\005World' | curl -s --http2-prior-knowledge --data-binary @- -H 'content-type: application/grpc' -H 'te: trailers' "
                                + url + "/com.example.Greeter/Greet"))
                .contains("Hello, World!");
        Await.until("the election", () -> !client.range("example/leader").isEmpty());
        Await.until("the marker", () -> client.range("started").containsValue("yes"));
        client.put("/config/app", "{}");
        assertThat(client.tryPut("/config/app", "a = b").getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        try (Socket redis = new Socket(InetAddress.getLoopbackAddress(), redisPort)) {
            redis.setSoTimeout((int) Await.LIMIT.toMillis());
            redis.getOutputStream().write("*2\r\n$3\r\nGET\r\n$3\r\nkey\r\n".getBytes(StandardCharsets.UTF_8));
            assertThat(redis.getInputStream().readNBytes(7)).asString().isEqualTo("$1\r\nv\r\n");
        }
    }
}
