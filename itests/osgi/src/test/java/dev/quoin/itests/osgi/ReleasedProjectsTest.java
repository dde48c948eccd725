package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.QuoinRelease;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Shell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * The Maven projects of each release's guide and examples build and run with nothing changed but Quoin's version. Their classes are the same
 * whether they are compiled against their release or this one, so the run also stands for their binaries. Equal projects run once.
 */
@Tag("felix")
@Tag("long")
final class ReleasedProjectsTest {
    private static final String MAVEN =
            "MAVEN_OPTS=-XX:TieredStopAtLevel=1 mvn -ntp -DargLine=-XX:TieredStopAtLevel=1 ";
    private static final String CLASS_PATH =
            " org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath -Dmdep.outputFile=target/class-path";
    private static final String PASSED = "Tests run: [1-9]\\d*, Failures: 0, Errors: 0";

    /** The copy that has been built and run, by the project's text. */
    private final Map<String, Path> tried = new HashMap<>();

    @TestFactory
    List<DynamicTest> runWithThisVersion(@TempDir Path directory) throws Exception {
        List<DynamicTest> tests = new ArrayList<>();
        for (QuoinRelease earlier : QuoinRelease.values()) {
            ReleasedSources release = new ReleasedSources(earlier, directory);
            release.upgradePoms();
            // ReleasedBundlesTest and BndRunTest have the other two.
            for (Path project : ReleasedSources.files(release.example(""), "(?!leader-election|bndrun)[\\w-]+")) {
                tests.add(
                        DynamicTest.dynamicTest(earlier + " " + project.getFileName(), () -> check(release, project)));
            }
        }
        tests.removeIf(test -> !test.getDisplayName().matches(System.getProperty("rows", ".*")));
        return tests;
    }

    private void check(ReleasedSources release, Path project) throws Exception {
        String text = text(project, ".*\\.(java|xml|bnd|properties)");
        if (tried.putIfAbsent(text, project) == null) {
            run(project);
        }
        for (Path module : ReleasedSources.files(project, "([\\w-]+/)?src")) {
            Path built = tried.get(text).resolve(project.relativize(module.getParent()));
            String classPath = Files.readString(built.resolve("target/class-path"));
            List<Path> sources = ReleasedSources.files(module, ".*\\.java");
            assertThat(text(release.compile(sources, classPath, true), ".*\\.class"))
                    .as("the classes of %s", module)
                    .isNotEmpty()
                    .isEqualTo(text(release.compile(sources, classPath, false), ".*\\.class"));
        }
        System.out.println("The project " + project.getFileName() + " of " + release.commit + " has passed.");
    }

    private static String text(Path root, String pattern) throws IOException {
        StringBuilder all = new StringBuilder();
        for (Path file : ReleasedSources.files(root, pattern)) {
            all.append(Files.readString(file, StandardCharsets.ISO_8859_1));
        }
        return all.toString();
    }

    private static void run(Path project) throws Exception {
        Shell shell = new Shell(project);
        String name = project.getFileName().toString();
        String built = shell.run(MAVEN + (name.matches("junit|pax-exam") ? "test" : "package") + CLASS_PATH);
        switch (name) {
            case "junit" -> assertThat(built).containsPattern(PASSED);
            case "pax-exam" ->
                assertThat(List.of(built, shell.run(MAVEN + "test -Dquoin.container=karaf")))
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
            case "spring-boot" -> {
                if (Files.exists(project.resolve("target/greeter.jar"))) {
                    runGreeter(project);
                } else {
                    runCounter(project);
                }
            }
            default -> throw new AssertionError("this test does not know how to run the example " + name);
        }
    }

    /** The example's engine from 1.4.0 on, which {@link ReleasedBundlesTest} cannot build because it embeds a library. */
    private static void switchToLmdb(Path project) throws IOException {
        Path jar = ReleasedSources.files(project, "lmdb/target/[^/]+\\.jar").get(0);
        try (Server member =
                Server.of(Server.Kind.QUOIN, project.resolve("switched")).startReady()) {
            member.print("put", "k", "v");
            member.quoin("bundle", "install", jar.toString());
            member.quoin("backend", "switch", "lmdb");
            assertThat(member.quoin("status")).containsPattern("backend +lmdb");
            assertThat(member.print("get", "k")).isEqualTo("k\nv\n");
        }
    }

    /** The Spring example up to 1.1.0. */
    private static void runGreeter(Path project) throws IOException {
        int port = Ports.free();
        String peer = "http://127.0.0.1:" + Ports.free();
        try (Program copy = startCopy(
                project,
                "target/greeter.jar",
                "--server.port=" + port,
                "--member.client-url=http://127.0.0.1:" + Ports.free(),
                "--member.peer-url=" + peer,
                "--member.cluster=copy1=" + peer)) {
            copy.await(
                    "its election",
                    () -> Http.tryGet("http://127.0.0.1:" + port + "/role").equals(Optional.of("leader")));
            copy.stop();
        }
    }

    /** The Spring example from 1.2.0 on, as a single copy: it has none to join, or is the only one on its list. */
    private static void runCounter(Path project) throws IOException {
        int port = Ports.free();
        String counter = "http://127.0.0.1:" + port + "/counter";
        String peer = "http://127.0.0.1:" + Ports.free();
        boolean listed = Files.readString(project.resolve("src/main/resources/application.properties"))
                .contains("quoin.members=");
        try (Program copy = startCopy(
                project,
                "target/counter.jar",
                "--server.port=" + port,
                "--quoin.member.client-urls=http://127.0.0.1:" + Ports.free(),
                "--quoin.member.peer-urls=" + peer,
                listed ? "--quoin.members=copy1=" + peer : "--quoin.member.join=")) {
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
