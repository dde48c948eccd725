package dev.quoin.embedded;

import static dev.quoin.embedded.Host.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.client.Client;
import dev.quoin.client.ClientTls;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.RawHttp2;
import dev.quoin.itests.support.TestJar;
import dev.quoin.itests.support.Writers;
import dev.quoin.rpc.etcdserverpb.MemberRemoveRequest;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Provider;
import java.security.Security;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("long")
class LifecycleTest {
    @TempDir
    Path directory;

    private Host host;

    @BeforeEach
    void openHost() {
        host = new Host(directory);
    }

    @AfterEach
    void closeHost() {
        host.close();
    }

    @Test
    void aClosedLeaderHandsOverAndRejoinsAndARemovedMemberSaysSo() throws Exception {
        List<String> peers = Stream.generate(Host::freeUrl).limit(3).toList();
        String cluster = "m0=" + peers.get(0) + ",m1=" + peers.get(1) + ",m2=" + peers.get(2);
        List<MemberBuilder> builders = new ArrayList<>();
        List<EmbeddedMember> members = new ArrayList<>();
        try {
            for (int i = 0; i < peers.size(); i++) {
                builders.add(host.smallMember("m" + i)
                        .peerUrls(peers.get(i))
                        .clientUrls(Host.freeUrl())
                        .initialCluster(cluster)
                        .flags("--strict-reconfig-check=false", "--election-timeout=3000"));
                members.add(builders.get(i).start());
            }
            for (EmbeddedMember member : members) {
                await(member.ready());
            }
            await(members.get(0).client().put("k", "v"));
            int leader = 0;
            while (Host.metric(members.get(leader), "etcd_server_is_leader") == 0) {
                leader++;
            }
            members.get(leader).close();
            assertThat(host.log()).anyMatch(line -> line.contains("leadership transfer finished"));

            EmbeddedMember restarted = builders.get(leader).start();
            members.set(leader, restarted);
            await(restarted.ready());
            for (EmbeddedMember member : members) {
                assertThat(Host.value(member, "k")).isEqualTo("v");
            }

            long id = await(restarted.client().put("k", "w")).getHeader().getMemberId();
            try (RawHttp2 connected = new RawHttp2(restarted.clientUrls().get(0).getPort(), 60_000)) {
                connected.roundTrip();
                await(members.get((leader + 1) % 3)
                        .client()
                        .call(
                                ClusterGrpc.getMemberRemoveMethod(),
                                MemberRemoveRequest.newBuilder().setID(id).build()));
                assertThat(connected.await(RawHttp2.GO_AWAY)).isPresent();
                assertThat(restarted.failure())
                        .as("the stop, before which the clients are sent elsewhere")
                        .isNotDone();
            }
            assertThat(await(restarted.failure()).isRemoved()).isTrue();
        } finally {
            members.forEach(EmbeddedMember::close);
        }
    }

    @Test
    @SuppressWarnings("try") // the test closes the member while the writers run
    void closeAnswersTheWritesThatOtherClientsHaveInFlight() throws Exception {
        MemberBuilder builder = host.smallMember("a").clientUrls(Host.freeUrl());
        Writers<String> writers;
        try (EmbeddedMember member = builder.start()) {
            await(member.ready());
            try (Client remote = Client.builder()
                    .endpoints(member.clientUrls())
                    .failoverTimeout(Duration.ofSeconds(1))
                    .build()) {
                writers = new Writers<>("k", 32, Duration.ZERO, (writer, key) -> put(remote, key));
                try (writers) {
                    writers.awaitMore(200);
                    member.close();
                    writers.finish();
                }
            }
        }
        assertThat(writers.refusals()).noneMatch(refusal -> refusal.contains("server stopped"));
        try (EmbeddedMember restarted = builder.start()) {
            await(restarted.ready());
            long revision = await(restarted.client().put("end", "")).getHeader().getRevision();
            assertThat(writers.acknowledged()).hasSize(Math.toIntExact(revision - 2));
        }
    }

    private static String put(Client client, String key) throws IOException {
        try {
            client.put(key, "v").join();
            return "v";
        } catch (CompletionException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Test
    void anAddedBundleLogsToTheHostAndDataOutlivesARestartWithTlsFromAConfigurationFile() throws Exception {
        try (EmbeddedMember first = host.member("a")
                .bundles(greeterBundle())
                .configuration("greeter", Map.of("whom", "world"))
                .start()) {
            await(first.ready());
            Await.until(
                    "the greeting", () -> host.log().contains("WARNING dev.quoin.lib.com.example.Greeter hello world"));
            await(first.client().put("k", "v"));
        }
        String url = Host.freeUrl().replace("http", "https");
        Path data = directory.resolve("a");
        Path log = directory.resolve("member.log");
        Path file =
                Files.writeString(directory.resolve("etcd.yaml"), """
                name: a
                data-dir: '%s'
                listen-client-urls: %s
                advertise-client-urls: %s
                listen-peer-urls: %s
                log-outputs: ['%s']
                client-transport-security:
                  auto-tls: true
                """.formatted(data, url, url, Host.freeUrl(), log));
        Provider[] providers = Security.getProviders();
        host.log().clear();
        try (EmbeddedMember second = EmbeddedMember.builder()
                .configFile(file)
                .client(client ->
                        client.failoverTimeout(Await.LIMIT).tls(trusting(data.resolve("fixtures/client/cert.pem"))))
                .start()) {
            await(second.ready());
            assertThat(Host.value(second, "k")).isEqualTo("v");
            assertThat(Security.getProviders()).isEqualTo(providers);
            assertThat(System.getProperties()).doesNotContainKey("quoin.tls.provider");
        }
        assertThat(log).content().contains("\"local-member-id\"");
        assertThat(host.log()).noneMatch(line -> line.contains("local-member-id"));
    }

    private static ClientTls trusting(Path certificate) {
        return Assertions.assertDoesNotThrow(() -> ClientTls.fromFiles(certificate, null, null, false));
    }

    @Test
    void aTakenPortFailsTheMemberAndACallbackMayCloseIt() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                EmbeddedMember member = host.smallMember("a")
                        .clientUrls("http://127.0.0.1:" + taken.getLocalPort())
                        .start()) {
            await(member.failure().thenRun(member::close));
            assertThat(await(member.failure())).hasMessageContaining("address already in use");
            assertThat(await(member.failure()).isRemoved()).isFalse();
            assertThatThrownBy(() -> await(member.ready())).hasMessageContaining("address already in use");
            assertThat(host.temporary()).isEmptyDirectory();
        }
    }

    @Test
    void anInterruptedThreadClosesAMemberThatHasNoMajority() {
        String peer = Host.freeUrl();
        EmbeddedMember member = host.smallMember("a")
                .peerUrls(peer)
                .initialCluster("a=" + peer + ",b=" + Host.freeUrl())
                .start();
        Thread.currentThread().interrupt();
        member.close();
        assertThat(Thread.interrupted()).isTrue();
        assertThatThrownBy(() -> await(member.ready())).hasMessageContaining("closed before it was ready");
        assertThat(host.temporary()).isEmptyDirectory();
    }

    @Test
    void refusedSettingsLeaveNothingBehind() throws Exception {
        Map<String, MemberBuilder> refused = Map.of(
                "flag provided but not defined: -nonsense", host.member("a").flags("--nonsense"),
                "no feature \"nonsense\"", host.member("a").features("nonsense"),
                "not a directory", host.member("a").dataDirectory(Files.createFile(directory.resolve("file"))),
                "give them as flags", host.member("a").configuration("dev.quoin.member", Map.of("name", "b")));
        refused.forEach((message, builder) -> assertThatThrownBy(builder::start)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message));
        try (EmbeddedMember member = host.member("a").features("api-v3").start()) {
            assertThat(await(member.failure())).hasMessageEndingWith("storage-memory to the member's features");
        }
        assertThat(host.temporary()).isEmptyDirectory();
    }

    /** A Declarative Services component, which {@link #greeterBundle} packs. */
    public static final class Greeter {
        public void activate(Map<String, Object> settings) {
            LoggerFactory.getLogger("com.example.Greeter").warn("hello {}", settings.get("whom"));
        }
    }

    private Path greeterBundle() throws IOException {
        String component = """
                <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.3.0" name="greeter" configuration-policy="require">
                  <implementation class="%s"/>
                </scr:component>
                """.formatted(Greeter.class.getName());
        return TestJar.bundle("greeter")
                .header("Import-Package", "org.slf4j")
                .header("Service-Component", "OSGI-INF/greeter.xml")
                .classes(Greeter.class)
                .text("OSGI-INF/greeter.xml", component)
                .write(directory.resolve("greeter.jar"));
    }
}
