package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.osgi.KarafHost.Application;
import dev.quoin.itests.osgi.application.EchoPlugin;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Writers;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Quoin and the application of a Karaf that is in use leave each other alone, whichever is installed first. */
@Tag("felix")
@Tag("long")
@EnabledOnOs(value = OS.LINUX, architectures = "amd64", disabledReason = "Camel uses Netty's native transport")
final class KarafHostTest {
    private static final Path KAR = Path.of(System.getProperty("quoin.kar")).normalize();
    private static final String INSTALL = "kar:install " + KAR.toUri();
    private static final String REMOVE =
            "kar:uninstall " + KAR.getFileName().toString().replaceFirst("\\.kar$", "");
    private static final String OPTIONAL_FEATURES =
            "quoin-singleton quoin-cluster-config quoin-rsa-discovery quoin-oidc";
    private static final Duration WRITE_PAUSE = Duration.ofMillis(400);

    private final int port = Ports.free();
    private KarafHost host;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        host = new KarafHost(directory);
        host.karaf.configure(
                MemberSettings.ENDPOINT,
                Map.of(
                        "listen-client-urls",
                        "http://127.0.0.1:" + port,
                        "listen-peer-urls",
                        "http://127.0.0.1:" + Ports.free()));
        host.prepare();
    }

    @AfterEach
    void stop(TestInfo test) throws IOException {
        try (KarafHost stopped = host) {
            String log = stopped.karaf.log();
            Files.writeString(
                    Path.of("target", test.getTestMethod().orElseThrow().getName() + ".log"), log);
            assertThat(log.lines().filter(line -> line.matches(".*(Linkage|NoSuchMethod|AbstractMethod)Error.*")))
                    .isEmpty();
        }
    }

    @Test
    void camelAndQuoinLeaveEachOtherAlone() throws Exception {
        installAfterQuoin(Application.CAMEL);
        installAndRemoveQuoinBeside(Application.CAMEL, host.wiringAfter());
    }

    @Test
    void cxfWithTheHostsOwnLibrariesAndQuoinLeaveEachOtherAlone() throws Exception {
        installAfterQuoin(Application.CXF);
        installAndRemoveQuoinBeside(Application.CXF, host.wiringAfter("feature:install host-scr host-consumer"));
    }

    /** Karaf prefers bundles that no feature manages to Quoin's private libraries. */
    @Test
    void quoinServesBesideItsOwnLibrariesInstalledByHand() throws Exception {
        String libraries = new Features()
                .expand("runtime").stream()
                        .map(jar -> jar.file().toUri().toString())
                        .filter(url -> url.contains("/io/netty/") || url.contains("/com/google/"))
                        .collect(Collectors.joining(" "));
        List<String> before = host.wiringAfter("bundle:install -s " + libraries);
        assertUnchanged(before, host.wiringAfter(INSTALL));
        try (Client client = new Client(port)) {
            client.putWhenServed("key", "1");
        }
    }

    private void installAndRemoveQuoinBeside(Application application, List<String> before) throws Exception {
        try (HostTraffic traffic = new HostTraffic(host.urls(application))) {
            List<String> beside = host.wiringAfter(INSTALL, "feature:install " + OPTIONAL_FEATURES);
            assertUnchanged(before, beside);
            assertThat(beside)
                    .filteredOn(line -> line.startsWith("org.apache.felix.scr/"))
                    .hasSize(1);
            try (Client client = new Client(port)) {
                client.putWhenServed("key/again", "2");
                try (Writers<String> writers = client.startWriters(WRITE_PAUSE)) {
                    writers.awaitMore(10);
                    traffic.assertUndisturbed();
                    assertThat(writers.refusals()).isEmpty();
                }
                assertThat(client.range("key")).containsOnlyKeys("key", "key/again");
            }
            List<String> after = host.wiringAfter("feature:uninstall " + OPTIONAL_FEATURES, REMOVE);
            assertUnchanged(before, after);
            assertThat(after).hasSameSizeAs(before);
            traffic.assertUndisturbed();
        }
    }

    /** Leaves the application running, and Quoin removed. */
    private void installAfterQuoin(Application application) throws Exception {
        List<String> quoin = host.wiringAfter(INSTALL).stream()
                .filter(line -> line.startsWith("dev.quoin."))
                .toList();
        try (Client client = new Client(port)) {
            client.putWhenServed("key", "1");
            long term = client.term();
            try (Writers<String> writers = client.startWriters(WRITE_PAUSE);
                    HostTraffic traffic = host.start(application)) {
                traffic.assertUndisturbed();
                assertUnchanged(
                        quoin, host.wiringAfter("feature:install host-consumer", "bundle:install -s " + plugin()));
                assertThat(ClientCalls.blockingUnaryCall(
                                        client.channel,
                                        EchoPlugin.ECHO,
                                        CallOptions.DEFAULT,
                                        PutRequest.getDefaultInstance())
                                .getValue()
                                .toStringUtf8())
                        .isEqualTo("echo");

                List<String> after = host.wiringAfter("bundle:uninstall plugin", "feature:uninstall host-consumer");
                assertUnchanged(quoin, after);
                writers.awaitMore(10);
                writers.finish();
                assertThat(writers.refusals()).isEmpty();
                assertThat(client.range(Client.WRITTEN)).isEqualTo(writers.acknowledged());
                assertThat(client.term()).isEqualTo(term);

                // Karaf has installed Declarative Services for Quoin, and removes them with it.
                assertUnchanged(
                        after.stream()
                                .filter(line -> !line.matches("(dev.quoin|org.osgi|org.apache.(felix|karaf).scr).*"))
                                .toList(),
                        host.wiringAfter(REMOVE));
            }
        }
    }

    /** It has the imports that bnd writes for a generated gRPC service, and uses the host's Gson. */
    private URI plugin() throws IOException {
        return host.bundle(
                "plugin",
                """
                Bundle-Activator: %s
                Import-Package: org.osgi.framework,%s,com.google.gson,
                 io.grpc;io.grpc.stub;io.grpc.protobuf;version="[1.86,2)",
                 com.google.protobuf;version="[4.37,5)",com.google.common.util.concurrent;version="[33.8,34)"
                """.formatted(EchoPlugin.class.getName(), PutRequest.class.getPackageName()),
                EchoPlugin.class);
    }

    private static void assertUnchanged(List<String> before, List<String> after) {
        assertThat(before).isNotEmpty();
        assertThat(before.stream().filter(line -> !after.contains(line)).map(line -> line.split(" ", -1)[0]))
                .as("bundles that were removed, stopped, refreshed or rewired; Karaf's log in target/ says why")
                .isEmpty();
    }
}
