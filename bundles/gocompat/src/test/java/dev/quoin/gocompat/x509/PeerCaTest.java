package dev.quoin.gocompat.x509;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.gocompat.pem.PemBlock;
import dev.quoin.itests.support.tls.TestCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PeerCaTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final Instant UNTIL = NOW.plus(Duration.ofDays(365));

    private final PeerCa old = PeerCa.create(NOW);

    @TempDir
    Path directory;

    PeerCaTest() throws GeneralSecurityException {}

    @Test
    void aRotatedFileIsTrustedByBothItsNeighboursWhichRefuseEachOther() throws Exception {
        PeerCa both = read(old.withNew(NOW).text().getBytes(UTF_8));
        PeerCa next = both.newest();
        for (PeerCa neighbour : List.of(old, both, next)) {
            assertThat(trusts(neighbour, chain(both), NOW)).isTrue();
            assertThat(trusts(both, chain(neighbour), NOW)).isTrue();
        }
        assertThat(trusts(next, chain(old), NOW)).isFalse();
        assertThat(trusts(old, chain(next), NOW)).isFalse();
    }

    @Test
    void certificatesSeenDuringARotationDoNotKeepTheOldKeyTrusted() throws Exception {
        PeerCa both = old.withNew(NOW);
        List<X509Certificate> padded = new ArrayList<>(chain(old));
        padded.addAll(chain(both));
        padded.addAll(both.certificates());
        assertThat(trusts(both.newest(), padded, NOW)).isFalse();
    }

    @Test
    void theNewestCaIsKeptWhereverItStandsAndWhateverTheClockSaid() throws Exception {
        for (Instant now : List.of(NOW.plusSeconds(60), NOW, NOW.minus(Duration.ofDays(30)))) {
            PeerCa next = old.withNew(now).newest();
            assertThat(next.ids()).isNotEqualTo(old.ids());
            for (String text : List.of(old.text() + next.text(), next.text() + old.text())) {
                assertThat(read(text.getBytes(UTF_8)).newest().ids()).isEqualTo(next.ids());
            }
        }
    }

    @Test
    void aCaOfAnotherOriginIsOlderThanOneThatWasMadeLaterAndBackdated() throws Exception {
        SelfSigned own = SelfSigned.ecdsa(List.of(), 10, NOW.minus(Duration.ofDays(30)));
        String text = PemBlock.text(List.of(own.certificate())) + PemBlock.text(own.key());
        for (String both : List.of(text + old.text(), old.text() + text)) {
            assertThat(read(both.getBytes(UTF_8)).newest().ids()).isEqualTo(old.ids());
        }
    }

    @Test
    void eachCertificateIdentifiesItsKeyAndItsIssuersKey() throws Exception {
        PeerCa both = old.withNew(NOW);
        List<X509Certificate> all = new ArrayList<>(chain(both));
        all.addAll(chain(old));
        all.addAll(both.certificates());
        for (X509Certificate certificate : all) {
            assertThat(subjectKeyId(certificate)).hasSize(20);
            assertThat(all)
                    .filteredOn(other -> other.getSubjectX500Principal().equals(certificate.getIssuerX500Principal()))
                    .isNotEmpty()
                    .allSatisfy(
                            issuer -> assertThat(authorityKeyId(certificate)).isEqualTo(subjectKeyId(issuer)));
        }
    }

    /** OpenSSL refuses an issuer whose identifier differs. The CAs of release 2.0.0 have none. */
    @Test
    void theIssuersKeyIsIdentifiedAsItsOwnCertificateDoes() throws Exception {
        byte[] id = {1, 2, 3};
        TestCertificate own = TestCertificate.authority("own")
                .with(Extension.subjectKeyIdentifier, new SubjectKeyIdentifier(id))
                .selfSigned();
        PeerCa with = read((own.chainPem() + own.keyPem()).getBytes(UTF_8));
        assertThat(authorityKeyId(chain(with).get(0))).isEqualTo(id);

        TestCertificate bare = TestCertificate.authority("bare").selfSigned();
        PeerCa without = read((bare.chainPem() + bare.keyPem()).getBytes(UTF_8));
        Instant now = Instant.now();
        assertThat(trusts(without, without.issue(List.of(), now.plusSeconds(60)).chain(), now))
                .isTrue();
    }

    private static byte[] subjectKeyId(X509Certificate certificate) throws GeneralSecurityException {
        return SubjectKeyIdentifier.fromExtensions(new JcaX509CertificateHolder(certificate).getExtensions())
                .getKeyIdentifier();
    }

    private static byte[] authorityKeyId(X509Certificate certificate) throws GeneralSecurityException {
        return AuthorityKeyIdentifier.fromExtensions(new JcaX509CertificateHolder(certificate).getExtensions())
                .getKeyIdentifierOctets();
    }

    @Test
    void clocksMayDifferByMonths() throws Exception {
        assertThat(trusts(old, chain(old), NOW.minus(Duration.ofDays(300)))).isTrue();
        assertThat(trusts(old, chain(old), NOW.plus(Duration.ofDays(300)))).isTrue();
    }

    @Test
    void aMembersCertificateNamesItsHostsAndCannotSign() throws Exception {
        X509Certificate leaf =
                old.issue(List.of("a.example", "::1"), UNTIL).chain().get(0);
        assertThat(CertificateNames.covers(leaf, "a.example")).isTrue();
        assertThat(CertificateNames.covers(leaf, "::1")).isTrue();
        assertThat(leaf.getBasicConstraints()).isNegative();
    }

    @Test
    void readsTheFileAsPeopleCopyIt() throws Exception {
        String text = old.text();
        int key = text.indexOf("-----BEGIN PRIVATE KEY");
        for (byte[] copy : List.of(
                ("\uFEFF" + text.replace("\n", "\r\n")).getBytes(UTF_8),
                ("\uFEFF" + text.replace("\n", "\r\n")).getBytes(UTF_16LE),
                text.indent(4).strip().getBytes(UTF_8),
                text.replace('\n', ' ').getBytes(UTF_8),
                (text + text).getBytes(UTF_8),
                (text.substring(key) + "# comment\n" + text.substring(0, key)).getBytes(UTF_8))) {
            assertThat(read(copy).text()).isEqualTo(text);
        }
    }

    @Test
    void refusesWhatIsNotAWholeFile() throws Exception {
        String text = old.text();
        String certificate = PemBlock.text(old.certificates());
        PeerCa.Issued member = old.issue(List.of(), UNTIL);
        assertRefused("", "is incomplete");
        assertRefused(Base64.getEncoder().encodeToString(text.getBytes(UTF_8)), "is not PEM");
        assertRefused(text + text.substring(0, 100), "is incomplete");
        assertRefused(certificate, "lacks its");
        assertRefused(certificate + PemBlock.text(member.key()), "lacks its");
        assertRefused(PemBlock.text(member.chain()) + PemBlock.text(member.key()), "is not a self-signed CA's");
    }

    @Test
    void aCaThatWindowsPowerShellHasAppendedIsNotSilentlySkipped() throws Exception {
        String appended = new String(PeerCa.create(NOW).text().getBytes(UTF_16LE), UTF_8);
        assertRefused(old.text() + appended, "save it as UTF-8");
    }

    @Test
    void norIsOneThatWasAppendedToAFileOfWindowsPowerShell() throws Exception {
        Path file = Files.writeString(directory.resolve("peer-ca.pem"), "\uFEFF" + old.text(), UTF_16LE);
        String next = PeerCa.create(NOW).text();
        Files.writeString(file, next + "\n".repeat(next.length() % 2), StandardOpenOption.APPEND);
        assertThatThrownBy(() -> PeerCa.read(file)).hasMessageContaining("save it as UTF-8");
    }

    @Test
    void aDamagedFileIsRefusedOrStillHasItsCa() throws Exception {
        Random random = new Random(1);
        byte[] whole = old.text().getBytes(UTF_8);
        for (int round = 0; round < 200; round++) {
            byte[] damaged = whole.clone();
            damaged[random.nextInt(damaged.length)] = (byte) ('0' + random.nextInt('z' - '0'));
            try {
                assertThat(read(damaged).ids()).isEqualTo(old.ids());
            } catch (IOException refused) {
                assertThat(refused).hasMessageContaining("peer-ca.pem");
            }
        }
    }

    private void assertRefused(String text, String reason) {
        assertThatThrownBy(() -> read(text.getBytes(UTF_8)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(reason);
    }

    private PeerCa read(byte[] content) throws IOException {
        return PeerCa.read(Files.write(directory.resolve("peer-ca.pem"), content));
    }

    private static List<X509Certificate> chain(PeerCa issuer) throws GeneralSecurityException {
        return issuer.issue(List.of(), UNTIL).chain();
    }

    private static boolean trusts(PeerCa verifier, List<X509Certificate> chain, Instant now) {
        try {
            ChainVerifier.verify(chain, verifier.certificates(), ChainVerifier.CLIENT_AUTH, now);
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }
}
