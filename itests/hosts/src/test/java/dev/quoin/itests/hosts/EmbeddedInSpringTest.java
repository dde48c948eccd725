package dev.quoin.itests.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code quoin-embedded} and {@code quoin-junit} in Spring Boot projects. */
@Tag("long")
final class EmbeddedInSpringTest {
    @TempDir
    Path directory;

    private record Copy(String name, int httpPort, int clientPort, int peerPort) {
        String url(String path) {
            return "http://127.0.0.1:" + httpPort + path;
        }

        String peerUrl() {
            return "http://127.0.0.1:" + peerPort;
        }

        boolean answers(String path, String body) {
            return Http.tryGet(url(path)).equals(Optional.of(body));
        }
    }

    private final List<Copy> copies = Stream.of("a", "b", "c")
            .map(name -> new Copy(name, Ports.free(), Ports.free(), Ports.free()))
            .toList();
    private final Map<Copy, Program> running = new HashMap<>();

    @AfterEach
    void killCopies() {
        running.values().forEach(Program::kill);
    }

    @Test
    void testClassesWithOneSpringContextShareTheirCluster() throws IOException {
        Path temporary = Files.createDirectory(directory.resolve("tmp"));
        assertThat(HostProject.copy("spring-junit", directory)
                        .maven("test", "-DargLine=-XX:TieredStopAtLevel=1 -Djava.io.tmpdir=" + temporary))
                .contains("Tests run: 2, Failures: 0, Errors: 0, Skipped: 0");
        assertThat(temporary).isDirectoryNotContaining("glob:**/quoin-*");
    }

    @Test
    void threeCopiesOfTheExampleOutliveAKilledLeaderWhichThenRejoins() throws IOException {
        HostProject example = HostProject.copy(Path.of("../../distribution/examples/spring-boot"), directory);
        example.maven("package");
        for (Copy copy : copies) {
            start(example, copy);
        }
        for (Copy copy : copies) {
            setGreeting(copy, "from " + copy.name());
        }

        Copy killed = awaitLeader();
        running.remove(killed).kill();
        setGreeting(awaitLeader(), "while one was away");
        start(example, killed);
        awaitGreeting("while one was away");
        setGreeting(killed, "back again");

        Program stopped = running.remove(awaitLeader());
        stopped.stop();
        setGreeting(awaitLeader(), "after a shutdown");
        assertThat(stopped.wholeLog())
                .as("the member's lines, in the layout of Spring Boot")
                .containsPattern("INFO \\d+ --- .* local-member-id=")
                .doesNotContain("{\"level\"", "still run");

        running.values().forEach(Program::stop);
        assertThat(directory).as("also the files of the killed copy").isDirectoryNotContaining("glob:**/quoin-*");
    }

    private void start(HostProject example, Copy copy) throws IOException {
        String cluster =
                copies.stream().map(each -> each.name() + "=" + each.peerUrl()).collect(Collectors.joining(","));
        ProcessBuilder command = example.java(
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-Djava.io.tmpdir=" + directory,
                "-jar",
                "target/greeter.jar",
                "--server.port=" + copy.httpPort(),
                "--member.name=" + copy.name(),
                "--member.client-url=http://127.0.0.1:" + copy.clientPort(),
                "--member.peer-url=" + copy.peerUrl(),
                "--member.cluster=" + cluster);
        running.put(copy, Program.start(command, directory.resolve(copy.name() + ".log")));
    }

    private void setGreeting(Copy copy, String greeting) {
        Program program = running.get(copy);
        program.await("its HTTP port", () -> Http.succeeds(copy.url("/role")));
        program.await("a majority", () -> Http.succeeds(copy.url("/leader")));
        program.await(
                "a write",
                () -> Http.send("PUT", copy.url("/greeting"), greeting, "Content-Type", "text/plain")
                                .statusCode()
                        == 200);
        awaitGreeting(greeting);
    }

    private void awaitGreeting(String greeting) {
        running.forEach((copy, program) -> program.await(greeting, () -> copy.answers("/greeting", greeting)));
    }

    /** Waits until one running copy acts as the leader, and all of them name it. */
    private Copy awaitLeader() {
        return Await.that("one leader")
                .until(
                        () -> running.keySet().stream()
                                .filter(copy -> copy.answers("/role", "leader"))
                                .toList(),
                        leaders -> leaders.size() == 1
                                && running.keySet().stream()
                                        .allMatch(copy -> copy.answers(
                                                "/leader", leaders.get(0).name())))
                .get(0);
    }
}
