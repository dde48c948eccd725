package dev.quoin.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.discovery.DiscoveryException;
import dev.quoin.api.discovery.DiscoverySettings;
import dev.quoin.client.Client;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import dev.quoin.itests.support.http.FaultRelay;
import dev.quoin.itests.support.http.FaultRelay.Fault;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** v2 and v3 discovery, with an etcd on loopback as the service. */
@Timeout(120)
@Tag("ci")
final class DiscoveryServiceTest {
    private static Server etcd;
    private static Client client;

    private final DiscoveryComponent discovery = new DiscoveryComponent();
    private final String token = UUID.randomUUID().toString();

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        SystemEtcd.assumeInstalled();
        etcd = SystemEtcd.start(directory, "--enable-v2", "--heartbeat-interval=10", "--election-timeout=100");
        client = Client.builder()
                .endpoints(etcd.endpoint())
                .failoverTimeout(Duration.ofSeconds(60))
                .build();
    }

    @AfterAll
    static void stop() throws IOException {
        client.close();
        etcd.close();
    }

    @AfterEach
    void endQueries() {
        discovery.stop();
    }

    private DiscoverySettings settings(int version, String service) {
        return new DiscoverySettings(
                version == 2
                        ? Map.of("discovery", service + "/v2/keys/" + token)
                        : Map.of("discovery-endpoints", service, "discovery-token", token));
    }

    private DiscoverySettings cluster(int version, String size) throws IOException {
        if (version == 2) {
            HttpURLConnection put = (HttpURLConnection)
                    URI.create(etcd.endpoint() + "/v2/keys/" + token + "/_config/size?value=" + size)
                            .toURL()
                            .openConnection();
            put.setRequestMethod("PUT");
            assertThat(put.getResponseCode()).isEqualTo(201);
        } else {
            client.put("/_etcd/registry/" + token + "/_config/size", size).join();
        }
        return settings(version, etcd.endpoint());
    }

    private CompletableFuture<String> join(DiscoverySettings settings, int id, String name) {
        return discovery.join(settings, id, name, List.of("http://127.0.0.1:" + id));
    }

    private static void assertFails(CompletableFuture<String> result, String message) {
        assertThatThrownBy(result::join)
                .cause()
                .isInstanceOf(DiscoveryException.class)
                .hasMessageStartingWith(message);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void theFirstMembersFormTheClusterAndLaterOnesFindItFull(int version) throws IOException {
        DiscoverySettings settings = cluster(version, "2");
        CompletableFuture<String> observer = discovery.members(settings, "", List.of());
        CompletableFuture<String> first = join(settings, 1, "a");
        String members = join(settings, 2, "b").join();
        assertThat(members.split(",", -1)).containsExactlyInAnyOrder("a=http://127.0.0.1:1", "b=http://127.0.0.1:2");
        assertThat(List.of(first.join(), observer.join())).containsOnly(members);
        assertFails(join(settings, 3, "c"), "discovery: cluster is full");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void refusesAWrongTokenOrSize(int version) throws IOException {
        assertFails(join(settings(version, etcd.endpoint()), 1, "a"), "discovery: size key not found");
        assertFails(join(cluster(version, "three"), 1, "a"), "discovery: size key is bad");
    }

    @Test
    void refusesDuplicates() throws IOException {
        DiscoverySettings settings = cluster(2, "2");
        CompletableFuture<String> first = join(settings, 1, "same");
        assertFails(join(settings, 2, "same"), "discovery: found duplicate name");
        assertFails(first, "discovery: found duplicate name");
        assertFails(join(settings, 1, "same"), "discovery: found duplicate id");
    }

    @Test
    void refusesAUrlThatIsNoDiscoveryService() {
        assertFails(
                join(new DiscoverySettings(Map.of("discovery", etcd.endpoint() + "/other")), 1, "a"),
                "discovery: bad discovery endpoint");
        assertFails(join(new DiscoverySettings(Map.of("discovery", "token")), 1, "a"), "discovery: invalid URL");
    }

    /** etcd accepts a request line with an absolute URL, so it can stand in for the HTTP proxy. */
    @Test
    void goesThroughTheDiscoveryProxy() throws IOException {
        cluster(2, "1");
        DiscoverySettings settings = new DiscoverySettings(Map.of(
                "discovery",
                "http://127.0.0.1:" + Ports.free() + "/v2/keys/" + token,
                "discovery-proxy",
                "127.0.0.1:" + etcd.clientPort()));
        assertThat(join(settings, 1, "a").join()).isEqualTo("a=http://127.0.0.1:1");
    }

    @ParameterizedTest
    @EnumSource(names = {"THROTTLE", "CUT_RESPONSE"})
    void retriesAResponseThatIsThrottledOrCut(Fault fault) throws IOException {
        cluster(2, "1");
        try (FaultRelay relay = new FaultRelay(etcd.endpoint())) {
            relay.once(fault, head -> head.startsWith("PUT"));
            assertThat(join(settings(2, relay.url()), 1, "a").join()).isEqualTo("a=http://127.0.0.1:1");
        }
    }

    @Test
    void retriesAServiceThatFails() throws Exception {
        AtomicInteger calls = new AtomicInteger();
        try (Registry registry = new Registry() {
            @Override
            public Optional<String> size() throws IOException {
                if (calls.incrementAndGet() == 1) {
                    throw new IOException("connection refused");
                }
                return Optional.of("1");
            }

            @Override
            public Listing list() {
                return new Listing(List.of(new Entry("1", "a=http://127.0.0.1:1")), 1);
            }

            /** The first registration is applied, but its response is lost. */
            @Override
            public boolean register(Entry entry) throws IOException {
                if (calls.incrementAndGet() == 3) {
                    throw new IOException("connection reset");
                }
                return false;
            }

            @Override
            public void awaitChange(Listing since) {}

            @Override
            public void close() {}
        }) {
            assertThat(new Rendezvous(registry).join("1", "a", List.of("http://127.0.0.1:1")))
                    .isEqualTo("a=http://127.0.0.1:1");
        }
    }
}
