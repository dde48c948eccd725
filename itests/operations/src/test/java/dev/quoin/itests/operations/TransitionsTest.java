package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.env.fixture.Etcdctl;
import dev.quoin.env.fixture.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** What clients see of a member that starts, and what a third party's bundle can do to one that serves. */
@ExtendWith(SharedMember.class)
final class TransitionsTest {
    private static final String WAITS = "waiting for a leader";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    private Path directory;

    @Test
    void aMemberWithoutAQuorumSaysSoAndItsClientsWaitOrFailOver(LiveMember serving) throws IOException {
        int[] ports = {Ports.free(), Ports.free()};
        try (LiveMember first = launch(0, ports)) {
            first.awaitAnswer("/readyz", "the member is starting: " + WAITS);
            CompletableFuture<String> v3 = send(first, "/v3/kv/range", "{\"key\":\"aw==\",\"serializable\":true}");
            CompletableFuture<String> v2 = send(first, "/v2/keys/", null);

            assertThat(get(first, "/livez")).isEqualTo("200 ok\n");
            assertThat(get(first, "/health")).startsWith("503 ").contains("RAFT NO LEADER");
            assertThat(get(first, "/version")).startsWith("200 {\"etcdserver\":\"3.5.");
            assertThat(get(first, "/metrics")).contains("\nquoin_server_ready 0\n");
            assertThat(get(first, "/console/")).startsWith("200 ");
            assertThat(get(first, "/console/api/session")).startsWith("503 ").contains(WAITS);
            Patience.await("the status")
                    .until(() -> first.quoin("status").text().contains(WAITS));
            for (int i = 0; i < 4; i++) {
                assertThat(put("k", first, serving).text()).isEqualTo("OK\n");
            }
            assertThat(v3).isNotDone();
            assertThat(v2).isNotDone();

            try (LiveMember second = launch(1, ports)) {
                second.awaitReady();
                assertThat(v3.join()).startsWith("200 {\"header\"");
                assertThat(v2.join()).startsWith("200 {\"action\":\"get\"");
            }
        }
    }

    @Test
    void aBundlesWatchesEndWhenTheyThrowAndWhenItStops(LiveMember member) throws IOException {
        String component = """
                <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="careless" init="1" immediate="true">
                  <implementation class="com.example.careless.CarelessWatcher"/>
                  <reference name="ready" interface="dev.quoin.api.server.Ready" parameter="0"/>
                </scr:component>
                """;
        Path jar = ThirdParty.pack(
                directory,
                "com.example.careless",
                "1.0.0",
                Map.of(
                        "Import-Package", "com.google.protobuf,dev.quoin.api.mvcc,dev.quoin.api.server",
                        "Service-Component", "OSGI-INF/careless.xml"),
                Map.of("OSGI-INF/careless.xml", component));
        awaitWatchers(member, 0);
        member.done("bundle", "install", jar.toString());
        try {
            awaitWatchers(member, 2);
            assertThat(put("fails", member).text()).isEqualTo("OK\n");
            awaitWatchers(member, 1);
            assertThat(member.log()).containsPattern("callback failed.*com.example.careless");
        } finally {
            member.done("bundle", "uninstall", "com.example.careless");
        }
        assertThat(get(member, "/metrics")).contains(watchers(0));
        assertThat(put("forgotten", member).text()).isEqualTo("OK\n");
    }

    private LiveMember launch(int index, int[] ports) throws IOException {
        return LiveMember.launched(
                directory.resolve("data" + index),
                ports[index],
                List.of(
                        "--name=m" + index,
                        "--initial-cluster=m0=http://127.0.0.1:" + ports[0] + ",m1=http://127.0.0.1:" + ports[1],
                        "--enable-v2",
                        "--enable-console"));
    }

    /** With Go's client, which spreads its calls over the endpoints that are ready. */
    private static Etcdctl.Output put(String key, LiveMember... members) throws IOException {
        List<String> endpoints = List.of(members).stream()
                .map(member -> "127.0.0.1:" + member.port())
                .toList();
        return Etcdctl.run("", "--endpoints=" + String.join(",", endpoints), "--command-timeout=30s", "put", key, "v");
    }

    private static void awaitWatchers(LiveMember member, int count) throws IOException {
        member.awaitAnswer("/metrics", watchers(count));
    }

    private static String watchers(int count) {
        return "\netcd_debugging_mvcc_watcher_total " + count + "\n";
    }

    private String get(LiveMember member, String path) {
        return send(member, path, null).join();
    }

    /** Status and body. */
    private CompletableFuture<String> send(LiveMember member, String path, String body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + member.port() + path))
                .timeout(Patience.LIMIT);
        if (body != null) {
            request.POST(HttpRequest.BodyPublishers.ofString(body));
        }
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> response.statusCode() + " " + response.body());
    }
}
