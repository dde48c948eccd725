package dev.quoin.itests.hosts;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.internal.InternalFutures;
import dev.quoin.client.Client;
import dev.quoin.client.shaded.ShadedTransport;
import dev.quoin.itests.support.LastRelease;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import dev.quoin.itests.support.tls.LoopbackCertificate;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The client among the libraries that other applications choose, against an etcd with TLS and authentication.
 *
 * <p>The client runs under the BOMs of Spring Boot and Quarkus, beside jetcd, and in a program that was compiled
 * against the last release. The default run checks only the oldest supported protobuf and gRPC.
 */
final class ClientHostsTest {
    private static final Path CHECK = Path.of("projects/client-check");
    private static final Path OLDEST = Path.of("target/oldest");
    private static final String BUILT = "target/classes" + File.pathSeparator + "target/dependency/*";

    private static Server etcd;
    private static Path certificate;
    private static int tlsPort;

    @TempDir
    Path directory;

    @BeforeAll
    static void startEtcd(@TempDir Path files) throws IOException {
        SystemEtcd.assumeInstalled();
        certificate = LoopbackCertificate.create(files, "etcd").certificate();
        tlsPort = Ports.free();
        etcd = Server.of(Server.Kind.ETCD, files.resolve("data"));
        etcd.flags(
                        "--listen-client-urls=" + etcd.endpoint() + ",https://127.0.0.1:" + tlsPort,
                        "--cert-file=" + certificate,
                        "--key-file=" + files.resolve("etcd.key"),
                        "--bcrypt-cost=4")
                .start();
        etcd.print("user", "add", "root:secret");
        etcd.print("auth", "enable");
    }

    @AfterAll
    static void stopEtcd() {
        if (etcd != null) {
            etcd.close();
        }
    }

    @Test
    void runsOnTheOldestLibrariesWithoutNetty() throws IOException {
        List<Path> libraries = files(OLDEST, ".jar");
        Class<?> shaded = ShadedTransport.find().orElseThrow().getClass();
        Stream.of(Client.class, KeyValue.class, shaded, ListenableFuture.class, InternalFutures.class)
                .map(type ->
                        type.getProtectionDomain().getCodeSource().getLocation().toString())
                .forEach(location -> libraries.add(Path.of(URI.create(location))));
        HostProject host = HostProject.copy(CHECK, directory);
        // Java runs a source file only from the directory of its package.
        host.add(CHECK, "example");
        check(host.java("-cp", classPath(libraries), "example/ClientCheck.java"));
    }

    @Test
    void theManualNamesTheOldestLibraries() throws IOException {
        assertThat(Files.readString(Path.of("../../distribution/docs/client.md")))
                .contains(versions(OLDEST, "").stream()
                        .map(version -> "| " + version + " |")
                        .toList());
    }

    /** Maven compiles the client against the newest libraries, because its pom must offer those to applications. */
    @Test
    @Tag("long")
    void compilesToTheSameClassesAgainstTheOldestLibraries() throws IOException {
        List<Path> sources = files(Path.of("../../bundles/client/src/main/java"), ".java");
        // The components run only in a framework.
        sources.removeIf(source -> source.getParent().endsWith("service"));
        String newest = System.getProperty("java.class.path");
        compile(sources, newest, directory.resolve("newest"));
        String withoutNewest = classPath(Stream.of(newest.split(File.pathSeparator, -1))
                .filter(entry -> !entry.matches(".*(grpc|protobuf|netty).*"))
                .map(Path::of)
                .toList());
        compile(
                sources,
                classPath(files(OLDEST, ".jar")) + File.pathSeparator + withoutNewest,
                directory.resolve("oldest"));
        assertThat(files(directory.resolve("newest"), ".class"))
                .isNotEmpty()
                .allSatisfy(file -> assertThat(file)
                        .hasSameBinaryContentAs(directory
                                .resolve("oldest")
                                .resolve(directory.resolve("newest").relativize(file))));
    }

    @Test
    @Tag("long")
    void aProgramCompiledAgainstTheLastReleaseRunsOnTheNewestLibrariesAndOnTheJarsOfTheArchive() throws IOException {
        HostProject host = HostProject.copy("client-alone", directory);
        host.maven("compile");
        compile(
                files(CHECK, ".java"),
                classPath(files(LastRelease.home().resolve("system"), ".jar")),
                host.path("target/classes"));
        check(host.java("-cp", BUILT, "example.ClientCheck"));

        List<Path> archive = files(Path.of(System.getProperty("quoin.home"), "system"), ".jar");
        archive.removeIf(
                jar -> !jar.toString().matches(".*/system/(dev/quoin/(client|rpc|lib.grpc)|io/netty|com/google)/.*"));
        archive.add(host.path("target/classes"));
        check(host.java("-cp", classPath(archive), "example.ClientCheck"));
    }

    /** {@link EmbeddedInSpringTest} has the client under Boot 4. */
    @Test
    @Tag("long")
    void runsInSpringBoot() throws IOException {
        HostProject host = build("client-spring-boot", "package", "-Dhost.version=3.5.16");
        assertThat(check(host.java("-jar", "target/client-spring-boot-1.jar"))).contains("the host works");
    }

    @Test
    @Tag("long")
    void runsInQuarkus() throws IOException {
        HostProject host =
                build("client-quarkus", "package", "-Dhost.version=3.33.2", "-Dquarkus.analytics.disabled=true");
        assertThat(check(host.java("-jar", "target/quarkus-app/quarkus-run.jar")))
                .contains("the host works");
    }

    @ParameterizedTest
    @CsvSource({"0.8.5, quoin-first", "0.8.7, jetcd-first"})
    @Tag("long")
    void runsBesideJetcdAndLeavesItItsGrpc(String version, String order) throws IOException {
        HostProject host = build("client-jetcd", "compile", "-Dhost.version=" + version, "-P" + order);
        assertThat(versions(host.path("target/dependency"), "grpc-(api|core|netty|stub|protobuf)"))
                .hasSize(1);
        assertThat(check(host.java("-cp", BUILT, "example.Host", etcd.endpoint())))
                .contains("jetcd read: green");
    }

    private HostProject build(String name, String... arguments) throws IOException {
        HostProject host = HostProject.copy(name, directory);
        host.add(CHECK, "src/main/java/example");
        host.maven(arguments);
        return host;
    }

    /** Runs a program that calls {@code ClientCheck}, and returns its output. */
    private String check(ProcessBuilder command) throws IOException {
        command.environment().put("CHECK_URL", "https://localhost:" + tlsPort);
        command.environment().put("CHECK_PLAIN", etcd.endpoint().replace("http://", ""));
        command.environment().put("CHECK_CA", certificate.toString());
        try (Program program = Program.start(command, directory.resolve("host.log"))) {
            assertThat(program.awaitExit()).as(program::tail).isZero();
            assertThat(program.log())
                    .contains(
                            "watched: KeyValue value: \"green\"",
                            "renewed: 60",
                            "locks held: false true",
                            "members: 1",
                            "own channel: OK",
                            "wrong password: INVALID_ARGUMENT",
                            "No subject alternative names matching IP address 127.0.0.2",
                            "unverified: OK")
                    .doesNotContain("NoClassDefFoundError", "NoSuchMethodError");
            return program.log();
        }
    }

    private static void compile(List<Path> sources, String classPath, Path classes) {
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-encoding", "UTF-8", "-cp", classPath, "-d", classes.toString()));
        sources.forEach(source -> arguments.add(source.toString()));
        StringWriter messages = new StringWriter();
        PrintWriter out = new PrintWriter(messages);
        int status = ToolProvider.findFirst("javac").orElseThrow().run(out, out, arguments.toArray(String[]::new));
        assertThat(status).as(messages::toString).isZero();
    }

    /** The different versions of the jars whose names begin with a match of the pattern. */
    private static List<String> versions(Path jars, String pattern) throws IOException {
        return files(jars, ".jar").stream()
                .map(jar -> jar.getFileName().toString())
                .filter(name -> name.matches("(" + pattern + ").*"))
                .map(name -> name.replaceAll(".*-|\\.jar", ""))
                .distinct()
                .toList();
    }

    private static List<Path> files(Path root, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(root.toAbsolutePath())) {
            return new ArrayList<>(
                    files.filter(file -> file.toString().endsWith(suffix)).toList());
        }
    }

    private static String classPath(List<Path> entries) {
        return entries.stream().map(Path::toString).collect(joining(File.pathSeparator));
    }
}
