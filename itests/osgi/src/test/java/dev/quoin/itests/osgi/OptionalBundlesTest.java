package dev.quoin.itests.osgi;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quoin.itests.support.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.wiring.FrameworkWiring;

/** Each optional bundle is stopped, started and updated with work in progress, and leaves no thread and no class loader. */
@Tag("felix")
final class OptionalBundlesTest {
    private static final int PORT = Ports.free();
    private static final String URL = "http://127.0.0.1:" + PORT;

    @TempDir
    static Path data;

    private static LiveThreads threads;
    private static MemberSettings settings;
    private static QuoinFramework member;
    private static Client client;
    private static int queries;

    /** Shows that a bundle works, and leaves work in progress. */
    private interface Use {
        /** Closing the result waits until that work has been ended. */
        AutoCloseable begin() throws Exception;
    }

    @BeforeAll
    static void start() throws Exception {
        threads = LiveThreads.sinceNow();
        settings = QuoinFramework.settings(data.resolve("member"), PORT);
        Map<String, String> more = Map.of(
                "enable-v2", "true",
                "bcrypt-cost", "4",
                "auth-audit-log", data.resolve("audit").toString());
        member = QuoinFramework.started(
                settings, more, "storage-xodus", "auth", "api-v3", "api-v2", "gateway", "discovery", "proxy");
        client = new Client(PORT);
        client.putWhenServed("key", "1");
    }

    /** A thread that an old version has left under any name is still there now. */
    @AfterAll
    static void stop() throws Exception {
        assertThat(member.failures()).isEmpty();
        client.close();
        member.close();
        // The JDK's timer is started by Watched, and belongs to the common pool.
        threads.awaitNoneBut("ForkJoinPool.commonPool");
    }

    @Test
    void v2() throws Exception {
        swap(member, "v2", List.of("quoin-v2"), () -> {
            awaitAnswer(PORT, "PUT /v2/keys/a?value=1", "", "\"action\":\"set\"");
            assertThat(ask(PORT, "PUT /v2/auth/users/u", "{\"user\":\"u\",\"password\":\"p\"}"))
                    .startsWith("HTTP/1.1 20");
            return held(PORT, "GET /v2/keys/never?wait=true", "");
        });
    }

    @Test
    void jsonGateway() throws Exception {
        swap(member, "v3.gateway", List.of(), () -> {
            awaitAnswer(PORT, "POST /v3/kv/range", "{\"key\":\"a2V5\"}", "\"kvs\"");
            return held(PORT, "POST /v3/watch", "{\"create_request\":{\"key\":\"a2V5\"}}");
        });
    }

    @Test
    void client() throws Exception {
        swap(member, "client", List.of("etcd-client"), () -> {
            Object service = service("dev.quoin.client.Client");
            Object lease = service.getClass().getMethod("lease", Duration.class).invoke(service, Duration.ofMinutes(1));
            assertThat(((Future<?>) lease).get(Client.PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isNotNull();
            return () -> {};
        });
    }

    @Test
    void discovery() throws Exception {
        swap(member, "discovery", List.of("discovery"), () -> {
            String token = "token" + queries++;
            client.put("/_etcd/registry/" + token + "/_config/size", "3");
            awaitAnswer(PORT, "PUT /v2/keys/" + token + "/_config/size?value=3", "", "\"action\":\"set\"");
            Future<?> v3 = join(Map.of("discovery-endpoints", URL, "discovery-token", token));
            Future<?> v2 = join(Map.of("discovery", URL + "/v2/keys/" + token));
            await().atMost(Client.PATIENCE)
                    .until(() -> client.range("/_etcd/registry/" + token).size() == 2);
            awaitAnswer(PORT, "GET /v2/keys/" + token, "", "joining=");
            return () -> {
                assertThat(List.of(v3, v2))
                        .allSatisfy(query -> assertThat(query)
                                .failsWithin(Client.PATIENCE)
                                .withThrowableThat()
                                .withMessageContaining("the bundle was stopped"));
                // A long poll cannot be interrupted; without a change it ends after 10 s.
                awaitAnswer(PORT, "DELETE /v2/keys/" + token + "/1", "", "\"action\":\"delete\"");
            };
        });
    }

    @Test
    void proxy() throws Exception {
        int port = Ports.free();
        int gatewayPort = Ports.free();
        try (QuoinFramework proxies = QuoinFramework.started(data.resolve("proxies"), port, "proxy")) {
            proxies.configure("dev.quoin.proxy.grpc", Map.of("endpoints", URL));
            proxies.configure(
                    "dev.quoin.proxy.gateway", Map.of("endpoints", URL, "listen-addr", "127.0.0.1:" + gatewayPort));
            proxies.configure(
                    "dev.quoin.proxy.v2",
                    Map.of(
                            "initial-cluster",
                            "osgi=" + settings.peerUrl(),
                            "data-dir",
                            data.resolve("proxies").toString()));

            swap(proxies, "proxy", List.of("gateway", "grpc-proxy", "v2-proxy", "proxy-", "etcd-client"), () -> {
                Client proxied = new Client(port);
                proxied.putWhenServed("key", "proxied");
                Watched watched = proxied.watch("key");
                awaitAnswer(port, "PUT /v2/keys/b?value=1", "", "\"action\":\"set\"");
                awaitAnswer(port, "GET /proxy/health", "", "\"health\":\"true\"");
                awaitAnswer(gatewayPort, "GET /version", "", "etcdserver");
                AutoCloseable forwarded = held(gatewayPort, "GET /v2/keys/never?wait=true", "");
                AutoCloseable relayed = held(port, "GET /v2/keys/never?wait=true", "");
                return () -> {
                    try (proxied;
                            watched;
                            forwarded;
                            relayed) {
                        await().atMost(Client.PATIENCE).until(() -> !watched.open());
                    }
                };
            });
            assertThat(proxies.failures()).isEmpty();
        }
    }

    @Test
    void auth() throws Exception {
        awaitAnswer(PORT, "POST /v3/auth/user/add", "{\"name\":\"u\",\"password\":\"p\"}", "200 OK");
        swap(member, "auth", List.of("quoin-audit"), () -> {
            awaitAnswer(PORT, "POST /v3/auth/user/changepw", "{\"name\":\"u\",\"password\":\"q\"}", "200 OK");
            return () -> {};
        });
    }

    /** {@code names} is how the names of the bundle's threads begin. */
    private static void swap(QuoinFramework framework, String name, List<String> names, Use use) throws Exception {
        Bundle bundle = framework.bundle(name);
        OldLoaders old = new OldLoaders();
        old.add(bundle);
        // Not the threads themselves: one that has ended still holds its task.
        List<Integer> others = named(names).map(System::identityHashCode).toList();

        interrupt(use, () -> framework.stop(name));
        await().atMost(Client.PATIENCE)
                .untilAsserted(() ->
                        assertThat(named(names)).allMatch(thread -> others.contains(System.identityHashCode(thread))));
        framework.start(name);
        interrupt(use, () -> update(framework, bundle));
        interrupt(use, () -> {
            old.awaitCollected();
            framework.stop(name);
        });
        framework.start(name);
        client.putWhenServed("key", name);
    }

    /** In a method of its own, so that no local variable keeps the work and its classes. */
    private static void interrupt(Use use, AutoCloseable change) throws Exception {
        AutoCloseable work = use.begin();
        change.close();
        work.close();
    }

    private static void update(QuoinFramework framework, Bundle bundle) throws Exception {
        // A singleton whose packages are in use does not resolve before the refresh.
        bundle.stop(Bundle.STOP_TRANSIENT);
        bundle.update();
        CompletableFuture<Object> refreshed = new CompletableFuture<>();
        framework.context().getBundle().adapt(FrameworkWiring.class).refreshBundles(null, refreshed::complete);
        refreshed.get(Client.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        bundle.start(Bundle.START_TRANSIENT);
    }

    private static Stream<Thread> named(List<String> names) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> names.stream().anyMatch(thread.getName()::startsWith));
    }

    /** Registers with a discovery service, and waits there for two more members. */
    private static Future<?> join(Map<String, String> flags) throws Exception {
        Class<?> type = member.bundle("api").loadClass("dev.quoin.api.discovery.DiscoverySettings");
        Object discovery = service("dev.quoin.api.discovery.Discovery");
        return (Future<?>) discovery
                .getClass()
                .getMethod("join", type, long.class, String.class, List.class)
                .invoke(
                        discovery,
                        type.getConstructor(Map.class).newInstance(flags),
                        1L,
                        "joining",
                        List.of("http://127.0.0.1:1"));
    }

    private static Object service(String type) {
        BundleContext context = member.context();
        ServiceReference<?>[] found = await().atMost(Client.PATIENCE)
                .pollInSameThread()
                .until(() -> context.getAllServiceReferences(type, null), references -> references != null);
        return context.getService(found[0]);
    }

    private static void awaitAnswer(int port, String request, String body, String expected) {
        await().atMost(Client.PATIENCE)
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(ask(port, request, body)).contains(expected));
    }

    private static String ask(int port, String request, String body) throws IOException {
        try (Socket socket = send(port, request, body)) {
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    /** A response that has begun and does not end by itself. */
    private static AutoCloseable held(int port, String request, String body) throws IOException {
        Socket socket = send(port, request, body);
        assertThat(socket.getInputStream().readNBytes(12)).asString(UTF_8).isEqualTo("HTTP/1.1 200");
        return () -> {
            try (socket) {
                // It times out unless the server ends the response.
                assertThat(socket.getInputStream().readAllBytes()).isNotEmpty();
            }
        };
    }

    /** By a socket, because the JDK's HTTP clients have threads of their own. */
    private static Socket send(int port, String request, String body) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout((int) Client.PATIENCE.toMillis());
        String head = " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Type: application/json\r\n";
        socket.getOutputStream()
                .write((request + head + "Content-Length: " + body.length() + "\r\n\r\n" + body).getBytes(UTF_8));
        return socket;
    }
}
