package dev.quoin.compat.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LateNameTest {
    @Test
    void waitsUntilItsNameInTheInitialClusterResolves(@TempDir Path directory) throws Exception {
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost\n");
        int port = Ports.free();
        try (Server server = Server.launch(
                Server.Kind.QUOIN,
                directory.resolve("data"),
                Map.of("JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file=" + hosts),
                "--name=late",
                "--listen-peer-urls=http://127.0.0.1:" + port,
                "--initial-advertise-peer-urls=http://127.0.0.1:" + port,
                "--initial-cluster=late=http://late.test:" + port)) {
            await().atMost(Duration.ofMinutes(1)).until(() -> server.log().contains("failed to resolve URL Host"));
            Files.writeString(hosts, "127.0.0.1 localhost late.test\n");
            server.awaitHealthy();
            assertThat(server.etcdctl("member", "list").text()).contains("http://late.test:" + port);
        }
    }
}
