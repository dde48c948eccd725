package dev.quoin.compat.process;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Etcdctl;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.itests.support.SystemEtcd;
import dev.quoin.itests.support.tls.TestCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Quoin and the real etcd accept and refuse the same certificates. */
final class CertificateTableTest {
    private static final int WAIT_MILLIS = 60_000;
    private static final int BACKLOG = 16;
    /** More than the connections that the member can have abandoned in the backlog. */
    private static final int DIALS_MAX = BACKLOG + 4;

    @TempDir
    Path directory;

    @BeforeAll
    static void needsEtcd() {
        SystemEtcd.assumeInstalled();
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void judgesEveryCertificateAsTheTableSays(Kind kind) throws Exception {
        CertificateTable table = new CertificateTable();
        TestCertificate own = TestCertificate.leaf().by(table.middle).then(table.root, table.middle);
        Path certificate = Files.writeString(directory.resolve("own.pem"), own.chainPem());
        Path key = Files.writeString(directory.resolve("own-key.pem"), own.keyPem());
        Path trusted = Files.writeString(directory.resolve("ca.pem"), table.trusted);
        int peerPort = Ports.free();
        List<String> options = new ArrayList<>(List.of("--listen-peer-urls=https://127.0.0.1:" + peerPort));
        for (String side : List.of("--", "--peer-")) {
            options.addAll(List.of(side + "cert-file=" + certificate, side + "key-file=" + key));
            options.addAll(List.of(side + "trusted-ca-file=" + trusted, side + "client-cert-auth"));
        }
        try (Server server = Server.of(kind, directory.resolve("data"))
                        .at(Release.INSTALLED)
                        .clientTls()
                        .flags(options.toArray(String[]::new))
                        .start();
                ServerSocket learner = new AlertReadingServerSocket(BACKLOG)) {
            int clientPort = server.clientPort();
            new Socket(InetAddress.getLoopbackAddress(), clientPort).close();
            assertThat(accepts(clientPort, own.context(), "etcd_1"))
                    .as("a server name with an underscore")
                    .isTrue();
            if (kind == Kind.QUOIN) {
                assertThat(server.log()).doesNotContain("rejected connection", "scheme is HTTP");
            }
            Etcdctl.print(
                    "--endpoints=" + server.endpoint(),
                    "--cacert=" + trusted,
                    "--cert=" + certificate,
                    "--key=" + key,
                    "--dial-timeout=60s",
                    "--command-timeout=60s",
                    "member",
                    "add",
                    "other",
                    "--learner",
                    "--peer-urls=https://localhost:" + learner.getLocalPort());
            learner.setSoTimeout(WAIT_MILLIS);
            List<String> wrong = new ArrayList<>();
            for (CertificateTable.Row row : table.rows) {
                String accepted = (accepts(clientPort, row.certificate().context(), "localhost") ? "c" : "-")
                        + (accepts(peerPort, row.certificate().context(), "localhost") ? "p" : "-")
                        + (dials(learner, row.certificate()) ? "d" : "-");
                if (!accepted.equals(row.accepted())) {
                    wrong.add(row.name() + ": " + accepted + " instead of " + row.accepted());
                }
            }
            assertThat(wrong).isEmpty();
            assertThat(server.log()).doesNotContain("\"error\":\"null\"", "exceptionCaught");
        }
    }

    private static boolean accepts(int port, SSLContext context, String serverName) throws IOException {
        try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setServerNames(List.of(new SNIServerName(0, serverName.getBytes(US_ASCII)) {}));
            socket.setSSLParameters(parameters);
            socket.setSoTimeout(WAIT_MILLIS);
            socket.getOutputStream().write("GET /version HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(US_ASCII));
            return socket.getInputStream().read() == 'H';
        } catch (SSLException | SocketException refused) {
            return false;
        }
    }

    /** A request is a yes and an alert is a no. A connection that just ends says nothing, and the next one is asked. */
    private static boolean dials(ServerSocket learner, TestCertificate certificate) throws Exception {
        for (int i = 0; i < DIALS_MAX; i++) {
            try (Socket plain = learner.accept();
                    Socket socket = certificate.context().getSocketFactory().createSocket(plain, null, true)) {
                socket.setSoTimeout(WAIT_MILLIS);
                if (socket.getInputStream().read() >= 0) {
                    return true;
                }
            } catch (SSLException | SocketException e) {
                if (String.valueOf(e.getMessage()).contains("Received fatal alert")) {
                    return false;
                }
            }
        }
        throw new AssertionError("neither a request nor an alert in " + DIALS_MAX + " connections");
    }
}
