package dev.quoin.itests.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The starter, {@code quoin-embedded} and {@code quoin-junit} in Spring Boot projects.
 *
 * <p>The example runs under Boot 3.5 and 4, with its probes, a replaced member, and a copy that is only a client.
 */
@Tag("long")
final class EmbeddedInSpringTest {
    private static final Path EXAMPLE = Path.of("../../distribution/examples/spring-boot");

    @TempDir
    Path directory;

    private record Copy(int number, int httpPort, int peerPort) {
        String clientUrl() {
            return "http://127.0.0.1:" + (peerPort - 1);
        }

        String url(String path) {
            return "http://127.0.0.1:" + httpPort + path;
        }
    }

    private final List<Copy> copies = Stream.of(1, 2, 3, 4)
            .map(number -> new Copy(number, Ports.free(), Ports.freeWithPortBelow()))
            .toList();
    private final Map<Copy, Program> running = new HashMap<>();
    private final CounterCallers callers =
            new CounterCallers(copies.stream().map(copy -> copy.url("")).toList());

    @AfterEach
    void killCopies() {
        callers.close();
        running.values().forEach(Program::kill);
    }

    @Test
    void testClassesShareAClusterOnlyIfTheyAskTo() throws IOException {
        Path temporary = Files.createDirectory(directory.resolve("tmp"));
        assertThat(HostProject.copy("spring-junit", directory)
                        .maven("test", "-DargLine=-XX:TieredStopAtLevel=1 -Djava.io.tmpdir=" + temporary))
                .contains("Tests run: 4, Failures: 0, Errors: 0, Skipped: 0");
        assertThat(temporary).isDirectoryNotContaining("glob:**/quoin-*");
    }

    @Test
    void theExampleRunsThreeMembersAndAClientAndReplacesALostMemberWhileItsCounterStaysExact() throws IOException {
        HostProject boot4 = HostProject.copy(EXAMPLE, directory.resolve("4"));
        boot4.maven("package");
        HostProject boot3 = HostProject.copy(EXAMPLE, directory.resolve("3"));
        Path pom = boot3.path("pom.xml");
        Files.writeString(
                pom,
                Files.readString(pom)
                        .replaceFirst("<version>4[.0-9]+", "<version>3.5.16")
                        .replace("webmvc", "web"));
        boot3.maven("package");
        Copy first = copies.get(0);
        start(boot4, first);
        start(boot3, copies.get(1));
        running.forEach((copy, program) -> {
            program.await("its liveness", () -> Http.succeeds(copy.url("/actuator/health/liveness")));
            assertThat(Http.tryGet(copy.url("/actuator/health/readiness")).orElseThrow())
                    .contains("OUT_OF_SERVICE");
        });
        start(boot4, copies.get(2));
        start(boot3, copies.get(3));
        awaitCounting();

        callers.stopCalling(first.url(""));
        running.remove(first).kill();
        Program.output("rm", "-r", boot4.path("data/copy1"));
        start(boot4, first);
        awaitCounting();

        callers.assertExact(first.url(""));
        assertThat(Http.send("POST", first.clientUrl() + "/v3/cluster/member/list", "{}")
                        .body()
                        .split("\"name\"", -1))
                .hasSize(4);

        running.values().forEach(Program::stop);
        assertThat(running.get(first).wholeLog())
                .as("the member's lines, in the layout of Spring Boot")
                .containsPattern("INFO \\d+ --- .* local-member-id=")
                .doesNotContain("{\"level\"", "still run");
        assertThat(directory).as("also the files of the killed copy").isDirectoryNotContaining("glob:**/quoin-*");
    }

    private void start(HostProject example, Copy copy) throws IOException {
        String members = copies.subList(0, 3).stream()
                .map(member -> "copy" + member.number() + "=http://127.0.0.1:" + member.peerPort())
                .collect(Collectors.joining(","));
        ProcessBuilder command = example.java(
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-Djava.io.tmpdir=" + directory,
                "-jar",
                "target/counter.jar",
                "--copy=" + copy.number(),
                "--server.port=" + copy.httpPort(),
                "--management.endpoint.health.show-components=always",
                "--spring.main.cloud-platform=kubernetes",
                "--quoin.member.start-timeout=0",
                "--quoin.members=" + members);
        running.put(copy, Program.start(command, directory.resolve(copy.number() + ".log")));
    }

    private void awaitCounting() {
        running.forEach((copy, program) -> {
            program.awaitLine("Started CounterApplication");
            program.await("its health", () -> Http.succeeds(copy.url("/actuator/health/quoin")));
            program.await("its readiness", () -> Http.succeeds(copy.url("/actuator/health/readiness")));
            callers.call(copy.url(""));
        });
        callers.awaitAnswers();
    }
}
