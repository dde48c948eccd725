package dev.quoin.compat.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpServer;
import dev.quoin.itests.support.Etcdctl;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.tls.Authority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Flags of etcd 3.3 take effect on a member and on a v2 proxy at that level. */
@Timeout(300)
@SuppressWarnings("NullAway.Init") // set before all tests
final class Level33FlagsTest {
    private static final String LOOPBACK = "127.0.0.1";
    private static final int PEER_PORT = Ports.free();
    private static final String TLS_URL = "https://127.0.0.1:" + Ports.free();
    private static final String METRICS_URL = "http://127.0.0.1:" + Ports.free();
    private static final String TOKEN = "--initial-cluster-token=chosen";

    @TempDir
    private static Path shared;

    private static Authority authority;
    private static Server member;
    private static String etcdsClusterId;

    @BeforeAll
    static void start() throws Exception {
        try (Server etcd = CommandLines.start(
                Server.Kind.ETCD, shared.resolve("etcd"), Map.of(), CommandLines.member("m", PEER_PORT, TOKEN))) {
            etcd.awaitLine("ready to serve client requests");
            etcdsClusterId = clusterId(etcd);
        }
        authority = Authority.create(shared.resolve("tls"), "authority");
        Authority.Issued own = authority.issue("server", LOOPBACK);
        member = CommandLines.atLevel(
                "3.3",
                shared,
                CommandLines.member(
                        "m",
                        PEER_PORT,
                        TOKEN,
                        "--listen-client-urls=http://127.0.0.1:PORT," + TLS_URL,
                        "--cert-file=" + own.certificate(),
                        "--key-file=" + own.key(),
                        "--ca-file=" + authority.certificate(),
                        "--wal-dir=separate",
                        "--snapshot-count=3",
                        "--max-snapshots=2",
                        "--max-txn-ops=2",
                        "--max-request-bytes=4096",
                        "--quota-backend-bytes=50000000",
                        "--cors=http://allowed.test",
                        "--metrics=extensive",
                        "--listen-metrics-urls=" + METRICS_URL,
                        "--enable-pprof",
                        "--log-package-levels=etcdserver/auth=ERROR"));
        member.awaitLine("ready to serve client requests");
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    private static String clusterId(Server program) throws IOException {
        return JsonParser.parseString(program.print("get", "none", "-w", "json"))
                .getAsJsonObject()
                .getAsJsonObject("header")
                .get("cluster_id")
                .getAsString();
    }

    @Test
    void theTokenGivesEtcdsClusterId() throws IOException {
        assertThat(clusterId(member)).isEqualTo(etcdsClusterId);
    }

    @Test
    void theWalIsInItsDirectoryAndSnapshotsAreFrequent() {
        assertThat(shared.resolve("separate")).isDirectoryContaining("glob:**.wal");
        assertThat(shared.resolve("m.etcd/member/wal")).doesNotExist();
        writeUntilFiveSnapshots();
    }

    private static void writeUntilFiveSnapshots() {
        await().atMost(Duration.ofMinutes(2)).until(() -> {
            Http.send("PUT", member.endpoint() + "/v2/keys/k", "value=v");
            return member.log().split("saved snapshot", -1).length > 5;
        });
    }

    /** As in etcd, files are purged every 30 s. */
    @Test
    @Tag("long")
    void oldSnapshotsArePurged() {
        writeUntilFiveSnapshots();
        await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
            try (Stream<Path> files = Files.list(shared.resolve("m.etcd/member/snap"))) {
                // The snapshot of the last checkpoint is kept too.
                assertThat(files.filter(file -> file.toString().endsWith(".snap")))
                        .hasSizeBetween(2, 3);
            }
        });
    }

    @Test
    void requestsAreLimited() throws IOException {
        String endpoint = "--endpoints=" + member.endpoint();
        String timeout = "--command-timeout=60s";
        assertThat(Etcdctl.run("\nget a\nget b\n\n\n", endpoint, timeout, "txn").text())
                .startsWith("SUCCESS");
        assertThat(Etcdctl.run("\nget a\nget b\nget c\n\n\n", endpoint, timeout, "txn")
                        .text())
                .contains("too many operations in txn request");
        assertThat(Etcdctl.run("x".repeat(5000), endpoint, timeout, "put", "large")
                        .text())
                .contains("request is too large");
    }

    @Test
    void onlyTheNamedOriginIsAllowed() throws Exception {
        assertThat(allowedOrigin("http://allowed.test")).containsExactly("http://allowed.test");
        assertThat(allowedOrigin("http://other.test")).isEmpty();
    }

    private static List<String> allowedOrigin(String origin) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(member.endpoint() + "/v2/keys"))
                .header("Origin", origin)
                .build();
        return Http.CLIENT
                .send(request, HttpResponse.BodyHandlers.discarding())
                .headers()
                .allValues("access-control-allow-origin");
    }

    @Test
    void monitoringFollowsItsFlags() throws Exception {
        member.print("get", "none");
        assertThat(Http.get(METRICS_URL + "/metrics"))
                .contains("grpc_server_handling_seconds_bucket", "etcd_server_quota_backend_bytes 5e+07");
        assertThat(Http.send("GET", member.endpoint() + "/debug/pprof/", "").statusCode())
                .isEqualTo(200);
    }

    /** Creating a role is logged at level info. */
    @Test
    void onePackageHasItsOwnLogLevel() throws Exception {
        HttpRequest create = HttpRequest.newBuilder(URI.create(member.endpoint() + "/v2/auth/roles/unlogged"))
                .PUT(HttpRequest.BodyPublishers.ofString("{\"role\":\"unlogged\"}"))
                .build();
        assertThat(Http.CLIENT
                        .send(create, HttpResponse.BodyHandlers.discarding())
                        .statusCode())
                .isEqualTo(201);
        assertThat(member.log()).contains(" I | ").doesNotContain("unlogged");
    }

    @Test
    void caFileRequiresAClientCertificate() throws Exception {
        Authority.Issued client = authority.issue("client", LOOPBACK);
        String get = "--endpoints=" + TLS_URL + " --cacert=" + authority.certificate() + " get none";
        String identified = get + " --command-timeout=60s --cert=" + client.certificate() + " --key=" + client.key();
        assertThat(Etcdctl.run("", identified.split(" ", -1)).status()).isZero();
        assertThat(Etcdctl.run("", (get + " --command-timeout=1s").split(" ", -1))
                        .status())
                .isNotZero();
    }

    /** With the defaults, the request would wait for ever and the member list would be fetched every 30 s. */
    @Test
    void theProxyFollowsItsIntervals(@TempDir Path directory) throws Exception {
        AtomicInteger refreshes = new AtomicInteger();
        HttpServer peer = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        String peerUrl = "http://127.0.0.1:" + peer.getAddress().getPort();
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            byte[] members = "[{\"peerURLs\":[\"%s\"],\"clientURLs\":[\"http://127.0.0.1:%d\"]}]"
                    .formatted(peerUrl, silent.getLocalPort())
                    .getBytes(UTF_8);
            peer.createContext("/members", exchange -> {
                refreshes.incrementAndGet();
                exchange.sendResponseHeaders(200, members.length);
                exchange.getResponseBody().write(members);
                exchange.close();
            });
            peer.start();
            List<String> flags = List.of(
                    "--proxy=on",
                    "--listen-client-urls=http://127.0.0.1:PORT",
                    "--initial-cluster=m=" + peerUrl,
                    "--proxy-refresh-interval=20",
                    "--proxy-read-timeout=200",
                    "--proxy-failure-wait=0");
            try (Server proxy = CommandLines.atLevel("3.3", directory, flags)) {
                proxy.awaitLine("httpproxy: endpoints found");
                await().atMost(Duration.ofMinutes(2)).until(() -> refreshes.get() > 10);
                // A member that is still avoided would give 503 the second time.
                for (int i = 0; i < 2; i++) {
                    assertThat(Http.send("GET", proxy.endpoint() + "/v2/keys/k", "")
                                    .statusCode())
                            .isEqualTo(502);
                }
            }
        } finally {
            peer.stop(0);
        }
    }
}
