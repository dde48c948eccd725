package dev.quoin.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.client.tls.FileIdentity;
import dev.quoin.gocompat.pem.Pem;
import dev.quoin.itests.support.ConnectProxy;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import dev.quoin.itests.support.tls.TestCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Key;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Security;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Against an etcd that demands client certificates, and whose own is valid for {@code localhost} and {@code shop_etcd_1} only. */
@Timeout(120)
@Tag("ci")
final class ClientTlsTest {
    @TempDir
    static Path files;

    private static TestCertificate authority;
    private static Server etcd;
    private static int port;

    @BeforeAll
    static void start() throws Exception {
        SystemEtcd.assumeInstalled();
        authority = TestCertificate.authority("ca").selfSigned();
        write("ca.crt", authority.certificate());
        issue("server", "EC", true);
        issue("sec1", "EC", false);
        issue("pkcs1", "RSA", false);
        issue("pkcs8", "EC", true);
        port = Ports.free();
        etcd = Server.of(Server.Kind.ETCD, files.resolve("data"))
                .stoppedOnClose()
                .launch(
                        "--listen-client-urls=https://127.0.0.1:" + port + ",unix://client-test:" + port,
                        "--client-cert-auth",
                        "--trusted-ca-file=" + files.resolve("ca.crt"),
                        "--cert-file=" + files.resolve("server.crt"),
                        "--key-file=" + files.resolve("server.key"));
    }

    @AfterAll
    static void stop() throws IOException {
        etcd.close();
    }

    private static void issue(String name, String algorithm, boolean pkcs8) throws Exception {
        // Only a key of Bouncy Castle names its curve when it is written as SEC 1.
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm, new BouncyCastleProvider());
        generator.initialize(algorithm.equals("EC") ? 256 : 2048);
        KeyPair pair = generator.generateKeyPair();
        TestCertificate issued = TestCertificate.named("CN=" + name)
                .keys(pair)
                .critical(Extension.basicConstraints, new BasicConstraints(false))
                .names("localhost", "shop_etcd_1")
                .by(authority);
        Key key = pair.getPrivate();
        write(name + ".crt", issued.certificate());
        write(name + ".key", pkcs8 ? new PemObject("PRIVATE KEY", key.getEncoded()) : key);
    }

    private static void write(String name, Object content) throws IOException {
        try (JcaPEMWriter out = new JcaPEMWriter(Files.newBufferedWriter(files.resolve(name)))) {
            out.writeObject(content);
        }
    }

    private static ClientTls tls(String certificate, String key, boolean skipVerify) throws IOException {
        return ClientTls.fromFiles(
                files.resolve("ca.crt"), files.resolve(certificate + ".crt"), files.resolve(key + ".key"), skipVerify);
    }

    private static long put(String endpoint, ClientTls tls, int seconds) {
        return put(Client.builder().endpoints(endpoint), tls, seconds);
    }

    private static long put(ClientBuilder builder, ClientTls tls, int seconds) {
        try (Client client =
                builder.tls(tls).failoverTimeout(Duration.ofSeconds(seconds)).build()) {
            return client.put("k", "v").join().getHeader().getRevision();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"sec1", "pkcs1", "pkcs8"})
    void presentsEachFormOfKey(String name) throws IOException {
        assertThat(put("localhost:" + port, tls(name, name, false), 60)).isPositive();
    }

    @Test
    void checksTheServersName() throws IOException {
        String endpoint = "https://127.0.0.1:" + port;
        assertThat(put(endpoint, tls("sec1", "sec1", true), 60)).isPositive();
        assertThat(put(endpoint, tls("sec1", "sec1", false).withServerName("localhost"), 60))
                .isPositive();
        assertThatThrownBy(() -> put(endpoint, tls("sec1", "sec1", false), 1))
                .hasStackTraceContaining("No subject alternative names matching IP address 127.0.0.1");
    }

    @Test
    void itsContextVerifiesTheServerOnASocketToo() throws IOException {
        ClientTls tls = tls("sec1", "sec1", false);
        assertThat(put("localhost:" + port, tls, 60)).isPositive();
        handshake(tls, "localhost");
        handshake(tls, "shop_etcd_1");
        assertThatThrownBy(() -> handshake(tls, "other")).hasCauseInstanceOf(CertificateException.class);
        ClientTls foreign = ClientTls.fromFiles(files.resolve("pkcs8.crt"), null, null, false);
        assertThatThrownBy(() -> handshake(foreign, "localhost")).hasCauseInstanceOf(CertificateException.class);
    }

    private static void handshake(ClientTls tls, String name) throws IOException {
        try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), port);
                SSLSocket socket =
                        (SSLSocket) tls.sslContext().getSocketFactory().createSocket(plain, name, port, true)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
            socket.startHandshake();
        }
    }

    @Test
    void verifiesAServerWithoutASubjectOnRequest() throws Exception {
        issue("nameless", "EC", true);
        removeSubject("nameless.crt");
        int own = Ports.free();
        System.setProperty("quoin.tls.acceptEmptySubject", "true");
        Server server = Server.of(Server.Kind.ETCD, files.resolve("nameless"))
                .stoppedOnClose()
                .launch(
                        "--listen-client-urls=https://127.0.0.1:" + own,
                        "--cert-file=" + files.resolve("nameless.crt"),
                        "--key-file=" + files.resolve("nameless.key"));
        try {
            assertThat(put("localhost:" + own, tls("sec1", "sec1", false), 60)).isPositive();
            assertThatThrownBy(() -> put("127.0.0.1:" + own, tls("sec1", "sec1", false), 0))
                    .hasStackTraceContaining("doesn't contain any IP SANs");
            assertThatThrownBy(() -> put("localhost:" + own, ClientTls.system(), 0))
                    .hasStackTraceContaining("signed by unknown authority");
        } finally {
            server.close();
            System.clearProperty("quoin.tls.acceptEmptySubject");
            Security.removeProvider("QuoinCertificates");
        }
    }

    /** The builder would mark the alternative names as critical, which the JDK accepts. */
    private static void removeSubject(String file) throws Exception {
        ASN1Encodable[] parts = ASN1Sequence.getInstance(
                        Pem.certificates(files.resolve(file)).get(0).getEncoded())
                .toArray();
        ASN1Encodable[] fields = ASN1Sequence.getInstance(parts[0]).toArray();
        fields[5] = new DERSequence();
        parts[0] = new DERSequence(fields);
        var signer = new JcaContentSignerBuilder("SHA256withECDSA")
                .build(authority.keys().getPrivate());
        signer.getOutputStream().write(parts[0].toASN1Primitive().getEncoded());
        parts[2] = new DERBitString(signer.getSignature());
        write(file, new PemObject("CERTIFICATE", new DERSequence(parts).getEncoded()));
    }

    @Test
    void reachesAnyNameThroughAProxyAndVerifiesIt() throws IOException {
        ClientTls tls = tls("sec1", "sec1", false);
        try (ConnectProxy proxy = new ConnectProxy()) {
            assertThat(put(through(proxy.url("u:p"), "shop_etcd_1"), tls, 60)).isPositive();
            assertThatThrownBy(() -> put(through(proxy.url("u:p"), "shop_etcd_2"), tls, 0))
                    .hasStackTraceContaining("SSLHandshakeException");
            assertThatThrownBy(() -> put(through(proxy.url("u:p"), "shop_etcd_1"), ClientTls.system(), 0))
                    .hasStackTraceContaining("SSLHandshakeException");
            assertThatThrownBy(() -> put(through(proxy.url("u:wrong"), "shop_etcd_1"), tls, 0))
                    .hasStackTraceContaining("proxyconnect: 407")
                    .rootCause()
                    .hasMessageStartingWith("proxyconnect: 407");
        }
    }

    private static ClientBuilder through(String proxy, String host) {
        return Client.builder()
                .endpoints(List.of(URI.create("https://" + host + ":" + port)))
                .proxyVariables(Map.of("HTTPS_PROXY", proxy));
    }

    @Test
    void keepsItsCertificateIfTheNextOneFailsTheCheck() throws Exception {
        issue("rotated", "EC", true);
        FileIdentity identity = new FileIdentity(files.resolve("rotated.crt"), files.resolve("rotated.key"), next -> {
            if (next.getSubjectX500Principal().getName().equals("CN=sec1")) {
                throw new IOException("refused");
            }
        });
        List<String> presented = new ArrayList<>();
        for (String next : List.of("sec1", "pkcs8")) {
            for (String suffix : List.of(".crt", ".key")) {
                Files.write(files.resolve("rotated" + suffix), Files.readAllBytes(files.resolve(next + suffix)));
            }
            String alias = String.valueOf(identity.chooseClientAlias(new String[] {"EC"}, null, null));
            presented.add(identity.getCertificateChain(alias)[0]
                    .getSubjectX500Principal()
                    .getName());
        }
        assertThat(presented).containsExactly("CN=rotated", "CN=pkcs8");
    }

    @Test
    void dialsAUnixSocket() {
        assertThat(put("unix://client-test:" + port, ClientTls.system(), 60)).isPositive();
    }

    @Test
    void namesTheFileAtFault() {
        assertThatThrownBy(() -> tls("sec1", "pkcs8", false)).hasMessageContaining("does not match public key");
        assertThatThrownBy(() -> tls("absent", "sec1", false))
                .hasMessageEndingWith("absent.crt: no such file or directory");
    }
}
