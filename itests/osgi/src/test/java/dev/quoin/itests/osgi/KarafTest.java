package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import dev.quoin.itests.support.Tools;
import io.grpc.Status;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** A member's life in Karaf, in one container, because its start takes longer than all the rest. */
@Tag("felix")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("smoke")
final class KarafTest {
    private static final String LIMITS = " dev.quoin.limits";

    private final int port = Ports.free();
    private final int peerPort = Ports.free();
    private final Map<String, String> ports = Map.of(
            "listen-client-urls", "http://127.0.0.1:" + port, "listen-peer-urls", "http://127.0.0.1:" + peerPort);
    private KarafContainer karaf;
    private Client client;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        karaf = KarafContainer.unpacked(directory);
        client = new Client(port);
        // Others may have the usual ports. The member's file is left to the feature.
        karaf.configure(MemberSettings.ENDPOINT, ports);
        assertThat(karaf.shell("system:version")).contains("4.4");
        karaf.deploy(Path.of(System.getProperty("quoin.kar")));
        client.putWhenServed("key/1", "1");
    }

    @AfterAll
    void stop() throws Exception {
        if (karaf != null) {
            client.close();
            karaf.close();
        }
    }

    @Test
    @Order(1)
    void servesOnceTheArchiveIsDeployedWithoutANetwork() throws Exception {
        try (Watched watched = client.watch("key/")) {
            client.put("key/2", "2");
            assertThat(watched.next()).isEqualTo("key/2=2");
        }
        assertThat(karaf.shell("bundle:list -s -t 0; feature:list -i; quoin:backend list"))
                .contains("dev.quoin.server")
                .containsPattern(Pattern.quote(System.getProperty("felix.scr.version")) + "\\W+org.apache.felix.scr")
                .containsPattern("quoin-api-v3 .*The v3 gRPC API")
                .containsPattern("xodus +yes")
                .doesNotContain("dev.quoin.lib.log");
        assertThat(karaf.completed("quoin:backend switch ")).contains("xodus", "mvstore", "memory");
        assertThat(karaf.home().resolve("quoin-data/member")).isDirectory();
        assertThat(karaf.home().resolve("data/quoin")).doesNotExist();
    }

    @Test
    @Order(2)
    @Tag("long")
    void hasTheCommandsInItsOwnShell() throws Exception {
        // It stays for the rest of the member's life.
        karaf.installApplication();
        assertThat(karaf.shell("quoin:status")).containsPattern("state +serving");
        assertThat(karaf.shell("quoin:bundle --help")).contains("Usage: quoin bundle", "install");
        assertThat(karaf.shell("quoin:backends")).contains("xodus", "mvstore", "memory");
        assertThat(karaf.shell("config:meta dev.quoin.member"))
                .contains("quota-backend-bytes", "auth-token-ttl", "max-wals");
        assertThat(karaf.completed("quoin:bundle update ")).contains("dev.quoin.v3");
        assertThat(karaf.shell("quoin:bundle stop v3")).contains("v3");
        assertThat(karaf.shell("quoin:bundle start v3")).contains("v3");
        client.putWhenServed("key/2", "2");
    }

    @Test
    @Order(3)
    @Tag("long")
    void swapsBundlesWhileItServes() throws Exception {
        long term = client.term();
        assertThat(karaf.shell("quoin:backend switch mvstore")).contains("mvstore");
        assertThat(karaf.shell("quoin:backends")).containsPattern("mvstore +yes");
        assertThat(karaf.shell("quoin:bundle update v3 " + new Features().jar("v3")))
                .contains("was replaced by");
        client.putWhenServed("key/2", "2");
        assertThat(client.term()).isEqualTo(term);
    }

    @Test
    @Order(4)
    @Tag("long")
    void takesUpItsFilesWithoutStartingTheMemberAgain() throws Exception {
        LiveSettings.Place etc = new LiveSettings.Place() {
            @Override
            public void member(Map<String, String> more) throws Exception {
                karaf.configure(MemberSettings.MEMBER, more);
            }

            @Override
            public void endpoint(Map<String, String> more) throws Exception {
                Map<String, String> all = new HashMap<>(ports);
                all.putAll(more);
                karaf.configure(MemberSettings.ENDPOINT, all);
            }

            @Override
            public void logLevel(String level) throws Exception {
                karaf.shell("log:set " + level + " dev.quoin");
            }

            @Override
            public String log() throws Exception {
                return karaf.log();
            }
        };
        LiveSettings.quotaAndCompactionChange(client, etc);
        LiveSettings.logLevelChanges(client, etc);
        LiveSettings.tlsIsTurnedOn(client, port, karaf.home().resolve("quoin-data"), etc);
    }

    @Test
    @Order(5)
    @Tag("long")
    void requestsWaitForAFilterThroughAnUpdateARefreshARestartAndAStopButNotAfterAnUninstall() throws Exception {
        client.put("full/only", "v");
        assertThat(Tools.quoin("limit", "set", "--prefix=full/", "--keys=1", "--endpoints=127.0.0.1:" + port)
                        .status())
                .isZero();
        Await.until(
                "the limit",
                () -> client.tryPut("full/" + System.nanoTime(), "v").getCode() == Status.Code.RESOURCE_EXHAUSTED);

        for (String command : new String[] {"bundle:update", "bundle:refresh", "bundle:restart"}) {
            FutureTask<String> running = new FutureTask<>(() -> karaf.shell(command + LIMITS));
            new Thread(running).start();
            do {
                assertThat(client.tryPut("full/more", "v").getCode())
                        .as(command)
                        .isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            } while (!running.isDone());
            running.get();
        }

        for (String stop : new String[] {"bundle:stop" + LIMITS, "quoin:bundle stop limits"}) {
            karaf.shell(stop);
            await().atMost(Client.PATIENCE)
                    .until(() -> Http.send("GET", "http://127.0.0.1:" + port + "/readyz", "")
                            .body()
                            .contains("its bundle is stopped or unresolved"));
            FutureTask<Status> held = new FutureTask<>(() -> client.tryPut("full/more", "v"));
            new Thread(held).start();
            karaf.shell("bundle:start" + LIMITS);
            assertThat(held.get().getCode()).as(stop).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        }
        karaf.shell("bundle:uninstall" + LIMITS);
        client.put("full/after-the-uninstall", "v");
    }

    @Test
    @Order(6)
    @Tag("long")
    void isThereAgainAfterItWasUninstalledAndInstalled() throws Exception {
        karaf.shell("feature:uninstall quoin");
        // Not one of the keys that are compared: the first may still be put.
        await().atMost(Client.PATIENCE)
                .until(() -> !client.tryPut("late", "yes").isOk());
        assertThat(karaf.shell("bundle:list -s -t 0"))
                .contains("dev.quoin.client")
                .doesNotContain("dev.quoin.server");
        karaf.shell("feature:install quoin");
        client.putWhenServed("key/3", "3");
        assertThat(client.range("key/")).isEqualTo(Map.of("key/1", "1", "key/2", "2", "key/3", "3"));
    }

    @Test
    @Order(7)
    @Tag("long")
    void keepsItsDataAndItsLastGoodSettingsWhenKarafIsStartedAgain() throws Exception {
        String named = "max-wal: unknown key; did you mean max-wals?";
        karaf.configure(MemberSettings.MEMBER, Map.of("max-wal", "3", "quota-backend-bytes", "1"));
        SettingsTest.awaitReady(port, named);
        assertThat(karaf.log()).contains(named);
        long term = client.term();
        karaf = karaf.startedAgain();
        client.putWhenServed("key/4", "4");
        assertThat(client.term()).isGreaterThan(term);
        assertThat(client.range("key/")).isEqualTo(Map.of("key/1", "1", "key/2", "2", "key/3", "3", "key/4", "4"));
        SettingsTest.awaitReady(port, named, "the previous configuration stays in force");

        karaf.configure(MemberSettings.MEMBER, Map.of("backend-batch-interval", "100ms"));
        await().atMost(Client.PATIENCE)
                .ignoreExceptions()
                .until(() -> SettingsTest.readyz(port).equals("200 ok\n"));
    }

    @Test
    @Order(8)
    @Tag("long")
    void readsAFileFromWindowsAndStartsInSpiteOfAMistypedEngine() throws Exception {
        Path file = karaf.home().resolve("etc").resolve(MemberSettings.MEMBER + ".cfg");
        Files.writeString(file, "\uFEFFStorage-Backend = mvstor\r\n" + Files.readString(file));
        String named = "no storage engine mvstor is installed";
        KarafContainer.await("the status")
                .untilAsserted(() -> assertThat(karaf.shell("quoin:status")).contains(named));
        karaf = karaf.startedAgain();
        client.putWhenServed("key/2", "2");

        karaf.configure(MemberSettings.MEMBER, Map.of("storage-backend", "MVStore"));
        KarafContainer.await("the status")
                .untilAsserted(() -> assertThat(karaf.shell("quoin:status")).doesNotContain("bad setting"));
        karaf.configure(MemberSettings.MEMBER, Map.of());
    }

    @Test
    @Order(9)
    @Tag("long")
    void namesTheEngineThatWasUninstalledWhileInUse() throws Exception {
        karaf.shell("feature:install quoin-api-v3 quoin-storage-xodus quoin-commands; feature:uninstall quoin");
        String[] named = {"storage engine mvstore is not installed", "feature:install quoin-storage-mvstore"};
        await().atMost(Client.PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() ->
                        assertThat(SettingsTest.readyz(port)).startsWith("503").contains(named));
        assertThat(karaf.shell("quoin:status")).contains(named);
        assertThat(client.tryPut("late", "yes").getDescription()).contains(named);

        karaf.shell("feature:install quoin-storage-mvstore");
        client.putWhenServed("key/4", "4");
        assertThat(client.range("key/")).hasSize(4);
    }

    /** By the steps of the warning: first to where clean would delete it, then back. */
    @Test
    @Order(10)
    @Tag("long")
    void warnsOfAStoreInDataUntilItIsMoved() throws Exception {
        move("quoin-data", "data/quoin");
        assertThat(karaf.shell("quoin:status")).contains("is deleted by 'bin/karaf clean'");
        assertThat(karaf.log()).contains("is deleted by 'bin/karaf clean'");
        move("data/quoin", "quoin-data");
        assertThat(karaf.shell("quoin:status")).doesNotContain("clean");
    }

    private void move(String from, String to) throws Exception {
        String directory = karaf.home().toRealPath().resolve(to).toString();
        karaf.shell("quoin:bundle stop server");
        Files.move(karaf.home().resolve(from), Path.of(directory), StandardCopyOption.REPLACE_EXISTING);
        Map<String, String> endpoint = new HashMap<>(ports);
        endpoint.put("data-dir", directory);
        karaf.configure(MemberSettings.ENDPOINT, endpoint);
        karaf.configure(MemberSettings.MEMBER, Map.of("data-dir", directory));
        KarafContainer.await("the status")
                .untilAsserted(() -> assertThat(karaf.shell("quoin:status"))
                        .containsPattern("data directory +" + Pattern.quote(directory)));
        karaf.shell("quoin:bundle start server");
        client.putWhenServed("key/4", "4");
        assertThat(client.range("key/")).hasSize(4);
    }

    @Test
    @Order(20)
    @Tag("long")
    void runsTheGrpcProxyAndTheGatewayWithoutAMember(@TempDir Path directory) throws Exception {
        SystemEtcd.assumeInstalled();
        karaf.shell("feature:uninstall quoin-api-v3 quoin-storage-xodus quoin-storage-mvstore quoin-commands");
        int gatewayPort = Ports.free();
        try (Server etcd = SystemEtcd.start(directory);
                Client viaGateway = new Client(gatewayPort)) {
            karaf.write("dev.quoin.proxy.grpc", Map.of("endpoints", etcd.endpoint(), "namespace", "ns/"));
            karaf.write(
                    "dev.quoin.proxy.gateway",
                    Map.of("endpoints", etcd.endpoint(), "listen-addr", "127.0.0.1:" + gatewayPort));
            karaf.shell("feature:install quoin-proxy");
            client.putWhenServed("proxied", "1");
            viaGateway.putWhenServed("ns/forwarded", "2");
            assertThat(viaGateway.range("ns/")).isEqualTo(Map.of("ns/proxied", "1", "ns/forwarded", "2"));
            assertThat(karaf.shell("bundle:list -s -t 0")).doesNotContain("dev.quoin.server", "dev.quoin.wal");
            // The member's endpoint file still names it.
            assertThatExceptionOfType(ConnectException.class)
                    .isThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), peerPort).close());
        }
    }
}
