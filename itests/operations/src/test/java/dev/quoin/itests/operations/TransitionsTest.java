package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Etcdctl;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.IOException;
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

    @TempDir
    private Path directory;

    @Test
    void aMemberWithoutAQuorumSaysSoAndItsClientsWaitOrFailOver(Server serving) throws IOException {
        try (Cluster cluster = Cluster.of(
                directory,
                List.of(Kind.QUOIN, Kind.QUOIN),
                member -> member.embedded().flags("--enable-v2", "--enable-console"))) {
            Server first = cluster.member(0).launch();
            first.awaitAnswer("/readyz", "the member is starting: " + WAITS);
            CompletableFuture<String> v3 = send(first, "/v3/kv/range", "{\"key\":\"aw==\",\"serializable\":true}");
            CompletableFuture<String> v2 = send(first, "/v2/keys/", "");

            assertThat(get(first, "/livez")).isEqualTo("200 ok\n");
            assertThat(get(first, "/health")).startsWith("503 ").contains("RAFT NO LEADER");
            assertThat(get(first, "/version")).startsWith("200 {\"etcdserver\":\"3.5.");
            assertThat(get(first, "/metrics")).contains("\nquoin_server_ready 0\n");
            assertThat(get(first, "/console/")).startsWith("200 ");
            assertThat(get(first, "/console/api/session")).startsWith("503 ").contains(WAITS);
            Await.that("the status").until(() -> first.tryQuoin("status").text().contains(WAITS));
            for (int i = 0; i < 4; i++) {
                assertThat(put("k", first, serving).text()).isEqualTo("OK\n");
            }
            assertThat(v3).isNotDone();
            assertThat(v2).isNotDone();

            cluster.member(1).launch();
            assertThat(v3.join()).startsWith("200 {\"header\"");
            assertThat(v2.join()).startsWith("200 {\"action\":\"get\"");
        }
    }

    @Test
    void aBundlesWatchesEndWhenTheyThrowAndWhenItStops(Server member) throws IOException {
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
        member.quoin("bundle", "install", jar.toString());
        try {
            awaitWatchers(member, 2);
            assertThat(put("fails", member).text()).isEqualTo("OK\n");
            awaitWatchers(member, 1);
            assertThat(member.log()).containsPattern("callback failed.*com.example.careless");
        } finally {
            member.quoin("bundle", "uninstall", "com.example.careless");
        }
        assertThat(get(member, "/metrics")).contains(watchers(0));
        assertThat(put("forgotten", member).text()).isEqualTo("OK\n");
    }

    @Test
    void aRestartedBundlesServicesWorkAsSoonAsTheyAreRegistered(Server member) throws IOException {
        String component = """
                <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="eager" immediate="true">
                  <implementation class="com.example.eager.EagerCaller"/>
                  <property name="%s" value="/eager"/>
                  <property name="%s" value="client"/>
                  <service><provide interface="dev.quoin.api.endpoint.HttpHandler"/></service>
                  <reference name="channel" interface="io.grpc.Channel" bind="bindChannel"
                             cardinality="0..n" policy="dynamic"/>
                  <reference name="operations" interface="dev.quoin.api.operations.Operations" bind="bindOperations"
                             cardinality="0..n" policy="dynamic"/>
                </scr:component>
                """.formatted(HttpHandler.PATHS, HttpHandler.LISTENERS);
        Path jar = ThirdParty.pack(
                directory,
                "com.example.eager",
                "1.0.0",
                Map.of("DynamicImport-Package", "*", "Service-Component", "OSGI-INF/eager.xml"),
                Map.of("OSGI-INF/eager.xml", component));
        member.quoin("bundle", "install", jar.toString());
        try {
            member.awaitAnswer("/eager", "3 calls");
            member.quoin("bundle", "stop", "v3");
            member.quoin("bundle", "start", "v3");
            member.awaitAnswer("/eager", "5 calls");
            member.quoin("bundle", "update", "operations");
            member.awaitAnswer("/eager", "6 calls");

            assertThat(get(member, "/eager").lines().skip(1)).containsOnly("api OK", "member OK", "operations OK");
        } finally {
            member.quoin("bundle", "uninstall", "com.example.eager");
        }
    }

    /** {@code peer} and {@code auth} need {@code env} too, and may be back later than the member's other dependencies. */
    @Test
    void theMemberWaitsUntilAStartedBundleHasBroughtBackAllServices(Server member) throws IOException {
        String component = """
                <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="start" immediate="true">
                  <implementation class="com.example.eager.StartObserver"/>
                  <property name="%s" value="/start"/>
                  <property name="%s" value="client"/>
                  <service><provide interface="dev.quoin.api.endpoint.HttpHandler"/></service>
                  <reference name="condition" interface="java.util.function.BooleanSupplier"
                             target="(quoin.role=bundles-started)" bind="bindCondition" unbind="unbindCondition"
                             cardinality="0..n" policy="dynamic"/>
                  <reference name="member" interface="dev.quoin.api.server.Member" bind="bindMember"
                             cardinality="0..n" policy="dynamic"/>
                </scr:component>
                """.formatted(HttpHandler.PATHS, HttpHandler.LISTENERS);
        Path jar = ThirdParty.pack(
                directory,
                "com.example.eager",
                "1.0.0",
                Map.of("DynamicImport-Package", "*", "Service-Component", "OSGI-INF/start.xml"),
                Map.of("OSGI-INF/start.xml", component));
        member.quoin("bundle", "install", jar.toString());
        try {
            assertThat(get(member, "/start")).isEqualTo("200 free");
            member.quoin("bundle", "stop", "env");
            assertThat(member.quoin("bundle", "start", "env")).contains("the member is serving again");

            assertThat(get(member, "/start")).isEqualTo("200 waiting");
        } finally {
            member.quoin("bundle", "uninstall", "com.example.eager");
        }
    }

    @Test
    void aFilterThatThrowsOrHangsRefusesItsCallsAndCanBeRemoved(Server member) throws IOException {
        String component = """
                <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="broken">
                  <implementation class="com.example.broken.BrokenFilter"/>
                  <service><provide interface="dev.quoin.api.filter.RequestFilter"/></service>
                </scr:component>
                """;
        Path jar = ThirdParty.pack(
                directory,
                "com.example.broken",
                "1.0.0",
                Map.of("Import-Package", "dev.quoin.api.filter", "Service-Component", "OSGI-INF/broken.xml"),
                Map.of("OSGI-INF/broken.xml", component));
        member.quoin("bundle", "install", jar.toString());
        try {
            assertThat(put("k", member).text()).contains("code = Internal", "BrokenFilter failed");
            assertThat(send(member, "/v3/kv/range", "{\"key\":\"aw==\"}").join())
                    .contains("BrokenFilter did not answer in time");
            assertThat(get(member, "/readyz")).startsWith("200 ");
            member.quoin("status");
        } finally {
            member.quoin("bundle", "uninstall", "com.example.broken");
        }
        assertThat(put("k", member).text()).isEqualTo("OK\n");
        Await.that("the filter's threads end")
                .until(() -> Members.threads(member).stream().noneMatch(name -> name.startsWith("quoin-filter")));
    }

    @Test
    void everyRouteGetsTheStatusAndMessageOfAFilterThatRefuses() throws IOException {
        String component = """
                <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="refusing" immediate="true">
                  <implementation class="com.example.refusing.RefusingFilter"/>
                  <service><provide interface="dev.quoin.api.filter.RequestFilter"/></service>
                </scr:component>
                """;
        String probe = """
                <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="probe">
                  <implementation class="com.example.refusing.ClientProbe"/>
                  <property name="%s" value="/probe"/>
                  <property name="%s" value="client"/>
                  <service><provide interface="dev.quoin.api.endpoint.HttpHandler"/></service>
                  <reference name="client" interface="dev.quoin.client.Client" bind="bind"/>
                </scr:component>
                """.formatted(HttpHandler.PATHS, HttpHandler.LISTENERS);
        Path jar = ThirdParty.pack(
                directory,
                "com.example.refusing",
                "1.0.0",
                Map.of("DynamicImport-Package", "*", "Service-Component", "OSGI-INF/filter.xml,OSGI-INF/probe.xml"),
                Map.of("OSGI-INF/filter.xml", component, "OSGI-INF/probe.xml", probe));
        try (Server own = Members.alone(directory.resolve("data"), "--enable-console")
                .embedded()
                .startReady()) {
            own.quoin("bundle", "install", jar.toString());

            assertThat(get(own, "/probe").substring("200 ".length()).lines())
                    .containsExactly(
                            "get PERMISSION_DENIED: no Range today",
                            "put PERMISSION_DENIED: no Put today",
                            "delete PERMISSION_DENIED: no DeleteRange today",
                            "watch PERMISSION_DENIED: rpc error: code = PermissionDenied desc = no Watch today",
                            "lock PERMISSION_DENIED: no Txn today",
                            "campaign PERMISSION_DENIED: no Txn today");
            assertThat(put("k", own).text()).contains("code = PermissionDenied desc = no Put today");
            for (String path : List.of("/v3/lock/lock", "/v3/election/campaign", "/v3/election/leader")) {
                assertThat(send(own, path, "{\"name\":\"aw==\"}").join())
                        .startsWith("403 ")
                        .containsPattern("no (Txn|Range) today");
            }
            assertThat(send(own, "/v3/kv/put", "{\"key\":\"aw==\"}").join())
                    .startsWith("403 ")
                    .contains("no Put today");
            assertThat(get(own, "/console/api/members")).startsWith("403 ").contains("no MemberList today");
        }
    }

    /** With Go's client, which spreads its calls over the endpoints that are ready. */
    private static Output put(String key, Server... members) throws IOException {
        List<String> endpoints = List.of(members).stream()
                .map(member -> "127.0.0.1:" + member.clientPort())
                .toList();
        return Etcdctl.run("", "--endpoints=" + String.join(",", endpoints), "--command-timeout=30s", "put", key, "v");
    }

    private static void awaitWatchers(Server member, int count) throws IOException {
        member.awaitAnswer("/metrics", watchers(count));
    }

    private static String watchers(int count) {
        return "\netcd_debugging_mvcc_watcher_total " + count + "\n";
    }

    private String get(Server member, String path) {
        return send(member, path, "").join();
    }

    /** Status and body. */
    private CompletableFuture<String> send(Server member, String path, String body) {
        HttpRequest request =
                Http.request(body.isEmpty() ? "GET" : "POST", "http://127.0.0.1:" + member.clientPort() + path, body);
        return Http.CLIENT
                .sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> response.statusCode() + " " + response.body());
    }
}
