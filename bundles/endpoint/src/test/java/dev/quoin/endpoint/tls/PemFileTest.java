package dev.quoin.endpoint.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.gocompat.pem.PemBlock;
import dev.quoin.gocompat.x509.CertificateNames;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPrivateKey;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PemFileTest {
    private static final Path KEYS = Path.of("src/test/resources/keys");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"rsa-pkcs1.pem, rsa-pkcs8.pem", "ec-sec1.pem, ec-pkcs8.pem"})
    void readsTheSameKeyInBothForms(String old, String pkcs8) throws TlsFilesException {
        assertThat(secret(PemFile.read(KEYS.resolve(old)).privateKey()))
                .isEqualTo(secret(PemFile.read(KEYS.resolve(pkcs8)).privateKey()));
    }

    @Test
    void readsEdwardsKeys() throws TlsFilesException {
        assertThat(PemFile.read(KEYS.resolve("ed25519-pkcs8.pem")).privateKey().getAlgorithm())
                .isEqualTo("EdDSA");
    }

    @Test
    void refusesAFileWithoutAKey() throws IOException {
        Path file = Files.writeString(directory.resolve("key.pem"), "nothing");
        assertThatThrownBy(() -> PemFile.read(file).privateKey())
                .isInstanceOf(TlsFilesException.class)
                .hasMessageContaining("any PEM private key in " + file);
    }

    @Test
    void certificateMadeHereIsGoodForItsHostsAndYears() throws TlsFilesException {
        Instant now = Instant.parse("2030-01-02T03:04:05Z");
        TlsFiles files = AutoTls.in(directory.resolve("new"), List.of("10.1.2.3", "::1", "one.example"), 2, now);
        List<X509Certificate> chain = PemFile.read(files.certificate()).certificates();
        assertThat(chain).hasSize(1);
        X509Certificate certificate = chain.get(0);
        assertThat(certificate.getNotBefore().toInstant()).isEqualTo(now);
        assertThat(certificate.getNotAfter().toInstant()).isEqualTo(Instant.parse("2032-01-02T03:04:05Z"));
        assertThat(certificate.getSubjectX500Principal().getName()).isEqualTo("O=etcd");
        assertThat(certificate.getBasicConstraints()).isNotNegative();
        assertThat(CertificateNames.covers(certificate, "10.1.2.3")).isTrue();
        assertThat(CertificateNames.covers(certificate, "::1")).isTrue();
        assertThat(CertificateNames.covers(certificate, "one.example")).isTrue();
        assertThat(CertificateNames.covers(certificate, "two.example")).isFalse();
        assertThat(PemFile.read(files.key()).privateKey().getAlgorithm()).isEqualTo("EC");
    }

    @Test
    void certificateThatIsThereIsKept() throws TlsFilesException, IOException {
        TlsFiles first = AutoTls.in(directory, List.of("a"), 1, Instant.now());
        byte[] before = Files.readAllBytes(first.certificate());
        assertThat(AutoTls.in(directory, List.of("b"), 1, Instant.now())).isEqualTo(first);
        assertThat(first.certificate()).hasBinaryContent(before);
    }

    @Test
    void certificateMadeHereIsRenewedInItsLastHour() throws TlsFilesException {
        TlsFiles files = AutoTls.in(directory, List.of("a"), 1, Instant.now());
        Instant end = endOf(files);
        assertThat(endOf(AutoTls.in(directory, List.of("a"), 1, end.minusSeconds(3_601))))
                .isEqualTo(end);
        assertThat(endOf(AutoTls.in(directory, List.of("a"), 1, Instant.EPOCH))).isEqualTo(end);
        assertThat(endOf(AutoTls.in(directory, List.of("a"), 1, end.minusSeconds(3_599))))
                .isAfter(end);
        files.checkKeyPair();
    }

    @Test
    void aSealedKeyServesOnlyItsProcessAndIsRenewed() throws TlsFilesException, IOException {
        TlsFiles files = AutoTls.sealedIn(directory, List.of("a"), 1, Instant.now());
        files.checkKeyPair();
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("cert.pem", "key.sealed");
        byte[] key = PemFile.read(files.key()).privateKey().getEncoded();
        byte[] stored = PemBlock.all(Files.readAllBytes(files.key())).get(0).der();
        assertThat(new String(stored, ISO_8859_1)).doesNotContain(new String(key, ISO_8859_1));

        Instant end = endOf(files);
        assertThat(endOf(AutoTls.sealedIn(directory, List.of("a"), 1, end.minusSeconds(3_601))))
                .isEqualTo(end);
        assertThat(endOf(AutoTls.sealedIn(directory, List.of("a"), 1, end))).isAfter(end);

        System.clearProperty(SealedKey.PROPERTY);
        assertThatThrownBy(files::checkKeyPair).isInstanceOf(TlsFilesException.class);
        AutoTls.sealedIn(directory, List.of("a"), 1, Instant.now()).checkKeyPair();
    }

    @Test
    void anEncryptedMemberKeepsAPairInClearText() throws TlsFilesException, IOException {
        TlsFiles first = AutoTls.in(directory, List.of("a"), 1, Instant.now());
        byte[] before = Files.readAllBytes(first.certificate());
        assertThat(AutoTls.sealedIn(directory, List.of("a"), 1, Instant.now())).isEqualTo(first);
        assertThat(first.certificate()).hasBinaryContent(before);
    }

    @Test
    void aRenewalThatFailsLeavesTheOldPair() throws TlsFilesException, IOException {
        TlsFiles files = AutoTls.in(directory, List.of("a"), 1, Instant.now());
        Instant end = endOf(files);
        Files.createDirectory(directory.resolve("cert.pem.next.part"));
        assertThat(endOf(AutoTls.in(directory, List.of("a"), 1, end))).isEqualTo(end);
        files.checkKeyPair();
    }

    @Test
    void anExpiredCertificateOfAnotherOriginIsKept() throws Exception {
        TlsFiles files = AutoTls.in(directory, List.of("a"), 1, Instant.now());
        Instant end = endOf(files);
        byte[] der = PemFile.read(files.certificate()).certificates().get(0).getEncoded();
        byte[] renamed = new String(der, ISO_8859_1).replace("etcd", "mine").getBytes(ISO_8859_1);
        Files.writeString(
                files.certificate(),
                "-----BEGIN CERTIFICATE-----\n" + Base64.getMimeEncoder().encodeToString(renamed)
                        + "\n-----END CERTIFICATE-----\n");
        assertThat(endOf(AutoTls.in(directory, List.of("a"), 1, end.plusSeconds(1))))
                .isEqualTo(end);
    }

    private static Instant endOf(TlsFiles files) throws TlsFilesException {
        return PemFile.read(files.certificate())
                .certificates()
                .get(0)
                .getNotAfter()
                .toInstant();
    }

    private static BigInteger secret(PrivateKey key) {
        return key instanceof RSAPrivateKey rsa ? rsa.getPrivateExponent() : ((ECPrivateKey) key).getS();
    }
}
