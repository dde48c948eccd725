package dev.quoin.encryption;

import dev.quoin.api.encryption.EncryptionKeys;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/** Keys for tests. Each consists of one repeated byte. */
record FixedKeys(Optional<String> current, Map<String, Integer> fillers) implements EncryptionKeys {

    static final FixedKeys FIRST = new FixedKeys(Optional.of("k1"), Map.of("k1", 1));
    static final FixedKeys BOTH = new FixedKeys(Optional.of("k2"), Map.of("k1", 1, "k2", 2));
    static final FixedKeys SECOND = new FixedKeys(Optional.of("k2"), Map.of("k2", 2));
    static final FixedKeys OFF = new FixedKeys(Optional.empty(), Map.of("k1", 1, "k2", 2));
    static final FixedKeys WRONG_FIRST = new FixedKeys(Optional.of("k1"), Map.of("k1", 3));

    static byte[] bytes(int filler) {
        byte[] bytes = new byte[DataKey.BYTES];
        Arrays.fill(bytes, (byte) filler);
        return bytes;
    }

    @Override
    public Optional<SecretKey> key(String name) {
        return Optional.ofNullable(fillers.get(name)).map(filler -> new SecretKeySpec(bytes(filler), "AES"));
    }
}
