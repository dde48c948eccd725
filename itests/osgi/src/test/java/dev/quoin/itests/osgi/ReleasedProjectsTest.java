package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.KarafJava;
import dev.quoin.itests.support.LastRelease;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The Maven projects among the last release's examples build and run with nothing changed but Quoin's version. {@link ReleasedBundlesTest}
 * and {@link BndRunTest} have the other examples. A project is left out while it equals today's example, which other tests build.
 */
@Tag("felix")
@Tag("long")
final class ReleasedProjectsTest {
    private static final String MAVEN =
            "MAVEN_OPTS=-XX:TieredStopAtLevel=1 mvn -ntp -DargLine=-XX:TieredStopAtLevel=1 ";
    private static final String PASSED = "Tests run: [1-9]\\d*, Failures: 0, Errors: 0";

    static List<String> changedProjects() throws IOException {
        List<String> changed = new ArrayList<>();
        for (String name : List.of("custom-distribution", "junit", "own-bundles", "pax-exam", "spring-boot")) {
            if (hasChanged(name)) {
                changed.add(name);
            }
        }
        return changed;
    }

    /** Whether today's example lacks a file of the released one, or has changed more in it than Quoin's version. */
    static boolean hasChanged(String example) throws IOException {
        Path released = LastRelease.home().resolve("examples").resolve(example);
        String version = thisVersion();
        for (Path file : Trees.find(released, ".*(?<!\\.md)")) {
            Path today = Path.of(System.getProperty("quoin.examples"), example).resolve(released.relativize(file));
            if (Files.isRegularFile(file)
                    && !(Files.exists(today)
                            && Files.readString(today)
                                    .replace(version, LastRelease.VERSION)
                                    .equals(Files.readString(file)))) {
                return true;
            }
        }
        return false;
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("changedProjects")
    void runsWithThisVersion(String name, @TempDir Path directory) throws Exception {
        Program.output("cp", "-R", LastRelease.home().resolve("examples").resolve(name), directory);
        String versionOfQuoin = "(<quoin.version>|dev.quoin</groupId>\\s*<artifactId>[^<]*</artifactId>\\s*<version>)";
        for (Path pom : Trees.find(directory, ".*pom\\.xml")) {
            Files.writeString(
                    pom,
                    Files.readString(pom)
                            .replaceAll(versionOfQuoin + Pattern.quote(LastRelease.VERSION), "$1" + thisVersion()));
        }
        run(directory.resolve(name));
    }

    private static String thisVersion() throws IOException {
        return Trees.find(Features.HOME.resolve("system/dev/quoin/api"), "[^/]+")
                .get(0)
                .getFileName()
                .toString();
    }

    private static void run(Path project) throws Exception {
        Shell shell = new Shell(project);
        String name = project.getFileName().toString();
        String built = shell.run(MAVEN + (name.matches("junit|pax-exam") ? "test" : "package"));
        switch (name) {
            case "junit" -> assertThat(built).containsPattern(PASSED);
            case "pax-exam" ->
                assertThat(List.of(built, shell.run(MAVEN + "test " + KarafJava.paxExamOptions())))
                        .allSatisfy(output -> assertThat(output).containsPattern(PASSED));
            case "own-bundles", "custom-distribution" -> {
                shell.run("mkdir home; tar xzf */target/*.tar.gz --strip-components=1 -C home");
                try (Server member = Server.of(Server.Kind.QUOIN, project.resolve("data"))
                        .program(project.resolve("home/bin/etcd"))
                        .start()) {
                    member.awaitAnswer("/greeting", "Hello");
                    assertThat(member.print("put", "k", "v")).contains("OK");
                }
                if (Files.exists(project.resolve("lmdb"))) {
                    switchToLmdb(project);
                }
            }
            case "spring-boot" -> runCounter(project);
            default -> throw new AssertionError("this test does not know how to run the example " + name);
        }
    }

    private static void switchToLmdb(Path project) throws IOException {
        Path jar = Trees.find(project, "lmdb/target/[^/]+\\.jar").get(0);
        try (Server member =
                Server.of(Server.Kind.QUOIN, project.resolve("switched")).startReady()) {
            member.print("put", "k", "v");
            member.quoin("bundle", "install", jar.toString());
            member.quoin("backend", "switch", "lmdb");
            assertThat(member.quoin("status")).containsPattern("backend +lmdb");
            assertThat(member.print("get", "k")).isEqualTo("k\nv\n");
        }
    }

    /** Runs the Spring example as a single copy, which is the only one on its list. */
    private static void runCounter(Path project) throws IOException {
        int port = Ports.free();
        String counter = "http://127.0.0.1:" + port + "/counter";
        String peer = "http://127.0.0.1:" + Ports.free();
        try (Program copy = startCopy(
                project,
                "target/counter.jar",
                "--server.port=" + port,
                "--quoin.member.client-urls=http://127.0.0.1:" + Ports.free(),
                "--quoin.member.peer-urls=" + peer,
                "--quoin.members=copy1=" + peer)) {
            copy.await("its counter", () -> Http.tryGet(counter).equals(Optional.of("0")));
            assertThat(Http.send("POST", counter, "").body()).isEqualTo("1");
            copy.stop();
        }
    }

    private static Program startCopy(Path project, String jar, String... arguments) throws IOException {
        ProcessBuilder java = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-jar",
                jar,
                "--copy=1");
        java.command().addAll(List.of(arguments));
        return Program.start(java.directory(project.toFile()), project.resolve("log"));
    }
}
