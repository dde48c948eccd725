package dev.quoin.gocompat.pem;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;

final class PemTest {
    private static final List<PrivateKey> KEYS =
            Stream.of("EC", "RSA", "Ed25519").map(PemTest::generate).toList();

    private static PrivateKey generate(String algorithm) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            SecureRandom fixed = SecureRandom.getInstance("SHA1PRNG");
            fixed.setSeed(1);
            generator.initialize(Map.of("EC", 256, "RSA", 512).getOrDefault(algorithm, 255), fixed);
            return generator.generateKeyPair().getPrivate();
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    @Seeded
    void aDamagedFileIsReadOrNamed(long seed) throws IOException {
        Random random = new Random(seed);
        Path file = Files.createTempFile("fuzz", ".pem");
        try {
            for (PrivateKey key : KEYS) {
                Files.writeString(file, pem("PRIVATE KEY", key.getEncoded()));
                assertThat(Pem.privateKey(file)).isEqualTo(key);
                Files.writeString(file, "\uFEFF" + pem("RSA PRIVATE KEY", key.getEncoded()));
                assertThat(Pem.privateKey(file)).isEqualTo(key);
            }
            for (int round = 0; round < 45; round++) {
                PrivateKey key = KEYS.get(random.nextInt(KEYS.size()));
                // PKCS #1 or SEC 1, which PKCS #8 wraps.
                byte[] bare = PrivateKeyInfo.getInstance(key.getEncoded())
                        .getPrivateKey()
                        .getOctets();
                String valid =
                        switch (round % 3) {
                            case 0 -> pem("PRIVATE KEY", key.getEncoded());
                            case 1 ->
                                pem(key.getAlgorithm().equals("RSA") ? "RSA PRIVATE KEY" : "EC PRIVATE KEY", bare);
                            default -> Files.readString(Path.of("src/test/resources/certificate.pem"));
                        };
                Files.write(file, Fuzz.mutatePem(random, valid));
                try {
                    assertThat(round % 3 == 2 ? Pem.certificates(file) : Pem.privateKey(file))
                            .isNotNull();
                } catch (IOException e) {
                    assertThat(e).hasMessageContaining(file.toString());
                }
            }
        } finally {
            Files.delete(file);
        }
    }

    private static String pem(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + label
                + "-----\n";
    }
}
