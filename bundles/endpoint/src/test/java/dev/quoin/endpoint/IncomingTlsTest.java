package dev.quoin.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.endpoint.ServerTls;
import dev.quoin.endpoint.tls.MemberTls;
import dev.quoin.endpoint.tls.TlsFiles;
import dev.quoin.itests.support.tls.TestCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The member's TLS on the port of another bundle. */
final class IncomingTlsTest {
    @TempDir
    Path directory;

    private final IncomingTls tls = new IncomingTls();
    private final Map<String, Object> flags = new HashMap<>();
    private TestCertificate authority;
    private TestCertificate alice;
    private ServerSocket listener;

    /** What the server has accepted, and the session as the client saw it. */
    private record Handshake(ServerTls.Accepted accepted, SSLSession client) {}

    @BeforeEach
    void issue() throws Exception {
        listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        authority = TestCertificate.authority("authority").selfSigned();
        alice = TestCertificate.named("CN=alice").by(authority);
        serve("first");
        file("trusted-ca-file", authority.chainPem());
        configure();
    }

    @AfterEach
    void stop() throws IOException {
        listener.close();
    }

    @Test
    void namesTheClientAndServesTheCurrentCertificate() throws Exception {
        Handshake first = connect(alice.context());
        assertThat(first.accepted().commonName()).isEqualTo("alice");
        assertThat(serverName(first)).isEqualTo("CN=first");
        serve("the second");
        assertThat(serverName(connect(alice.context()))).isEqualTo("CN=the second");
    }

    @Test
    void refusesAClientWithoutACertificateOrFromAnotherAuthority() throws Exception {
        SSLContext stranger = TestCertificate.named("CN=alice").selfSigned().context();
        assertThatThrownBy(() -> connect(stranger)).hasMessageContaining("unknown authority");
        assertThatThrownBy(() -> tls.verify(tls.engine().orElseThrow().getSession()))
                .hasMessageContaining("no certificate was presented");
    }

    @Test
    void refusesARevokedCertificate() throws Exception {
        TestCertificate bob = TestCertificate.named("CN=bob").by(authority);
        file("client-crl-file", authority.revocationPem(bob.certificate().getSerialNumber()));
        configure();
        SSLContext resuming = alice.context();
        assertThat(connect(resuming).accepted().commonName()).isEqualTo("alice");
        assertThatThrownBy(() -> connect(bob.context())).hasMessageEndingWith("revoked");
        file("client-crl-file", authority.revocationPem(alice.certificate().getSerialNumber()) + "\n\n\n\n\n\n\n\n");
        assertThatThrownBy(() -> connect(resuming)).hasMessageEndingWith("revoked");
    }

    @Test
    void followsChangedSettings() throws Exception {
        assertThat(connect(alice.context()).client().getProtocol()).isEqualTo("TLSv1.3");
        flags.put("tls-max-version", "TLS1.2");
        flags.put("cipher-suites", "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256");
        configure();
        assertThat(connect(alice.context()).client().getCipherSuite()).isEqualTo(flags.get("cipher-suites"));
        flags.put("client-cert-allowed-cn", "bob");
        configure();
        assertThatThrownBy(() -> connect(alice.context())).hasMessageContaining("authentication failed");
    }

    /** A resumed session may have a certificate of an authority that is no longer trusted. */
    @Test
    void verifiesASessionByTheCurrentAuthorities() throws Exception {
        SSLEngine server = tls.engine().orElseThrow();
        TlsFiles own = TlsFiles.of(
                Files.writeString(directory.resolve("alice.pem"), alice.chainPem()),
                Files.writeString(directory.resolve("alice.key"), alice.keyPem()));
        handshake(new MemberTls(own, true).engine("localhost", 1), server);
        assertThat(tls.verify(server.getSession())).isEqualTo("alice");

        file(
                "trusted-ca-file",
                TestCertificate.authority("another authority").selfSigned().chainPem());
        assertThatThrownBy(() -> tls.verify(server.getSession())).hasMessageContaining("unknown authority");
        flags.remove("trusted-ca-file");
        configure();
        assertThat(tls.verify(server.getSession())).isEmpty();
    }

    @Test
    void makesItsOwnCertificateWithAutoTls() throws Exception {
        flags.clear();
        flags.putAll(Map.of("auto-tls", true, "data-dir", directory.toString()));
        configure();
        Handshake handshake = connect(alice.context());
        assertThat(serverName(handshake)).isEqualTo("O=etcd");
        assertThat(handshake.accepted().commonName()).isEmpty();
    }

    @Test
    void servesPlainTextOnlyIfTheMemberHasNoCertificate() throws Exception {
        Files.delete(directory.resolve("key-file"));
        assertRefused("key-file");
        flags.clear();
        configure();
        try (Socket socket = new Socket()) {
            assertThat(tls.accept(socket)).isEqualTo(new ServerTls.Accepted(socket, ""));
            assertThat(tls.engine()).isEmpty();
        }
        flags.put("listen-client-urls", "ftp://127.0.0.1:1");
        configure();
        assertRefused("ftp");
    }

    private void assertRefused(String reason) throws IOException {
        try (Socket socket = new Socket()) {
            assertThatThrownBy(() -> tls.accept(socket)).hasMessageContaining(reason);
            assertThat(socket.isClosed()).isTrue();
            assertThatThrownBy(tls::engine).hasMessageContaining(reason);
        }
    }

    private void serve(String name) throws Exception {
        TestCertificate own = TestCertificate.named("CN=" + name).by(authority);
        file("cert-file", own.chainPem());
        file("key-file", own.keyPem());
    }

    private void file(String flag, String content) throws IOException {
        flags.put(flag, Files.writeString(directory.resolve(flag), content).toString());
    }

    private void configure() {
        tls.configure(Running.config(flags));
    }

    private static String serverName(Handshake handshake) throws SSLException {
        return ((X509Certificate) handshake.client().getPeerCertificates()[0])
                .getSubjectX500Principal()
                .getName();
    }

    private Handshake connect(SSLContext context) throws Exception {
        try (SSLSocket client = (SSLSocket)
                        context.getSocketFactory().createSocket(listener.getInetAddress(), listener.getLocalPort());
                Socket socket = listener.accept()) {
            FutureTask<Integer> greeting =
                    new FutureTask<>(() -> client.getInputStream().read());
            new Thread(greeting).start();
            ServerTls.Accepted accepted = tls.accept(socket);
            accepted.socket().getOutputStream().write(7);
            assertThat(greeting.get()).isEqualTo(7);
            return new Handshake(accepted, client.getSession());
        }
    }

    private static void handshake(SSLEngine client, SSLEngine server) throws SSLException {
        ByteBuffer toServer = ByteBuffer.allocate(1 << 16);
        ByteBuffer toClient = ByteBuffer.allocate(1 << 16);
        client.beginHandshake();
        server.beginHandshake();
        for (int steps = 0; server.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING; steps++) {
            assertThat(steps).isLessThan(100);
            step(client, toClient, toServer);
            step(server, toServer, toClient);
        }
    }

    private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
        switch (engine.getHandshakeStatus()) {
            case NEED_TASK -> engine.getDelegatedTask().run();
            case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), out);
            default -> {
                engine.unwrap(in.flip(), ByteBuffer.allocate(1 << 16));
                in.compact();
            }
        }
    }
}
