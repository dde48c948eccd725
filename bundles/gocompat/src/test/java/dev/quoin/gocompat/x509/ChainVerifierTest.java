package dev.quoin.gocompat.x509;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.tls.TestCertificate;
import java.math.BigInteger;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.DERTaggedObject;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.PolicyConstraints;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChainVerifierTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final String ACCEPTED = "accepted";
    private static final String UNKNOWN = "x509: certificate signed by unknown authority";

    private TestCertificate root;

    @BeforeEach
    void issueRoot() throws Exception {
        root = authority("CN=root").selfSigned();
    }

    @Test
    void findsThePathThroughIntermediatesInAnyOrder() throws Exception {
        TestCertificate upper = authority("CN=upper").by(root);
        TestCertificate lower = authority("CN=lower").by(upper);
        TestCertificate leaf = leaf().by(lower);
        assertThat(verdict(leaf, lower, upper)).isEqualTo(ACCEPTED);
        assertThat(verdict(leaf, upper, root, lower)).isEqualTo(ACCEPTED);
        assertThat(verdict(leaf, lower)).isEqualTo(UNKNOWN);
    }

    @Test
    void trustsNoAuthorityThatIsOnlyPresented() throws Exception {
        TestCertificate own = authority("CN=own").selfSigned();
        assertThat(verdict(leaf().by(own), own, root)).isEqualTo(UNKNOWN);
        assertThat(verdict(own)).isEqualTo(UNKNOWN);
    }

    @Test
    void refusesAnAuthorityThatHasOnlyTheNameOfTheRoot() throws Exception {
        assertThat(verdict(leaf().by(authority("CN=root").selfSigned())))
                .startsWith(UNKNOWN)
                .contains("candidate authority certificate \"root\"");
    }

    @Test
    void acceptsACertificateThatIsItselfTrustedUntilItExpires() throws Exception {
        root = leaf().selfSigned();
        assertThat(verdict(root)).isEqualTo(ACCEPTED);
        root = shifted(leaf(), -61).selfSigned();
        assertThat(verdict(root)).contains("has expired");
    }

    @Test
    void acceptsANewKeyOfTheRootThatTheOldOneHasSigned() throws Exception {
        TestCertificate next = authority("CN=root").by(root);
        assertThat(verdict(leaf().by(next), next)).isEqualTo(ACCEPTED);
    }

    @ParameterizedTest
    @CsvSource({"-61, is after", "-60, accepted", "60, accepted", "61, is before"})
    void checksTheDatesOfEveryCertificateOfThePath(long seconds, String expected) throws Exception {
        assertAtEveryPosition(shifted(authority("CN=dated"), seconds), expected);
    }

    @ParameterizedTest
    @CsvSource({
        ChainVerifier.CLIENT_AUTH + ", accepted",
        "2.5.29.37.0, accepted",
        ChainVerifier.SERVER_AUTH + ", incompatible key usage"
    })
    void checksTheUsageOfEveryCertificateOfThePath(String usage, String expected) throws Exception {
        var usages = new DERSequence(new ASN1ObjectIdentifier(usage));
        assertAtEveryPosition(authority("CN=limited").critical(Extension.extendedKeyUsage, usages), expected);
    }

    @Test
    void refusesCriticalExtensionsThatItCannotEnforce() throws Exception {
        for (TestCertificate.Builder draft : List.of(
                authority("CN=a").critical(new ASN1ObjectIdentifier("1.2.3.4"), new DERSequence()),
                authority("CN=a").critical(Extension.policyConstraints, new PolicyConstraints(BigInteger.ZERO, null)),
                authority("CN=a").criticalNames("directory:CN=b"),
                constrained(true, "directory:CN=b"),
                constrained(false, "directory:CN=b"))) {
            assertAtEveryPosition(draft, "unhandled critical extension");
        }
        assertAtEveryPosition(
                authority("CN=a").critical(Extension.policyConstraints, new PolicyConstraints(null, BigInteger.ZERO)),
                ACCEPTED);
    }

    @Test
    void aClientCannotIssueCertificates() throws Exception {
        TestCertificate client =
                named("CN=client").criticalNames("dns:client.test").by(root);
        assertThat(verdict(client)).isEqualTo(ACCEPTED);
        assertThat(verdict(leaf().by(client), client)).contains("parent certificate cannot sign");
    }

    @Test
    void aCertificateOfVersion1IssuesOthersOnlyAsARoot() throws Exception {
        TestCertificate old = named("CN=old").by(root);
        TestCertificate leaf = leaf().by(old);
        assertThat(verdict(leaf, old)).contains("not authorized to sign other certificates");
        root = old;
        assertThat(verdict(leaf)).isEqualTo(ACCEPTED);
    }

    @ParameterizedTest
    @CsvSource({KeyUsage.keyCertSign + ", accepted", KeyUsage.cRLSign + ", parent certificate cannot sign"})
    void anAuthorityNeedsAKeyThatMaySignCertificates(int usage, String expected) throws Exception {
        root = authority("CN=root")
                .critical(Extension.keyUsage, new KeyUsage(usage))
                .selfSigned();
        assertThat(verdict(leaf().by(root))).contains(expected);
    }

    @ParameterizedTest
    @CsvSource({"0, too many intermediates", "1, accepted"})
    void anAuthorityLimitsTheIntermediatesBelowIt(int allowed, String expected) throws Exception {
        TestCertificate upper = named("CN=upper")
                .critical(Extension.basicConstraints, new BasicConstraints(allowed))
                .by(root);
        TestCertificate lower = authority("CN=lower").by(upper);
        assertThat(verdict(leaf().by(upper), upper)).isEqualTo(ACCEPTED);
        assertThat(verdict(leaf().by(lower), lower, upper)).contains(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "1024, SHA256withRSA, accepted",
        "1024, SHA256withRSAandMGF1, accepted",
        "1024, SHA1withRSA, insecure algorithm",
        "1024, SHA1withRSAandMGF1, insecure algorithm",
        "1024, SHA224withRSAandMGF1, insecure algorithm",
        "1024, MD5withRSA, insecure algorithm",
        "768, SHA256withRSA, 768-bit keys are insecure"
    })
    void refusesWeakKeysAndSignatures(int bits, String algorithm, String expected) throws Exception {
        root = authority("CN=rsa").key("RSA", bits).by(root);
        assertThat(verdict(leaf().algorithm(algorithm).by(root))).contains(expected);
    }

    @Test
    void givesUpAfterAHundredSignatures() throws Exception {
        TestCertificate issuer = authority("CN=issuer").by(root);
        TestCertificate decoy =
                named("CN=issuer").criticalNames("dns:decoy.test").selfSigned();
        List<TestCertificate> chain = new ArrayList<>(List.of(leaf().by(issuer), issuer));
        chain.addAll(1, Collections.nCopies(98, decoy));
        assertThat(verdict(chain.toArray(TestCertificate[]::new))).isEqualTo(ACCEPTED);
        chain.add(1, decoy);
        assertThat(verdict(chain.toArray(TestCertificate[]::new))).contains("signature check attempts limit");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # constraint     | name                     | passes if permitted | if excluded
            dns:a.test       | dns:A.test               | true  | false
            dns:a.test       | dns:b.a.test             | true  | false
            dns:a.test       | dns:ba.test              | false | true
            dns:.a.test      | dns:b.a.test             | true  | false
            dns:.a.test      | dns:a.test               | false | true
            dns:b.a.test     | dns:*.a.test             | false | false
            dns:a.test       | dns:b.a.test.            | false | false
            dns:a.test       | ip:192.0.2.1             | true  | true
            ip:192.0.2.0/25  | ip:192.0.2.127           | true  | false
            ip:192.0.2.0/25  | ip:192.0.2.128           | false | true
            ip:192.0.2.0/25  | ip:2001:db8::1           | false | true
            email:a.test     | email:bob@a.test         | true  | false
            email:a.test     | email:a.test@b.test      | false | true
            email:a.test     | email:bob@a.test.        | false | false
            email:bob@a.test | email:bob@a.test.        | false | false
            email:bob@a.test | email:bob@a.test         | true  | false
            email:bob@a.test | email:eve@a.test         | false | true
            uri:a.test       | uri:spiffe://a.test/b    | true  | false
            uri:a.test       | uri:spiffe://b/a.test    | false | true
            uri:a.test       | uri:spiffe://192.0.2.1/b | false | false
            uri:a.test       | uri:urn:a.test           | false | false
            """)
    void anAuthorityCertifiesOnlyNamesWithinItsConstraints(
            String base, String name, boolean ifPermitted, boolean ifExcluded) throws Exception {
        for (boolean permits : List.of(true, false)) {
            root = constrained(permits, base).selfSigned();
            TestCertificate issuer = authority("CN=issuer").by(root);
            boolean passes = permits ? ifPermitted : ifExcluded;
            assertThat(verdict(leaf().criticalNames(name).by(issuer), issuer))
                    .as(permits ? "permitted" : "excluded")
                    .contains(passes ? ACCEPTED : "not authorized to sign for this name");
        }
    }

    @Test
    void aPermittedNameDoesNotExcuseAnother() throws Exception {
        root = constrained(true, "dns:a.test").selfSigned();
        assertThat(verdict(leaf().criticalNames("dns:a.test", "directory:CN=a", "dns:b.test")
                        .by(root)))
                .endsWith("not authorized to sign for this name: b.test");
    }

    /** Makes it valid from a minute before until a minute after so many seconds from {@link #NOW}. */
    private static TestCertificate.Builder shifted(TestCertificate.Builder draft, long seconds) {
        return draft.valid(NOW.plusSeconds(seconds - 60), NOW.plusSeconds(seconds + 60));
    }

    private static TestCertificate.Builder named(String subject) {
        return shifted(TestCertificate.named(subject), 0);
    }

    private static TestCertificate.Builder authority(String subject) {
        return named(subject).critical(Extension.basicConstraints, new BasicConstraints(true));
    }

    private static TestCertificate.Builder leaf() {
        return named("CN=leaf");
    }

    private static TestCertificate.Builder constrained(boolean permits, String base) {
        var subtrees = new DERSequence(new GeneralSubtree(TestCertificate.generalName(base)));
        return authority("CN=constrained")
                .critical(
                        Extension.nameConstraints,
                        new DERSequence(new DERTaggedObject(false, permits ? 0 : 1, subtrees)));
    }

    private void assertAtEveryPosition(TestCertificate.Builder draft, String expected) throws Exception {
        TestCertificate tested = draft.by(root);
        TestCertificate below = leaf().by(tested);
        assertThat(verdict(tested)).as("as the leaf").contains(expected);
        assertThat(verdict(below, tested)).as("as an intermediate").contains(expected);
        assertThat(verdictTrusting(tested, below)).as("as the root").contains(expected);
    }

    private String verdict(TestCertificate... presented) {
        return verdictTrusting(root, presented);
    }

    private static String verdictTrusting(TestCertificate trusted, TestCertificate... presented) {
        try {
            ChainVerifier.verify(
                    Arrays.stream(presented).map(TestCertificate::certificate).toList(),
                    List.of(trusted.certificate()),
                    ChainVerifier.CLIENT_AUTH,
                    NOW);
            return ACCEPTED;
        } catch (CertificateException e) {
            return e.getMessage();
        }
    }
}
