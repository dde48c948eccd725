package dev.quoin.endpoint;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.env.fixture.RecordingMeters;
import dev.quoin.gocompat.x509.PeerCa;
import dev.quoin.itests.support.tls.TestCertificate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CertificateExpiryTest {
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

    private final RecordingMeters meters = new RecordingMeters();
    private Instant now = START;
    private final CertificateExpiry expiry = new CertificateExpiry(meters, () -> now);

    @TempDir
    Path directory;

    @Test
    void warnsForTheLastThirtyDaysUntilBothFilesAreReplaced() throws Exception {
        TestCertificate authority = authority("ca", ofDays(3650));
        configure(install(leaf(authority, ofDays(365))));
        assertThat(problemsAfter(ofDays(334))).isEmpty();
        assertThat(meters.gauge("quoin_certificate_expiring flag cert-file")).isZero();
        assertThat(meters.gauge("quoin_certificate_expiry_timestamp_seconds flag cert-file"))
                .isEqualTo((double) START.plus(ofDays(365)).getEpochSecond());

        assertThat(problemsAfter(ofDays(336))).singleElement().asString().contains("--cert-file expires at 2031-01-01");
        assertThat(meters.gauge("quoin_certificate_expiring flag cert-file")).isOne();

        TestCertificate renewed = leaf(authority, ofDays(365));
        write("member.crt", renewed.chainPem());
        assertThat(problemsAfter(ofDays(366))).singleElement().asString().contains("expired at");
        install(renewed);
        assertThat(problemsAfter(ofDays(366))).isEmpty();
    }

    @Test
    void keepsStillForShortCertificatesThatAreRenewedOnTime() throws Exception {
        TestCertificate authority = authority("ca", ofDays(3650));
        configure(install(leaf(authority, ofHours(24))));
        for (int hours = 21; hours <= 63; hours += 21) {
            assertThat(problemsAfter(ofHours(hours))).isEmpty();
            install(leaf(authority, ofHours(24)));
        }
        assertThat(problemsAfter(ofHours(63 + 22))).hasSize(1);
    }

    @Test
    void keepsStillForCertificatesThatTheMemberRenews() throws Exception {
        String file = write("peer-ca.pem", PeerCa.create(START).text());
        configure(Map.of("auto-tls", true, "peer-ca-key-file", file));
        assertThat(problemsAfter(ofDays(3650))).isEmpty();
        assertThat(problemsAfter(ofDays(98 * 365 + 350)))
                .singleElement()
                .asString()
                .contains("--peer-ca-key-file");
    }

    @Test
    void warnsOfACaUnlessItIsSupersededOrLongOutOfUse() throws Exception {
        String bundle = authority("renewed", ofDays(100)).chainPem()
                + authority("renewed", ofDays(3650)).chainPem()
                + authority("other", ofDays(400)).chainPem();
        configure(Map.of("trusted-ca-file", write("ca.crt", bundle)));
        assertThat(problemsAfter(ofDays(99))).isEmpty();
        assertThat(problemsAfter(ofDays(399))).singleElement().asString().contains("CN=other", "--trusted-ca-file");
        assertThat(problemsAfter(ofDays(401))).isEmpty();
        assertThat(problemsAfter(ofDays(3651))).singleElement().asString().contains("CN=renewed", "expired at");
    }

    @Test
    void goesOnWarningOfTheExpiredCaOfItsOwnCertificate() throws Exception {
        TestCertificate authority = authority("own", ofDays(100));
        TestCertificate own = leaf(authority, ofDays(3650));
        configure(Map.of(
                "peer-cert-file", write("peer.crt", own.chainPem()),
                "peer-key-file", write("peer.key", own.keyPem()),
                "peer-trusted-ca-file",
                        write(
                                "ca.crt",
                                authority.chainPem()
                                        + authority("other", ofDays(3650)).chainPem())));
        assertThat(problemsAfter(ofDays(200))).anyMatch(text -> text.contains("--peer-trusted-ca-file expired at"));
    }

    private List<String> problemsAfter(Duration time) {
        now = START.plus(time);
        expiry.refresh();
        return expiry.problems();
    }

    private void configure(Map<String, Object> flags) throws EndpointException {
        assertThat(expiry.configure(EndpointSettings.read(Running.config(flags))))
                .isTrue();
    }

    private TestCertificate authority(String name, Duration validity) throws Exception {
        return TestCertificate.authority(name).valid(now, now.plus(validity)).selfSigned();
    }

    private TestCertificate leaf(TestCertificate authority, Duration validity) throws Exception {
        return TestCertificate.leaf().valid(now, now.plus(validity)).by(authority);
    }

    private Map<String, Object> install(TestCertificate own) throws Exception {
        return Map.of("cert-file", write("member.crt", own.chainPem()), "key-file", write("member.key", own.keyPem()));
    }

    private String write(String name, String text) throws Exception {
        Path next = Files.writeString(directory.resolve("next"), text);
        return Files.move(next, directory.resolve(name), StandardCopyOption.REPLACE_EXISTING)
                .toString();
    }
}
