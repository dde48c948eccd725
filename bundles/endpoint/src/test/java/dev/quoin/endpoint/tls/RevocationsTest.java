package dev.quoin.endpoint.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.gocompat.pem.PemBlock;
import dev.quoin.itests.support.tls.TestCertificate;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each character of a string here stands for one byte of a file. */
class RevocationsTest {
    private final TestCertificate first = TestCertificate.authority("first").selfSigned();
    private final TestCertificate second = TestCertificate.authority("second").selfSigned();
    private final X509Certificate early = TestCertificate.leaf().by(first).certificate();
    private final X509Certificate late = TestCertificate.leaf().by(second).certificate();
    private final String firstList = first.revocationPem(early.getSerialNumber());
    private final String secondList = second.revocationPem(late.getSerialNumber());

    @TempDir
    Path directory;

    RevocationsTest() throws Exception {}

    @Test
    void everyListOfTheFileCounts() throws Exception {
        X509Certificate good = TestCertificate.leaf().by(second).certificate();
        for (String file : List.of(
                firstList + secondList,
                first.chainPem() + firstList + "# f\u00fcr den Wechsel\n" + secondList
                        + second.revocationPem(BigInteger.ONE),
                utf16("\ufeff" + firstList + secondList),
                der(firstList) + der(secondList))) {
            Revocations lists = read(file);
            assertThat(List.of(early, late)).allMatch(lists::has);
            assertThat(lists.has(good)).isFalse();
        }
    }

    @Test
    void anotherCasListCountsOnlyIfTheIssuerHasNone() throws Exception {
        String sameSerial = first.revocationPem(late.getSerialNumber());
        assertThat(read(sameSerial).has(late)).isTrue();
        assertThat(read(sameSerial + second.revocationPem(BigInteger.ONE)).has(late))
                .isFalse();
    }

    @Test
    void aListThatCannotBeReadIsNeverSkipped() throws Exception {
        for (String file : List.of(
                "",
                first.chainPem(),
                firstList + secondList.substring(0, 100),
                firstList + utf16(secondList),
                utf16("\ufeff" + firstList) + secondList,
                firstList + der(secondList),
                der(firstList) + secondList,
                der(firstList) + der(secondList).substring(0, 100))) {
            assertThatThrownBy(() -> read(file))
                    .isInstanceOf(TlsFilesException.class)
                    .hasMessageContaining("malformed revocation list in " + directory);
        }
    }

    private static String utf16(String text) {
        return new String(text.getBytes(UTF_16LE), ISO_8859_1);
    }

    private static String der(String pem) {
        return new String(PemBlock.all(pem.getBytes(ISO_8859_1)).get(0).der(), ISO_8859_1);
    }

    private Revocations read(String bytes) throws Exception {
        return Revocations.read(Files.writeString(directory.resolve("crl"), bytes, ISO_8859_1));
    }
}
