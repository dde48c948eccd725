package dev.quoin.endpoint.connection;

import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** Encrypts one stream of bytes with AES-CTR under a random key, and decrypts it in the same order. One thread at a time. */
final class OneTimeCipher {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int KEY_BYTES = 32;
    private static final int BLOCK_BYTES = 16;

    private final Cipher encrypting;
    private final Cipher decrypting;

    OneTimeCipher() {
        byte[] key = new byte[KEY_BYTES];
        RANDOM.nextBytes(key);
        encrypting = cipher(Cipher.ENCRYPT_MODE, key);
        decrypting = cipher(Cipher.DECRYPT_MODE, key);
    }

    private static Cipher cipher(int mode, byte[] key) {
        try {
            Cipher cipher = Cipher.getInstance("AES/CTR/NoPadding");
            cipher.init(mode, new SecretKeySpec(key, "AES"), new IvParameterSpec(new byte[BLOCK_BYTES]));
            return cipher;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM has no AES-CTR", e);
        }
    }

    byte[] encrypt(byte[] next) {
        return next.length == 0 ? next : encrypting.update(next);
    }

    byte[] decrypt(byte[] next) {
        return next.length == 0 ? next : decrypting.update(next);
    }
}
