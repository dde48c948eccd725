package dev.quoin.compat.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.DnsServer;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The discovery service is a Quoin member, and the name server is the test's own, both on loopback. */
@Timeout(300)
final class DiscoveryTest {
    private static final String READY = "ready to serve client requests";

    @TempDir
    static Path shared;

    @TempDir
    Path directory;

    private static Server service;

    @BeforeAll
    static void start() throws IOException {
        service = Server.startEmbedded(Server.Kind.QUOIN, shared.resolve("service"), "--enable-v2");
    }

    @AfterAll
    static void stop() throws IOException {
        service.close();
    }

    private Server member(Server.Kind kind, String name, String... flags) throws IOException {
        return CommandLines.start(kind, directory, Map.of(), CommandLines.member(name, Ports.free(), flags));
    }

    private Server embedded(Release release, String name, String... flags) throws IOException {
        return Server.of(Server.Kind.QUOIN, directory)
                .embedded()
                .at(release)
                .commandLine(CommandLines.member(name, Ports.free(), flags))
                .launch();
    }

    private static String token(String name, int size) throws Exception {
        String url = service.endpoint() + "/v2/keys/" + name;
        Http.send("PUT", url + "/_config/size", "value=" + size);
        return "--discovery=" + url;
    }

    @Test
    void quoinAndEtcdBootstrapAClusterAndALatecomerBecomesAProxy() throws Exception {
        String discovery = token("mixed", 2);
        try (Server quoin = embedded(Release.INSTALLED, "q", discovery, "--enable-v2");
                Server etcd = member(Server.Kind.ETCD, "e", discovery, "--enable-v2")) {
            quoin.awaitLine(READY);
            etcd.awaitLine(READY);
            quoin.print("put", "k", "v");
            assertThat(etcd.print("get", "k")).isEqualToIgnoringWhitespace("k v");
            try (Server late = member(Server.Kind.QUOIN, "late", discovery)) {
                late.awaitLine("httpproxy: endpoints found");
                assertThat(Http.send("PUT", late.endpoint() + "/v2/keys/k", "value=v")
                                .statusCode())
                        .isEqualTo(201);
                assertThat(directory.resolve("late.etcd/member")).doesNotExist();
            }
        }
    }

    @Test
    void aMemberThatWaitsForOthersCanBeStopped() throws Exception {
        try (Server waiting = embedded(Release.INSTALLED, "q", token("waiting", 3))) {
            waiting.awaitLine("waiting for more");
            assertThat(waiting.stop()).isZero();
        }
    }

    @Test
    void v3DiscoveryBootstrapsAClusterAndRefusesALatecomer() throws Exception {
        service.etcdctl("put", "/_etcd/registry/three/_config/size", "1");
        String[] flags = {"--discovery-endpoints=" + service.endpoint(), "--discovery-token=three"};
        try (Server first = embedded(new Release(6), "a", flags)) {
            first.awaitLine(READY);
            String id = first.print("member", "list").split(",", -1)[0];
            assertThat(service.etcdctl("get", "/_etcd/registry/three/members/" + id)
                            .text())
                    .contains("a=http://127.0.0.1:");
        }
        try (Server late = embedded(new Release(6), "b", flags)) {
            assertThat(late.awaitExit()).isOne();
            assertThat(late.log()).contains("discovery: cluster is full");
        }
    }

    /** Names resolve from a hosts file of the test's own. */
    @Test
    void aMemberAndAGatewayFindTheirRecords() throws Exception {
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost m.example.test\n");
        int peerPort = Ports.free();
        try (DnsServer dns = new DnsServer()) {
            String resolver = "-Ddns.server=127.0.0.1:" + dns.address().getPort() + " -Djdk.net.hosts.file=" + hosts;
            dns.add("_etcd-server-blue._tcp.example.test", 0, 0, peerPort, "m.example.test");
            try (Server member = CommandLines.start(
                    Server.Kind.QUOIN,
                    directory,
                    Map.of("QUOIN_JAVA_OPTS", resolver),
                    CommandLines.member("m", peerPort, "--discovery-srv=example.test.", "--discovery-srv-name=blue"))) {
                dns.add("_etcd-client._tcp.example.test", 0, 0, Ports.free(), "m.example.test");
                dns.add("_etcd-client._tcp.example.test", 1, 0, member.clientPort(), "m.example.test");
                try (Server gateway = CommandLines.start(
                        Server.Kind.QUOIN,
                        directory,
                        Map.of("QUOIN_JAVA_OPTS", resolver),
                        List.of(
                                "gateway",
                                "start",
                                "--listen-addr=127.0.0.1:PORT",
                                "--discovery-srv=example.test.",
                                "--insecure-discovery",
                                "--endpoints=127.0.0.1:" + Ports.free()))) {
                    member.awaitLine(READY);
                    gateway.awaitLine("ready to proxy client requests");
                    assertThat(gateway.print("member", "list")).contains("http://m.example.test:" + peerPort);
                    assertThat(gateway.log()).contains("deactivated endpoint");
                    assertThat(gateway.stop()).isZero();
                }
            }
        }
    }
}
