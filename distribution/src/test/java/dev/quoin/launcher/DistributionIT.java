package dev.quoin.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.common.karaf.FeatureFile.BundleEntry;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Starts;
import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.framework.FeatureList;
import dev.quoin.launcher.process.DatagramListener;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The built distribution: its list against its files, and one member's life as a process. */
@Tag("ci")
class DistributionIT {
    private static final Path HOME = Path.of(System.getProperty("quoin.home"));
    private static final String ETCD = HOME.resolve("bin/etcd").toString();
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    @Test
    void holdsTheJarOfEveryBundleOfItsFeatures() throws Refusal {
        List<BundleEntry> bundles = FeatureList.of(HOME).expand(FeatureList.chosen(HOME, ""));
        assertThat(bundles).isNotEmpty();
        for (BundleEntry bundle : bundles) {
            assertThat(FeatureList.jar(HOME, bundle.url())).isRegularFile();
        }
    }

    @Test
    void aCommandThatWasCopiedAwaySaysWhatToDo() throws Exception {
        Path bin = Files.createDirectory(directory.resolve("bin"));
        try (Stream<Path> files = Files.list(HOME.resolve("bin"))) {
            for (Path command :
                    files.filter(file -> !file.toString().endsWith(".cmd")).toList()) {
                Path copy = Files.copy(command, bin.resolve(command.getFileName()));
                Process process = new ProcessBuilder("sh", copy.toString()).start();
                assertThat(process.getErrorStream())
                        .asString(StandardCharsets.UTF_8)
                        .hasLineCount(1)
                        .contains(copy + " was copied away", "symbolic link to its bin/" + copy.getFileName());
                assertThat(process.waitFor()).isOne();
            }
        }
    }

    @Test
    void holdsNoJarThatNoFeatureNames() throws Refusal, IOException {
        List<Path> named = new ArrayList<>();
        List<String> features = new ArrayList<>(FeatureList.chosen(HOME, ""));
        features.addAll(List.of(System.getProperty("quoin.optional.features").split(",", -1)));
        for (BundleEntry bundle : FeatureList.of(HOME).expand(features)) {
            named.add(FeatureList.jar(HOME, bundle.url()));
        }
        try (Stream<Path> files = Files.walk(HOME.resolve("system"))) {
            assertThat(files.filter(file -> file.toString().endsWith(".jar")))
                    .containsExactlyInAnyOrderElementsOf(named);
        }
    }

    /** A bundle on the class path cannot see a library that is not. */
    @Test
    void sharesEveryBundleButScr() throws IOException {
        Process list = new ProcessBuilder(
                        "sh", "-c", "home=$0; . \"$0/lib/class-cache.sh\"; shared_bundles", HOME.toString())
                .start();
        List<String> shared = list.inputReader(StandardCharsets.UTF_8).lines().toList();
        try (Stream<Path> files = Files.walk(HOME.resolve("system"))) {
            assertThat(files.map(file -> HOME.relativize(file).toString()))
                    .filteredOn(file -> file.endsWith(".jar") && !file.contains("felix.scr"))
                    .containsExactlyInAnyOrderElementsOf(shared);
        }
    }

    /** The build has run {@code bin/share-classes}. */
    @Test
    void takesTheClassesOfBundlesFromTheClassCache() throws Exception {
        Path classes = directory.resolve("classes");
        Process etcd = start(
                "https://127.0.0.1:" + Ports.free(),
                Map.of("QUOIN_JAVA_OPTS", "-Xlog:class+load:file=" + classes, "ETCD_AUTO_TLS", "true"));
        try {
            awaitLog("ready to serve client requests");
        } finally {
            etcd.destroyForcibly().waitFor();
        }
        for (String name : List.of(
                "dev.quoin.server.MemberComponent",
                "dev.quoin.peer.HttpTransport",
                "io.netty.handler.ssl.SslContext",
                "sun.security.ssl.SSLContextImpl",
                "io.grpc.Server")) {
            assertThat(Files.readAllLines(classes))
                    .anyMatch(line -> line.contains(name + " source: shared objects file"));
        }
    }

    @Test
    void endsWithStatusOneWhenThePortIsTaken() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Process etcd = start("http://127.0.0.1:" + taken.getLocalPort());
            try {
                assertThat(etcd.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
                assertThat(etcd.exitValue()).describedAs(log()).isEqualTo(1);
                assertThat(log())
                        .contains("\"level\":\"fatal\"", "address already in use")
                        .doesNotContain("ready to serve");
            } finally {
                etcd.destroyForcibly().waitFor();
            }
        }
    }

    /**
     * One start in the least favourable setting: by a link to a tarball unpacked under a name with a space, under the C locale, with
     * no temporary directory but the data directory, and as a script's background job, whose parent ignores SIGINT.
     */
    @Test
    void theTarballServesTellsTheServiceManagerAndStopsWithStatusZero() throws Exception {
        Path link = Files.createSymbolicLink(
                directory.resolve("etcd"), unpack("my programs").resolve("bin/etcd"));
        // The name comes from the shell, so that its bytes do not depend on this JVM's locale.
        String script = "trap '' INT; exec \"$0\" \"$@\" --name \"$(printf 'k\\303\\274che')\"";
        String clientUrl = "http://127.0.0.1:" + Ports.free();
        String unusable = Files.createFile(directory.resolve("file")).toString();
        String socket = directory.resolve("notify").toString();
        Map<String, String> variables = Map.of(
                "LC_ALL",
                "C",
                "LANG",
                "C",
                "TMPDIR",
                unusable,
                "QUOIN_JAVA_OPTS",
                "-Djava.io.tmpdir=" + unusable,
                "NOTIFY_SOCKET",
                socket);
        try (DatagramListener manager = new DatagramListener(socket, PATIENCE.toSeconds())) {
            Process etcd = start(List.of("sh", "-c", script, link.toString()), clientUrl, variables);
            try {
                assertThat(manager.receive()).describedAs(log()).isEqualTo("READY=1");
                assertThat(Http.get(clientUrl + "/health")).contains("\"health\":\"true\"");
                assertThat(log())
                        .contains("\"name\":\"küche\"")
                        .containsSubsequence("serving client traffic", "ready to serve client requests");
                Program.output("kill", "-INT", etcd.pid());
                assertThat(etcd.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
                assertThat(etcd.exitValue()).describedAs(log()).isZero();
            } finally {
                etcd.destroyForcibly().waitFor();
            }
        }
        assertThat(log()).doesNotContain("\"level\":\"error\"", "\"level\":\"fatal\"");
        assertThat(directory.resolve("data")).isDirectoryNotContaining("glob:**/quoin-cache-*");
    }

    private Path unpack(String name) throws IOException {
        Path place = Files.createDirectories(directory.resolve(name));
        try (Stream<Path> files = Files.list(HOME.getParent())) {
            Path tarball = files.filter(file -> file.toString().endsWith(".tar.gz"))
                    .findFirst()
                    .orElseThrow();
            Program.output("tar", "-xzf", tarball, "--strip-components=1", "-C", place);
        }
        return place;
    }

    private Process start(String clientUrl) throws IOException {
        return start(clientUrl, Map.of());
    }

    private Process start(String clientUrl, Map<String, String> variables) throws IOException {
        return start(List.of(ETCD), clientUrl, variables);
    }

    private Process start(List<String> program, String clientUrl, Map<String, String> variables) throws IOException {
        String peerUrl = "http://127.0.0.1:" + Ports.free();
        ProcessBuilder builder = new ProcessBuilder(
                        "--name=it",
                        "--data-dir=" + directory.resolve("data"),
                        "--listen-client-urls=" + clientUrl,
                        "--advertise-client-urls=" + clientUrl,
                        "--listen-peer-urls=" + peerUrl,
                        "--initial-advertise-peer-urls=" + peerUrl)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile());
        builder.command().addAll(0, program);
        builder.environment().putAll(variables);
        return Starts.counted(builder).start();
    }

    /** The line is written after what it tells of. */
    private void awaitLog(String text) throws Exception {
        Await.that("the log").untilAsserted(() -> assertThat(log()).contains(text));
    }

    private String log() throws IOException {
        return Files.readString(directory.resolve("log"));
    }
}
