package dev.quoin.gocompat.x509;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.tls.TestCertificate;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateNamesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            dns:a.Test            | A.test      | true
            dns:a.test            | a.test.     | true
            dns:a.test            | b.test      | false
            dns:a.test            | b.a.test    | false
            dns:a.test            | common.test | false
            dns:*.a.test          | b.a.test    | true
            dns:*.a.test          | a.test      | false
            dns:*.a.test          | c.b.a.test  | false
            dns:*                 | a.test      | false
            dns:*                 | ''          | false
            dns:192.0.2.1         | 192.0.2.1   | false
            dns:abcd              | 97.98.99.100 | false
            email:a.test          | a.test      | false
            ip:192.0.2.1          | 192.0.2.1   | true
            ip:192.0.2.1          | 192.0.2.2   | false
            ip:::ffff:c000:201    | 192.0.2.1   | true
            ip:2001:db8::c000:201 | 192.0.2.1   | false
            ip:2001:db8::1        | 2001:db8::1 | true
            """)
    void coversOnlyTheHostsThatItsAlternativeNamesMatch(String name, String host, boolean covered) throws Exception {
        TestCertificate issued =
                TestCertificate.named("CN=common.test").criticalNames(name).selfSigned();
        assertThat(CertificateNames.covers(issued.certificate(), host)).isEqualTo(covered);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"CN=alice,O=root | alice", "CN=root,CN=alice | alice", "O=a\\,CN\\=root | ''"})
    void theUserIsTheLastCommonName(String subject, String user) throws Exception {
        assertThat(CertificateNames.commonName(
                        TestCertificate.named(subject).selfSigned().certificate()))
                .isEqualTo(user);
    }
}
