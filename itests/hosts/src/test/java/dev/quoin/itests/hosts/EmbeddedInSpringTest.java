package dev.quoin.itests.hosts;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Client;
import dev.quoin.client.ClientTls;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.tls.LoopbackCertificate;
import dev.quoin.rpc.etcdserverpb.MemberListRequest;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The Spring Boot example as three members and a client, with two copies under Boot 3.5 and two under Boot 4. Like a scheduler, the test
 * only gives the copies new properties, and restarts the next copy when the previous one is ready.
 */
@Tag("long")
final class EmbeddedInSpringTest {
    private static final Path EXAMPLE = Path.of("../../distribution/examples/spring-boot");
    private static final int MEMBERS = 3;
    private static final int CLIENT = 4;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private record Copy(int number, int httpPort, int peerPort) {
        String entry(String scheme) {
            return "copy" + number + "=" + scheme + "://127.0.0.1:" + peerPort;
        }

        String clientUrl(String scheme) {
            return scheme + "://127.0.0.1:" + (peerPort - 1);
        }

        String url() {
            return "http://127.0.0.1:" + httpPort;
        }
    }

    private final List<Copy> copies = IntStream.rangeClosed(1, CLIENT)
            .mapToObj(number -> new Copy(number, Ports.free(), Ports.freeWithPortBelow()))
            .toList();
    private final Map<String, String> properties = new TreeMap<>();
    private final Map<Integer, Program> running = new HashMap<>();
    private final CounterCallers callers =
            new CounterCallers(copies.stream().map(Copy::url).toList());

    private HostProject boot3;
    private HostProject boot4;
    private LoopbackCertificate clients;

    @BeforeEach
    void build() throws IOException {
        boot4 = HostProject.copy(EXAMPLE, directory.resolve("4"));
        boot4.maven("package");
        boot3 = HostProject.copy(EXAMPLE, directory.resolve("3"));
        Path pom = boot3.path("pom.xml");
        Files.writeString(
                pom,
                Files.readString(pom)
                        .replaceFirst("<version>4[.0-9]+", "<version>3.5.16")
                        .replace("webmvc", "web"));
        boot3.maven("package");
        clients = LoopbackCertificate.create(directory, "clients");
        properties.put("management.endpoint.health.show-components", "always");
        properties.put("spring.main.cloud-platform", "kubernetes");
        properties.put("quoin.member.start-timeout", "0");
        list("http");
    }

    @AfterEach
    void killCopies() {
        callers.close();
        running.values().forEach(Program::kill);
    }

    @Test
    void theCounterStaysExactWhileALostMemberIsReplacedAndTlsIsTurnedOn() throws IOException {
        launch(1, 2);
        running.forEach((number, program) -> {
            String health = copy(number).url() + "/actuator/health/";
            program.await("its liveness", () -> Http.succeeds(health + "liveness"));
            assertThat(Http.tryGet(health + "readiness").orElseThrow()).contains("OUT_OF_SERVICE");
        });
        launch(3, CLIENT);
        awaitCounting();

        callers.stopCalling(copy(1).url());
        requireNonNull(running.remove(1)).kill();
        Program.output("rm", "-r", example(1).path("data/copy1"));
        launch(1);
        awaitCounting();
        Map<String, Long> voters = awaitVoters("http");

        turnTlsOn();
        assertThat(awaitVoters("https")).isEqualTo(voters);
        assertThat(Http.succeeds(copy(1).clientUrl("http") + "/version")).isFalse();
        callers.assertExact(copy(CLIENT).url());

        running.values().forEach(Program::stop);
        assertThat(requireNonNull(running.get(1)).wholeLog())
                .as("the member's lines, in the layout of Spring Boot")
                .containsPattern("INFO \\d+ --- .* local-member-id=")
                .doesNotContain("{\"level\"", "still run");
        assertThat(directory).as("also the files of the killed copy").isDirectoryNotContaining("glob:**/quoin-*");
    }

    /** Only the copy that is a client reads the endpoints, so the last update is its own, and the second leaves it out. */
    private void turnTlsOn() throws IOException {
        bundle("clients", clients);
        bundle("peers", LoopbackCertificate.create(directory, "peers"));
        properties.put("quoin.member.peer-ssl.bundle", "peers");
        properties.put("quoin.ssl.bundle", "clients");
        properties.put("quoin.endpoints", join(copy -> copy.clientUrl("http") + "," + copy.clientUrl("https")));
        update(CLIENT, 3, 2, 1);

        list("https");
        properties.put("quoin.member.ssl.bundle", "clients");
        update(3, 2, 1);

        properties.remove("quoin.endpoints");
        update(CLIENT);
    }

    private void bundle(String name, LoopbackCertificate files) {
        String prefix = "spring.ssl.bundle.pem." + name;
        properties.put(
                prefix + ".keystore.certificate", files.certificate().toUri().toString());
        properties.put(prefix + ".keystore.private-key", files.key().toUri().toString());
        properties.put(
                prefix + ".truststore.certificate", files.certificate().toUri().toString());
    }

    private void list(String scheme) {
        properties.put("quoin.members", join(copy -> copy.entry(scheme)));
    }

    private String join(Function<Copy, String> text) {
        return copies.stream().limit(MEMBERS).map(text).collect(Collectors.joining(","));
    }

    private Copy copy(int number) {
        return copies.get(number - 1);
    }

    private void update(int... numbers) throws IOException {
        for (int number : numbers) {
            stop(number);
            launch(number);
            awaitCounting();
        }
    }

    private void stop(int number) {
        callers.stopCalling(copy(number).url());
        requireNonNull(running.remove(number)).stop();
    }

    private HostProject example(int number) {
        return number % 2 == 0 ? boot3 : boot4;
    }

    private void launch(int... numbers) throws IOException {
        for (int number : numbers) {
            Files.write(
                    example(number).path("application.properties"),
                    properties.entrySet().stream().map(Object::toString).toList());
        }
        for (int number : numbers) {
            ProcessBuilder command = example(number)
                    .java(
                            "-Xmx256m",
                            "-XX:+UseSerialGC",
                            "-Djava.io.tmpdir=" + directory,
                            "-jar",
                            "target/counter.jar",
                            "--copy=" + number,
                            "--server.port=" + copy(number).httpPort());
            running.put(number, Program.start(command, directory.resolve(number + ".log")));
        }
    }

    private void awaitCounting() {
        running.forEach((number, program) -> {
            String url = copy(number).url();
            program.awaitLine("Started CounterApplication");
            program.await("its readiness", () -> Http.succeeds(url + "/actuator/health/readiness"));
            program.await("its health", () -> Http.succeeds(url + "/actuator/health/quoin"));
            callers.call(url);
        });
        callers.awaitAnswers();
    }

    /** Waits until exactly the listed copies are the voters, at URLs of this scheme, and returns their IDs by name. */
    private Map<String, Long> awaitVoters(String scheme) throws IOException {
        try (Client client = Client.builder()
                .endpoints(copy(1).clientUrl(scheme))
                .tls(ClientTls.fromFiles(clients.certificate(), clients.certificate(), clients.key(), false))
                .build()) {
            String expected = join(copy -> copy.entry(scheme));
            AtomicReference<String> found = new AtomicReference<>("");
            Map<String, Long> ids = new HashMap<>();
            Await.until(Await.LIMIT, () -> "the voters " + expected + " in place of " + found, () -> {
                var members = client.call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
                        .join()
                        .getMembersList();
                ids.clear();
                members.forEach(member -> ids.put(member.getName(), member.getID()));
                found.set(members.stream()
                        .map(member -> member.getName() + "=" + String.join(" ", member.getPeerURLsList())
                                + (member.getIsLearner() ? " (learner)" : ""))
                        .sorted()
                        .collect(Collectors.joining(",")));
                return expected.equals(found.get());
            });
            System.out.println("The voters are " + found + ", after " + callers);
            return ids;
        }
    }
}
