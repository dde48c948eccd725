package dev.quoin.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.gocompat.asn1.Der;
import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.interfaces.ECPrivateKey;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class PemKeysTest {
    private static final Path KEYS = Path.of("src/test/resources/keys");
    /** A file and its signing method. */
    private static final List<String> FILES = List.of(
            "ed.key EdDSA",
            "ed.pub EdDSA",
            "es256.key ES256",
            "es384.pub ES384",
            "rsa.key RS256",
            "rsa-1024.key RS256",
            "rsa-pkcs1.pub RS256",
            "rsa.pub RS256");

    @Seeded
    void aDamagedKeyIsReadOrRefused(long seed) throws IOException {
        Random random = new Random(seed);
        int refused = 0;
        for (int round = 0; round < 80; round++) {
            String[] sample = FILES.get(round % FILES.size()).split(" ", -1);
            byte[] file = Fuzz.mutatePem(random, Files.readString(KEYS.resolve(sample[0])));
            PemKeys keys = new PemKeys(sample[1]);
            try {
                assertThat(sample[0].endsWith(".key") ? keys.privateKey(file) : keys.publicKey(file))
                        .isNotNull();
            } catch (GeneralSecurityException e) {
                refused++;
            }
        }
        assertThat(refused).isPositive();
    }

    @Test
    void theLabelDoesNotMatter() throws IOException, GeneralSecurityException {
        for (String name : FILES) {
            String[] sample = name.split(" ", -1);
            PemKeys keys = new PemKeys(sample[1]);
            String text = Files.readString(KEYS.resolve(sample[0]));
            byte[] file = text.getBytes(ISO_8859_1);
            byte[] other = (text.matches("(?s).*BEGIN (RSA|EC) .*KEY.*")
                            ? text.replaceAll("(RSA|EC) (\\w+ KEY)", "$2")
                            : text.replaceAll("\\w+ KEY-|CERTIFICATE-", "RSA $0"))
                    .getBytes(ISO_8859_1);
            assertThat(other).isNotEqualTo(file);
            assertThat(sample[0].endsWith(".key") ? keys.privateKey(other) : keys.publicKey(other))
                    .isEqualTo(sample[0].endsWith(".key") ? keys.privateKey(file) : keys.publicKey(file));
        }
    }

    @Test
    void theMethodGivesTheCurveThatAKeyLacks() throws GeneralSecurityException {
        for (String method : List.of("ES256", "ES384", "ES512")) {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(method.equals("ES512") ? 521 : Integer.parseInt(method.substring(2)));
            ECPrivateKey key = (ECPrivateKey) generator.generateKeyPair().getPrivate();
            byte[] sec1 = Der.sequence(Der.integer(1), Der.octets(key.getS().toByteArray()));
            String file = "-----BEGIN EC PRIVATE KEY-----\n%s\n-----END EC PRIVATE KEY-----\n"
                    .formatted(Base64.getEncoder().encodeToString(sec1));

            ECPrivateKey read = (ECPrivateKey) new PemKeys(method).privateKey(file.getBytes(ISO_8859_1));

            assertThat(read.getS()).isEqualTo(key.getS());
            assertThat(read.getParams().getCurve()).isEqualTo(key.getParams().getCurve());
        }
    }

    /** From {@code openssl ecparam -param_enc explicit}. */
    @Test
    void readsAKeyThatSpellsOutItsCurve() throws IOException, GeneralSecurityException {
        byte[] file = Files.readAllBytes(KEYS.resolve("es256-explicit.key"));
        assertThat(new PemKeys("ES256").privateKey(file))
                .extracting(key -> ((ECPrivateKey) key).getS())
                .isEqualTo(
                        ((ECPrivateKey) new PemKeys("ES256").privateKey(Files.readAllBytes(KEYS.resolve("es256.key"))))
                                .getS());
    }

    @Test
    void saysWhyAKeyDoesNotFitTheMethod() throws IOException {
        byte[] p384 = Files.readAllBytes(KEYS.resolve("es384.key"));
        assertThatThrownBy(() -> JwtKey.of("ES256", p384, new byte[0])).hasMessageContaining("curve");
        assertThatThrownBy(() -> JwtKey.of("RS256", p384, new byte[0]))
                .hasMessageContaining("not a private key for RSA");
    }

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void readsBlocksWithoutAnEndInLinearTime() {
        byte[] file = ("-----BEGIN PRIVATE KEY-----\n".repeat(200_000) + "a-".repeat(100_000)).getBytes(ISO_8859_1);
        assertThatThrownBy(() -> new PemKeys("RS256").privateKey(file))
                .hasMessageContaining("no unencrypted PEM block");
    }
}
