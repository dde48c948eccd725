package dev.quoin.compat.auth;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.compat.MockIssuer;
import dev.quoin.compat.proxy.CommandLines;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Etcdctl;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Logins through authenticators beside a real etcd member, through the gRPC proxy, and at their expiry. */
@Tag("long")
class AuthenticatorClusterTest {
    private static final String INVALID = "invalid auth token";
    private static final String EXPIRED = INVALID + ": the login has expired";
    private static final String PUT = "key: '/alice/k' value: 'v'";

    @TempDir
    private Path directory;

    private MockIssuer issuer;
    private String plugin;

    static Stream<Arguments> releasesAndTokens() {
        return Stream.concat(
                Release.tested().stream().map(release -> Arguments.of(release, false)),
                Stream.of(Arguments.of(Release.INSTALLED, true)));
    }

    @BeforeEach
    void startIssuer() throws Exception {
        issuer = new MockIssuer();
        plugin = PasswordPlugin.write(directory.resolve("passwords.jar")).toString();
    }

    @AfterEach
    void stopIssuer() {
        issuer.close();
    }

    @ParameterizedTest
    @MethodSource("releasesAndTokens")
    void aLoginWorksOnEachMemberOfQuoinAndEtcdAppliesTheSame(Release release, boolean jwt) throws Exception {
        Path key = Files.writeString(directory.resolve("jwt.key"), "a key for the tokens of this test alone");
        String tokens = jwt ? "jwt,sign-method=HS256,ttl=1h,priv-key=" + key : "simple";
        try (Cluster cluster = Cluster.of(directory, List.of(Kind.ETCD, Kind.QUOIN, Kind.QUOIN), member -> {
                            member.at(release)
                                    .flags("--bcrypt-cost=4", "--election-timeout=3000", "--auth-token=" + tokens);
                            if (member.kind() == Kind.QUOIN) {
                                issuer.trustedBy(member).alwaysEmbedded();
                            }
                        })
                        .start();
                Rpcs etcd = new Rpcs(cluster.member(0));
                Rpcs first = new Rpcs(cluster.member(1));
                Rpcs second = new Rpcs(cluster.member(2))) {
            List<Server> quoins = cluster.members().subList(1, 3);
            for (Server quoin : quoins) {
                quoin.awaitReady();
                quoin.quoin("bundle", "install", plugin);
                quoin.awaitAnswer("/version", "\"etcdcluster\":\"" + release + ".0\"");
            }
            cluster.moveLeaderTo(cluster.member(0));
            first.addUserWithoutPassword("", "alice");
            first.addUser("", "carol", "own");
            first.call("", "Auth/UserGrantRole", "user: 'carol' role: 'alice'");
            String root = first.enable("r");
            String bearer = issuer.token("alice");
            for (Rpcs quoin : List.of(first, second)) {
                Await.answer("the issuer's keys", () -> quoin.call(bearer, "KV/Put", PUT));
            }

            for (String password : List.of(bearer, "for 3600")) {
                String token = first.login("alice", password);
                second.call(token, "KV/Put", PUT);
                assertThat(second.outcome(token, "KV/Put", "key: '/other'")).contains("permission denied");
                assertThat(etcd.outcome(token, "KV/Put", PUT)).contains(INVALID);
                renewsALeaseThroughTheLeader(first, second, token);
                String endpoints = "--endpoints=" + quoins.get(0).endpoint() + ","
                        + quoins.get(1).endpoint();
                ProcessBuilder put = Etcdctl.process(
                        endpoints, "--dial-timeout=60s", "--command-timeout=60s", "--user=alice:" + password);
                put.command().set(0, release.etcdctl().toString());
                put.command().addAll(List.of("put", "/alice/etcdctl", "v"));
                assertThat(Program.output(put)).endsWith("OK\n");
                // etcd itself logs the tokens that it refuses.
                String part = token.substring(token.length() - 30, token.length() - 10);
                assertThat(quoins).noneMatch(quoin -> quoin.wholeLog().contains(part));
            }

            String own = etcd.login("carol", "own");
            assertThat(List.of(etcd, first, second))
                    .allMatch(member -> member.outcome(own, "KV/Range", "key: '/alice/etcdctl'")
                            .contains("value"));
            assertThat(List.of(MixedClusterTest.hash(first, root), MixedClusterTest.hash(second, root)))
                    .containsOnly(MixedClusterTest.hash(etcd, root));
        }
    }

    private static void renewsALeaseThroughTheLeader(Rpcs first, Rpcs second, String token) {
        first.call(token, "Lease/LeaseGrant", "ID: 1 TTL: 600");
        first.call(token, "KV/Put", "key: '/alice/held' lease: 1");
        assertThat(second.outcome(token, "Lease/LeaseKeepAlive", "ID: 1")).contains("TTL: 600");
        assertThat(second.outcome(token, "Lease/LeaseTimeToLive", "ID: 1 keys: true"))
                .contains("/alice/held");
        second.call(token, "Lease/LeaseRevoke", "ID: 1");
    }

    @Test
    void streamsEndWithTheirLoginAlsoThroughTheProxy() throws Exception {
        List<Program> clients = new ArrayList<>();
        try (Server member = issuer.trustedBy(Server.of(Kind.QUOIN, directory.resolve("data")))
                        .flags("--bcrypt-cost=4", "--log-level=debug")
                        .startReady();
                Server proxy = CommandLines.grpcProxy(Kind.QUOIN, directory, "127.0.0.1:" + member.clientPort());
                Rpcs rpcs = new Rpcs(member);
                Rpcs proxied = new Rpcs(proxy)) {
            member.quoin("bundle", "install", plugin);
            rpcs.addUserWithoutPassword("", "alice");
            String root = rpcs.enable("r");
            String lasting = issuer.token("alice");
            Await.answer("the issuer's keys", () -> proxied.call(proxied.login("alice", lasting), "KV/Put", PUT));
            proxied.call(proxied.login("alice", "for 3600"), "KV/Put", PUT);
            rpcs.call(root, "Lease/LeaseGrant", "ID: 1 TTL: 600");
            rpcs.call(root, "Lock/Lock", "name: '/alice/lock' lease: 1");
            rpcs.call(root, "Lease/LeaseGrant", "ID: 2 TTL: 20");

            Instant expires = Instant.now().plusSeconds(20).truncatedTo(ChronoUnit.SECONDS);
            String token = issuer.token("alice", expires);
            clients.add(etcdctl(member, token, "lease", "keep-alive", "2"));
            clients.add(etcdctl(member, token, "watch", "/alice/k", "--rev=1"));
            clients.add(etcdctl(proxy, token, "watch", "/alice/k", "--rev=1"));
            // The names are /alice/k and /alice/lock.
            List<CompletableFuture<String>> streams = List.of(
                    post(member, token, "watch", "{'create_request': {'key': 'L2FsaWNlL2s='}}"),
                    post(member, token, "lock/lock", "{'name': 'L2FsaWNlL2xvY2s='}"),
                    post(member, token, "election/campaign", "{'name': 'L2FsaWNlL2xvY2s='}"),
                    post(member, token, "election/observe", "{'name': 'L2FsaWNlL2xvY2s='}"));
            clients.get(0).awaitLine("keepalived");
            clients.get(1).awaitLine("PUT");
            clients.get(2).awaitLine("PUT");

            for (CompletableFuture<String> stream : streams) {
                assertThat(stream.get(Await.LIMIT.toSeconds(), SECONDS)).contains(EXPIRED);
            }
            clients.forEach(Program::awaitExit);
            assertThat(Instant.now()).isAfterOrEqualTo(expires);
            assertThat(proxied.outcome(token, "KV/Put", PUT)).contains(INVALID);
            assertThat(member.wholeLog() + proxy.wholeLog()).doesNotContain(MockIssuer.signatureOf(token));
        } finally {
            clients.forEach(Program::close);
        }
    }

    private Program etcdctl(Server through, String password, String... command) throws IOException {
        ProcessBuilder etcdctl = Etcdctl.process(
                "--endpoints=127.0.0.1:" + through.clientPort(), "--dial-timeout=60s", "--user=alice:" + password);
        etcdctl.command().addAll(List.of(command));
        return Program.start(etcdctl, Files.createTempFile(directory, "etcdctl", ".log"));
    }

    private static CompletableFuture<String> post(Server member, String token, String path, String json) {
        HttpRequest request = Http.request(
                "POST", member.endpoint() + "/v3/" + path, json.replace('\'', '"'), "Authorization", token);
        return Http.CLIENT
                .sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .thenApply(HttpResponse::body);
    }
}
