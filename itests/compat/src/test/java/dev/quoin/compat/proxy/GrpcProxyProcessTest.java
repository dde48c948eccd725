package dev.quoin.compat.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Etcdctl;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.tls.Authority;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
final class GrpcProxyProcessTest {
    private static final String LOOPBACK = "127.0.0.1";

    @Test
    void servesTlsOnBothSidesWithHealthAndMetrics(@TempDir Path directory) throws Exception {
        Authority authority = Authority.create(directory, "ca");
        Authority.Issued server = authority.issue("server", LOOPBACK);
        String certFile = "--cert-file=" + server.certificate();
        String keyFile = "--key-file=" + server.key();
        String ca = authority.certificate().toString();
        String member = "https://127.0.0.1:" + Ports.free();
        String metrics = "http://127.0.0.1:" + Ports.free();
        try (Server etcd = CommandLines.start(
                        Server.Kind.ETCD,
                        directory,
                        Map.of(),
                        CommandLines.member(
                                "m",
                                Ports.free(),
                                "--listen-client-urls=" + member,
                                "--advertise-client-urls=" + member,
                                certFile,
                                keyFile));
                Server proxy = CommandLines.grpcProxy(
                        Server.Kind.QUOIN,
                        directory,
                        member,
                        "--cacert=" + ca,
                        certFile,
                        keyFile,
                        "--trusted-ca-file=" + ca,
                        "--metrics-addr=" + metrics,
                        "--namespace=ns/",
                        "--endpoints-auto-sync-interval=1s",
                        "--experimental-serializable-ordering",
                        "--experimental-enable-grpc-logging")) {
            etcd.awaitLine("ready to serve client requests");
            proxy.awaitLine("started gRPC proxy");
            String endpoint = "--endpoints=https://127.0.0.1:" + proxy.clientPort();
            Etcdctl.print(
                    endpoint,
                    "--cacert=" + ca,
                    "--cert=" + server.certificate(),
                    "--key=" + server.key(),
                    "--command-timeout=60s",
                    "put",
                    "k",
                    "v");
            assertThat(Etcdctl.print("--endpoints=" + member, "--cacert=" + ca, "get", "ns/k"))
                    .isEqualToIgnoringWhitespace("ns/k v");
            assertThat(Etcdctl.run("", endpoint, "--cacert=" + ca, "--command-timeout=1s", "get", "k")
                            .status())
                    .isNotZero();
            proxy.awaitLine("\"grpc.method\":\"Put\"");
            assertThat(Http.get(metrics + "/metrics")).contains("etcd_server_has_leader 1");
            assertThat(Http.get(metrics + "/proxy/metrics")).contains("etcd_grpc_proxy_cache_hits_total 0");
            // The check has one second, which a loaded machine may miss.
            String health;
            do {
                health = Http.get(metrics + "/proxy/health");
            } while (health.contains("false"));
            assertThat(health).startsWith("{\"health\":\"true\"");
            etcd.stop();
            assertThat(Http.get(metrics + "/health")).startsWith("{\"health\":\"false\"");
            assertThat(proxy.stop()).isZero();
        }
    }

    @Test
    void refusesACertificateThatWouldNameAUser(@TempDir Path directory) throws Exception {
        Authority.Issued root = Authority.create(directory, "ca").issue("root", LOOPBACK);
        try (Server proxy = CommandLines.grpcProxy(
                Server.Kind.QUOIN,
                directory,
                "127.0.0.1:" + Ports.free(),
                "--cert=" + root.certificate(),
                "--key=" + root.key())) {
            assertThat(proxy.awaitExit()).isOne();
            assertThat(proxy.log()).contains("cert has non empty Common Name (root)");
        }
    }
}
