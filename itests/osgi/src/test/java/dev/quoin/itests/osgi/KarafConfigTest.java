package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import dev.quoin.itests.support.Tools;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The feature {@code cluster-config} beside an operator who uses Karaf's own commands and files. */
@Tag("long")
final class KarafConfigTest {
    private static final String FORCE = ", ':configurator:policy': 'force'";

    /** What Config Admin's files might not give back as it was. */
    private static final String TYPES = ", 'f:Float': 0.1, 'c:Character': 'é', 'l:Collection<Long>': [2, 1], 'e': [],"
            + " 'b:byte[]': [-1], 'A b': ' ${x} = \\\\ \\n'";

    private final int clientPort = Ports.free();
    private final int peerPort = Ports.free();
    private Server etcd;
    private KarafContainer karaf;

    @AfterEach
    void stop() throws IOException {
        if (etcd != null) {
            etcd.close();
        }
        if (karaf != null) {
            karaf.close();
            Files.writeString(Path.of("target", "karaf-config.log"), karaf.log());
        }
    }

    private void put(String pid, String members) throws IOException {
        etcd.print("put", "/quoin/config/" + pid, "{" + members.replace('\'', '"') + "}");
    }

    /** Waits until {@code quoin config status} shows exactly these PIDs and states, all from the running Karaf. */
    private void awaitStatus(String... expected) {
        KarafContainer.await("the status")
                .untilAsserted(() -> assertThat(Tools.quoin("config", "status", "--endpoints=" + etcd.endpoint())
                                .text()
                                .lines()
                                .filter(line -> line.contains(" " + karaf.pid() + "@") && !line.startsWith("quoin:"))
                                .map(line -> line.replaceAll(" .* ", " ")))
                        .containsExactly(expected));
    }

    /** Not by config:property-get, which saves the configuration to a file, and so makes it local. */
    private String ports(String... pids) throws Exception {
        String listed = karaf.shell(Stream.of(pids)
                .map(pid -> "config:list '(service.pid=" + pid + ")'")
                .collect(Collectors.joining("; ")));
        return Pattern.compile("port = (\\d+)")
                .matcher(listed)
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.joining(" "));
    }

    @Test
    void whatTheOperatorWroteStaysUnlessItIsForcedAndALostProtectionOpensNoPort(@TempDir Path directory)
            throws Exception {
        SystemEtcd.assumeInstalled();
        etcd = SystemEtcd.start(directory.resolve("etcd"));
        karaf = KarafContainer.unpacked(Files.createDirectory(directory.resolve("karaf")));
        Path etc = karaf.home().resolve("etc");
        karaf.write("dev.quoin.client", Map.of("endpoints", etcd.endpoint()));
        karaf.write("dev.quoin.config", Map.of("client.target", "(quoin.role=remote)"));
        configureListeners("client-cert-auht", "true");
        karaf.write("file", Map.of("port", "7"));
        karaf.write("forced", Map.of("port", "7"));
        for (String pid : List.of("edited", "file", "forced", "gone")) {
            put(pid, "'port': 1");
        }
        for (String pid : List.of("plain.Outer$Inner", "plain|a.b|1.0.0", "plain~x")) {
            put(pid, "'port': 1" + TYPES);
        }
        // Quoin's feature must start SCR.
        karaf.shell("kar:install --no-start "
                + Path.of(System.getProperty("quoin.kar")).normalize().toUri()
                + "; feature:install quoin-cluster-config");
        karaf.installApplication();
        String[] plain = {"plain.Outer$Inner applied", "plain|a.b|1.0.0 applied", "plain~x applied"};
        awaitStatus("edited applied", "file local", "forced local", "gone applied", plain[0], plain[1], plain[2]);

        karaf.shell(
                "config:property-set -p edited port 8; config:edit gone; config:property-set port 9; config:update");
        put("forced", "'port': 2" + FORCE);
        awaitStatus("edited local", "file local", "forced applied", "gone local", plain[0], plain[1], plain[2]);
        assertThat(ports("edited", "file", "forced", "gone")).isEqualTo("8 7 2 9");

        karaf.shell("config:property-set -p forced port 10");
        put("edited", "'port': 3");
        etcd.print("del", "/quoin/config/gone");
        awaitStatus("edited local", "file local", "forced local", plain[0], plain[1], plain[2]);
        karaf = karaf.startedAgain();
        awaitStatus("edited local", "file local", "forced local", plain[0], plain[1], plain[2]);
        assertThat(ports("edited", "file", "forced", "gone")).isEqualTo("8 7 10 9");

        karaf.shell("config:delete edited");
        awaitStatus("edited applied", "file local", "forced local", plain[0], plain[1], plain[2]);
        assertThat(ports("edited")).isEqualTo("3");

        etcd.print("del", "--prefix", "/quoin/config/");
        awaitStatus();
        assertThat(karaf.shell("config:list '(|(service.pid=plain*)(service.pid=edited))'"))
                .doesNotContain("port");
        assertThat(ports("file", "forced", "gone")).isEqualTo("7 10 9");
        for (String pid : List.of("file", "forced", "gone")) {
            assertThat(etc.resolve(pid + ".cfg")).content().contains("port");
        }

        // The listeners never had a configuration in force, so each of these is a first one.
        karaf.shell("feature:start quoin");
        assertNoPortOpens("client-cert-auht: unknown key");
        configureListeners("client-cert-auth", "true");
        assertNoPortOpens("client-cert-auth needs");
        configureListeners("client-cert-auth", "false");
        Await.that("the ports").atMost(Client.PATIENCE).until(() -> isOpen(clientPort) && isOpen(peerPort));
    }

    /** Asks for TLS without a CA, and sets one more key. */
    private void configureListeners(String key, String value) throws IOException {
        Map<String, String> settings = new HashMap<>(Map.of("auto-tls", "true", key, value));
        settings.put("listen-client-urls", "https://127.0.0.1:" + clientPort);
        settings.put("listen-peer-urls", "http://127.0.0.1:" + peerPort);
        karaf.configure(MemberSettings.ENDPOINT, settings);
    }

    private void assertNoPortOpens(String problem) {
        KarafContainer.await("the refusal of " + problem)
                .untilAsserted(() -> assertThat(karaf.shell("quoin:status"))
                        .containsPattern("dev.quoin.endpoint: .*" + problem + ".*no configuration is in force"));
        assertThat(List.of(clientPort, peerPort)).as(problem).noneMatch(KarafConfigTest::isOpen);
    }

    private static boolean isOpen(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }
}
