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
 * The Spring Boot example through the rolling updates of the manual. Like a scheduler, the test only gives the copies new properties, and
 * restarts the next copy when the previous one is ready. The sixth copy is always only a client.
 */
@Tag("long")
final class SpringRollingUpdatesTest {
    private static final int CLIENT = 6;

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

    private HostProject example;
    private LoopbackCertificate clients;

    @BeforeEach
    void startThreeMembersAndAClient() throws IOException {
        example = HostProject.copy(Path.of("../../distribution/examples/spring-boot"), directory);
        example.maven("package");
        clients = LoopbackCertificate.create(directory, "clients");
        properties.put("management.endpoint.health.probes.enabled", "true");
        properties.put("quoin.member.start-timeout", "0");
        list(3, "http");
        start(1, 2, 3, CLIENT);
    }

    @AfterEach
    void killCopies() {
        callers.close();
        running.values().forEach(Program::kill);
    }

    @Test
    void theCounterStaysExactFromThreeToFiveToThreeMembersAndToTls() throws IOException {
        Map<String, Long> founders = awaitVoters(3, "http");

        list(5, "http");
        start(4, 5);
        update(CLIENT, 3, 2, 1);
        assertThat(awaitVoters(5, "http")).containsAllEntriesOf(founders);

        list(3, "http");
        update(CLIENT, 5, 4, 3, 2, 1);
        assertThat(awaitVoters(3, "http")).isEqualTo(founders);
        stop(5);
        stop(4);

        turnTlsOn();
        assertThat(awaitVoters(3, "https")).isEqualTo(founders);
        assertThat(Http.succeeds(copy(1).clientUrl("http") + "/version")).isFalse();
        callers.assertExact(copy(CLIENT).url());
    }

    /** Only the copy that is a client reads the endpoints, so the last update leaves the others out. */
    private void turnTlsOn() throws IOException {
        bundle("clients", clients);
        bundle("peers", LoopbackCertificate.create(directory, "peers"));
        properties.put("quoin.member.peer-ssl.bundle", "peers");
        properties.put("quoin.ssl.bundle", "clients");
        properties.put("quoin.endpoints", join(3, copy -> copy.clientUrl("http") + "," + copy.clientUrl("https")));
        update(CLIENT, 3, 2, 1);

        list(3, "https");
        properties.put("quoin.member.ssl.bundle", "clients");
        update(CLIENT, 3, 2, 1);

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

    private void list(int members, String scheme) {
        properties.put("quoin.members", join(members, copy -> copy.entry(scheme)));
    }

    private String join(int members, Function<Copy, String> text) {
        return copies.stream().limit(members).map(text).collect(Collectors.joining(","));
    }

    private Copy copy(int number) {
        return copies.get(number - 1);
    }

    private void update(int... numbers) throws IOException {
        for (int number : numbers) {
            stop(number);
            start(number);
        }
    }

    private void stop(int number) {
        callers.stopCalling(copy(number).url());
        requireNonNull(running.remove(number)).stop();
    }

    /** Starts copies together, and waits until they are ready and count. */
    private void start(int... numbers) throws IOException {
        Files.write(
                example.path("application.properties"),
                properties.entrySet().stream().map(Object::toString).toList());
        for (int number : numbers) {
            ProcessBuilder command = example.java(
                    "-Xmx256m",
                    "-XX:+UseSerialGC",
                    "-Djava.io.tmpdir=" + directory,
                    "-jar",
                    "target/counter.jar",
                    "--copy=" + number,
                    "--server.port=" + copy(number).httpPort());
            running.put(number, Program.start(command, directory.resolve(number + ".log")));
        }
        for (int number : numbers) {
            String url = copy(number).url();
            requireNonNull(running.get(number))
                    .await("its readiness", () -> Http.succeeds(url + "/actuator/health/readiness"));
            callers.call(url);
        }
        callers.awaitAnswers();
    }

    /** Waits until exactly the first copies are the voters, at URLs of this scheme, and returns their IDs by name. */
    private Map<String, Long> awaitVoters(int count, String scheme) throws IOException {
        try (Client client = Client.builder()
                .endpoints(copy(1).clientUrl(scheme))
                .tls(ClientTls.fromFiles(clients.certificate(), clients.certificate(), clients.key(), false))
                .build()) {
            String expected = join(count, copy -> copy.entry(scheme));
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
