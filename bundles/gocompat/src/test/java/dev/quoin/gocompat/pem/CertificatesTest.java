package dev.quoin.gocompat.pem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.gocompat.asn1.DerValue;
import dev.quoin.itests.support.tls.TestCertificate;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Security;
import java.security.SignatureException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificatesTest {
    @Test
    void readsOneWithoutASubject() throws Exception {
        TestCertificate issuer = TestCertificate.authority("ca").selfSigned();
        KeyPair key = issuer.keys();
        byte[] der = withoutSubject(issuer);
        X509Certificate certificate = Certificates.parse(der);
        assertThat(certificate.getEncoded()).isEqualTo(der);
        assertThat(certificate.getSubjectX500Principal().getName()).isEmpty();
        assertThat(certificate.getIssuerX500Principal().getName()).isEqualTo("CN=ca");
        assertThat(certificate.getSubjectAlternativeNames()).containsExactly(List.of(2, "localhost"));
        certificate.verify(key.getPublic());
        assertThatThrownBy(() -> certificate.verify(
                        KeyPairGenerator.getInstance("EC").generateKeyPair().getPublic()))
                .isInstanceOf(SignatureException.class);
        try {
            Certificates.acceptInHandshakes();
            assertThat(CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der)))
                    .isEqualTo(certificate);
        } finally {
            Security.removeProvider("QuoinCertificates");
        }
    }

    /** The builder would mark the names as critical, which the JDK accepts. */
    private static byte[] withoutSubject(TestCertificate issuer) throws Exception {
        var signer = new JcaContentSignerBuilder("SHA256withECDSA")
                .build(issuer.keys().getPrivate());
        TestCertificate named = TestCertificate.named("CN=x").names("localhost").by(issuer);
        List<DerValue> parts = DerValue.of(named.certificate().getEncoded()).elements();
        List<DerValue> fields = parts.get(0).elements();
        fields.set(5, DerValue.sequence(List.of()));
        parts.set(0, DerValue.sequence(fields));
        signer.getOutputStream().write(parts.get(0).encoded());
        byte[] signature = signer.getSignature();
        byte[] bits = new byte[signature.length + 1];
        System.arraycopy(signature, 0, bits, 1, signature.length);
        parts.set(2, new DerValue(0x03, bits));
        return DerValue.sequence(parts).encoded();
    }

    @Test
    void theVariablesNameTheAuthorities(@TempDir Path directory) throws Exception {
        Path file = Path.of("src/test/resources/certificate.pem");
        List<X509Certificate> own = Pem.certificates(file);
        assertThat(SystemAuthorities.of(Map.of())).doesNotContainAnyElementsOf(own);
        assertThat(SystemAuthorities.of(Map.of("SSL_CERT_FILE", file.toString())))
                .containsAll(own);
        Files.copy(file, directory.resolve("a.pem"));
        Files.writeString(directory.resolve("README"), "no certificate");
        assertThat(SystemAuthorities.of(Map.of("SSL_CERT_FILE", "missing", "SSL_CERT_DIR", "missing:" + directory)))
                .isEqualTo(own);
    }
}
