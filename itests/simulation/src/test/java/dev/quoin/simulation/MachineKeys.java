package dev.quoin.simulation;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.quoin.api.encryption.EncryptionKeys;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/** The keys of one process. It has all keys, so its directory may mix them with clear text. */
record MachineKeys(Optional<String> current) implements EncryptionKeys {

    /** One start in eight writes clear text. */
    static MachineKeys draw(Random random) {
        return new MachineKeys(random.nextInt(8) == 0 ? Optional.empty() : Optional.of("k" + random.nextInt(3)));
    }

    @Override
    public Optional<SecretKey> key(String name) {
        return Optional.of(new SecretKeySpec(Arrays.copyOf(name.getBytes(US_ASCII), 32), "AES"));
    }
}
