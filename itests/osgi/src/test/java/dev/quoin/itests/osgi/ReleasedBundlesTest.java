package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.QuoinRelease;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Shell;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.io.TempDir;

/** The bundles of each release's guide and examples run unchanged, as binaries and recompiled, in the distribution and in Karaf. */
@Tag("felix")
@Tag("long")
final class ReleasedBundlesTest {
    private static final String ROOT = "--user=root:secret";
    private static final List<String> BUNDLES = List.of(
            "own-bundles/starts",
            "own-bundles/journal",
            "own-bundles/greeter",
            "own-bundles/jsonfilter",
            "own-bundles/apikeys",
            "leader-election");

    /** For each release and form, the jars by their symbolic names. */
    private static final Map<String, Map<String, Path>> BUILDS = new LinkedHashMap<>();

    private interface Container {
        /** Runs commands of {@code bin/quoin}, which are separated by semicolons. */
        void run(String commands) throws Exception;
    }

    @BeforeAll
    static void build(@TempDir Path directory) throws Exception {
        for (QuoinRelease earlier : QuoinRelease.values()) {
            ReleasedSources release = new ReleasedSources(earlier, directory);
            for (boolean binary : List.of(true, false)) {
                Map<String, Path> jars = new TreeMap<>();
                for (String name : BUNDLES) {
                    if (Files.exists(release.example(name))) {
                        jars.put("com.example." + Path.of(name).getFileName(), release.bundle(name, binary));
                    }
                }
                BUILDS.put(earlier + (binary ? " as binaries" : " recompiled"), jars);
            }
        }
        assertThat(BUILDS.get(QuoinRelease.V1_0_0 + " as binaries")).hasSameSizeAs(BUNDLES);
    }

    @Test
    void inTheDistribution(@TempDir Path directory) throws Exception {
        try (Server member = Server.of(Server.Kind.QUOIN, directory.resolve("data"))
                .command(List.of(
                        "env",
                        "-C",
                        directory.toString(),
                        Distribution.program("etcd").toString()))
                .flags("--bcrypt-cost=4")
                .startReady()) {
            tryAll(directory, "data", member.clientPort(), commands -> {
                for (String command : commands.split("; ", -1)) {
                    member.quoin(command.split(" ", -1));
                }
            });
        }
    }

    @Test
    @EnabledForJreRange(maxVersion = 22, disabledReason = "the shell of Karaf 4.4 needs the Security Manager")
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
            first.deploy(Path.of(System.getProperty("quoin.kar")));
            tryAll(
                    directory,
                    "quoin-data",
                    port,
                    commands -> first.shell(commands.replace("bundle install ", "bundle:install -s file:")
                            .replace("bundle uninstall", "bundle:uninstall")
                            .replace("backend switch", "quoin:backend switch")));
            first.shell("bundle:install -s "
                    + BUILDS.get(QuoinRelease.V1_0_0 + " as binaries")
                            .get("com.example.jsonfilter")
                            .toUri() + "; feature:install quoin-singleton");
        }
        try (KarafContainer restarted = first.startedAgain();
                Client client = new Client(port)) {
            client.putWhenServed("/config/app", "{}");
            assertThat(client.tryPut("/config/app", "a = b").getDescription())
                    .as(restarted.log())
                    .contains("must be JSON");
        }
    }

    private static void tryAll(Path home, String data, int port, Container container) throws Exception {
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
            for (Map.Entry<String, Map<String, Path>> build : BUILDS.entrySet()) {
                System.out.println("Trying " + build.getKey());
                Set<String> names = build.getValue().keySet();
                client.put("started", "no");
                container.run(build.getValue().values().stream()
                        .map(jar -> "bundle install " + jar)
                        .collect(Collectors.joining("; ")));
                // From 1.4.0 on, the example's engine embeds a library, so ReleasedProjectsTest builds and runs it.
                boolean journal = names.contains("com.example.journal");
                if (journal) {
                    container.run("backend switch journal");
                    // The previous store may still be being deleted, so its directory cannot be walked.
                    assertThat(home.resolve(data).resolve("member/snap/backend"))
                            .isDirectoryContaining(store -> Files.exists(store.resolve("journal")));
                }
                check(names, client, shell, port);
                if (names.contains("com.example.apikeys")) {
                    assertThat(shell.run(etcdctl
                                    + "etcdctl auth enable; etcdctl --user robot:the-api-key get key; etcdctl auth disable "
                                    + ROOT))
                            .contains("key\nv\n");
                }
                container.run((journal ? "backend switch xodus; " : "")
                        + names.stream().map(name -> "bundle uninstall " + name).collect(Collectors.joining("; ")));
                Await.until(
                        "the end of the election",
                        () -> client.range("example/leader").isEmpty());
            }
        }
    }

    private static void check(Set<String> names, Client client, Shell shell, int port) throws Exception {
        String url = "http://127.0.0.1:" + port;
        assertThat(Http.get(url + "/greeting?name=World")).contains("Hello, World!");
        assertThat(shell.run(
                        "printf '\\000\\000\\000\\000\\005World' | curl -s --http2-prior-knowledge --data-binary @- -H 'content-type: application/grpc' -H 'te: trailers' "
                                + url + "/com.example.Greeter/Greet"))
                .contains("Hello, World!");
        Await.until("the election", () -> !client.range("example/leader").isEmpty());
        if (names.contains("com.example.starts")) {
            Await.until("the marker", () -> client.range("started").containsValue("yes"));
        }
        client.put("/config/app", "{}");
        assertThat(client.tryPut("/config/app", "a = b").getCode())
                .isEqualTo(names.contains("com.example.jsonfilter") ? Status.Code.INVALID_ARGUMENT : Status.Code.OK);
    }
}
