package dev.quoin.endpoint.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.gocompat.asn1.Der;
import dev.quoin.gocompat.asn1.DerValue;
import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

final class PemFuzzTest {
    private static final List<String> KEYS = List.of("ec-pkcs8", "ec-sec1", "ed25519-pkcs8", "rsa-pkcs1", "rsa-pkcs8");
    private static final String CERTIFICATE = "src/test/resources/keys/certificate.pem";

    @Seeded
    void aDamagedFileIsReadOrNamed(long seed) throws IOException {
        Random random = new Random(seed);
        Path file = Files.createTempFile("fuzz", ".pem");
        try {
            for (int round = 0; round < 60; round++) {
                boolean key = round % 2 == 0;
                Path valid = Path.of(
                        key
                                ? "src/test/resources/keys/" + KEYS.get(random.nextInt(KEYS.size())) + ".pem"
                                : CERTIFICATE);
                Files.write(file, Fuzz.mutatePem(random, Files.readString(valid)));
                try {
                    PemFile pem = PemFile.read(file);
                    assertThat(key ? pem.privateKey() : round % 6 == 1 ? pem.revocationLists() : pem.certificates())
                            .isNotNull();
                } catch (TlsFilesException e) {
                    assertThat(e).hasMessageContaining(file.toString());
                }
            }
        } finally {
            Files.delete(file);
        }
    }

    @Seeded
    void derIsReadAsItWasWrittenOrRefused(long seed) {
        Random random = new Random(seed);
        for (int round = 0; round < 200; round++) {
            byte[] first = Fuzz.bytes(random, 300);
            byte[] second = Fuzz.bytes(random, 3);
            byte[] valid = Der.sequence(Der.octets(first), Der.octets(second));
            assertThat(DerValue.of(valid).elements())
                    .extracting(DerValue::content)
                    .containsExactly(first, second);
            byte[] damaged = Fuzz.mutate(random, random.nextBoolean() ? valid : Der.sequence(Der.octets(second)));
            try {
                assertThat(DerValue.of(damaged).elements().stream()
                                .mapToInt(value -> 2 + value.content().length)
                                .sum())
                        .isLessThanOrEqualTo(damaged.length - 2);
            } catch (IllegalArgumentException e) {
                assertThat(e).hasMessage("truncated ASN.1 value");
            }
        }
    }

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void readsABlockWithoutAnEndInLinearTime(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(
                directory.resolve("open.pem"),
                "-----BEGIN CERTIFICATE-----" + "\n".repeat(100_000) + Files.readString(Path.of(CERTIFICATE)));
        assertThat(PemFile.read(file).certificates()).hasSize(1);
    }
}
