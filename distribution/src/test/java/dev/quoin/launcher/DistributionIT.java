package dev.quoin.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.framework.FeatureFile.BundleEntry;
import dev.quoin.launcher.framework.FeatureList;
import dev.quoin.launcher.process.DatagramListener;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The built distribution: its list against its files, and one member's life as a process. */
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

    @Test
    void becomesHealthyAndStopsWithStatusZero() throws Exception {
        String clientUrl = "http://127.0.0.1:" + Ports.free();
        Process etcd = start(clientUrl);
        try {
            assertThat(awaitHealth(etcd, clientUrl)).contains("\"health\":\"true\"");
            etcd.destroy();
            assertThat(etcd.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(etcd.exitValue()).describedAs(log()).isZero();
            assertThat(log()).doesNotContain("\"level\":\"error\"", "\"level\":\"fatal\"");
        } finally {
            etcd.destroyForcibly().waitFor();
        }
    }

    /** As a script's background job. */
    @Test
    void stopsOnSigintThatItsParentIgnores() throws Exception {
        List<String> ignoring = List.of("sh", "-c", "trap '' INT; exec \"$0\" \"$@\"", ETCD);
        Process etcd = start(ignoring, "http://127.0.0.1:" + Ports.free(), Map.of());
        try {
            awaitLog("ready to serve client requests");
            Program.output("kill", "-INT", etcd.pid());
            assertThat(etcd.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(etcd.exitValue()).describedAs(log()).isZero();
        } finally {
            etcd.destroyForcibly().waitFor();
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
    void takesTheClassesOfBundlesFromTheArchive() throws Exception {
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
    void tellsTheServiceManagerThatItServes() throws Exception {
        String clientUrl = "http://127.0.0.1:" + Ports.free();
        String name = directory.resolve("notify").toString();
        try (DatagramListener manager = new DatagramListener(name, PATIENCE.toSeconds())) {
            Process etcd = start(clientUrl, Map.of("NOTIFY_SOCKET", name));
            try {
                assertThat(manager.receive()).isEqualTo("READY=1");
                assertThat(URI.create(clientUrl + "/health").toURL().openStream())
                        .asString(StandardCharsets.UTF_8)
                        .contains("\"health\":\"true\"");
                assertThat(log()).containsSubsequence("serving client traffic", "ready to serve client requests");
            } finally {
                etcd.destroyForcibly().waitFor();
            }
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

    @Test
    void keepsNamesThatAreNotAsciiUnderTheCLocale() throws Exception {
        String clientUrl = "http://127.0.0.1:" + Ports.free();
        // By the shell, so that the bytes do not depend on this JVM's locale.
        List<String> shell = List.of("sh", "-c", "exec \"$@\" --name \"$(printf 'k\\303\\274che')\"", "sh", ETCD);
        Process etcd = start(shell, clientUrl, Map.of("LC_ALL", "C", "LANG", "C"));
        try {
            assertThat(awaitHealth(etcd, clientUrl)).contains("\"health\":\"true\"");
            assertThat(log()).contains("\"name\":\"küche\"");
        } finally {
            etcd.destroyForcibly().waitFor();
        }
    }

    @Test
    void needsNoTemporaryDirectoryButItsDataDirectory() throws Exception {
        String clientUrl = "http://127.0.0.1:" + Ports.free();
        String unusable = Files.createFile(directory.resolve("file")).toString();
        String socket = directory.resolve("notify").toString();
        try (DatagramListener manager = new DatagramListener(socket, PATIENCE.toSeconds())) {
            Process etcd = start(
                    clientUrl,
                    Map.of(
                            "TMPDIR",
                            unusable,
                            "QUOIN_JAVA_OPTS",
                            "-Djava.io.tmpdir=" + unusable,
                            "NOTIFY_SOCKET",
                            socket));
            try {
                assertThat(manager.receive()).describedAs(log()).isEqualTo("READY=1");
            } finally {
                etcd.destroy();
                etcd.waitFor();
            }
        }
        assertThat(directory.resolve("data")).isDirectoryNotContaining("glob:**/quoin-cache-*");
    }

    @Test
    void theArchiveServesWhereverItIsUnpacked() throws Exception {
        Path place = Files.createDirectories(directory.resolve("my programs"));
        try (Stream<Path> files = Files.list(HOME.getParent())) {
            Path archive = files.filter(file -> file.toString().endsWith(".tar.gz"))
                    .findFirst()
                    .orElseThrow();
            Process tar = new ProcessBuilder("tar", "-xzf", archive.toString(), "--strip-components=1")
                    .directory(place.toFile())
                    .start();
            assertThat(tar.waitFor()).isZero();
        }
        Path link = Files.createSymbolicLink(directory.resolve("etcd"), place.resolve("bin/etcd"));
        String clientUrl = "http://127.0.0.1:" + Ports.free();
        Process etcd = start(List.of(link.toString()), clientUrl, Map.of());
        try {
            assertThat(awaitHealth(etcd, clientUrl)).contains("\"health\":\"true\"");
        } finally {
            etcd.destroyForcibly().waitFor();
        }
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
        return builder.start();
    }

    private String awaitHealth(Process etcd, String url) throws Exception {
        return Await.that("a healthy member")
                .until(
                        () -> {
                            assertThat(etcd.isAlive()).describedAs(log()).isTrue();
                            return Http.tryGet(url + "/health").orElse("");
                        },
                        page -> page.contains("\"true\""));
    }

    /** The line is written after what it tells of. */
    private void awaitLog(String text) throws Exception {
        Await.that("the log").untilAsserted(() -> assertThat(log()).contains(text));
    }

    private String log() throws IOException {
        return Files.readString(directory.resolve("log"));
    }
}
