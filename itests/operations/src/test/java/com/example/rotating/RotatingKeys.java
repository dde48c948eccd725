package com.example.rotating;

import dev.quoin.api.storage.RefusedException;
import java.nio.file.Path;
import java.util.Map;

/** The property {@code keys} of this bundle's components: digits, of which the first is for new files. A key rotates each byte by so many bits. */
public record RotatingKeys(String digits) {

    RotatingKeys(Map<String, Object> properties) {
        this(String.valueOf(properties.getOrDefault("keys", "0")));
    }

    int current() {
        return digits.charAt(0) - '0';
    }

    /** Returns the key, if it is 0 or one of these. */
    int require(int key, Path user) throws RefusedException {
        if (key != 0 && digits.indexOf('0' + key) < 0) {
            throw new RefusedException(user + " needs the key " + key);
        }
        return key;
    }

    /** Zeros stay zeros, as the holes of a file must. */
    static byte[] rotate(byte[] bytes, int bits) {
        byte[] rotated = new byte[bytes.length];
        for (int i = 0; i < bytes.length; i++) {
            rotated[i] = (byte) ((bytes[i] << bits) | ((bytes[i] & 0xff) >>> (Byte.SIZE - bits)));
        }
        return rotated;
    }
}
