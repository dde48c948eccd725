package dev.quoin.endpoint.tls;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.util.Base64;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * A private key in a PEM file that only this process can read. The block has a nonce, and then PKCS #8 in AES-256-GCM. The secret
 * is a system property, because the Spring Boot starter writes such blocks too, and shares no class with this bundle. Thread-safe.
 */
final class SealedKey {
    static final String LABEL = "QUOIN SEALED KEY";
    static final String PROPERTY = "quoin.tls.sealing-secret";

    private static final int NONCE_BYTES = 12;
    private static final SecureRandom RANDOM = new SecureRandom();

    private SealedKey() {}

    static String text(PrivateKey key) throws GeneralSecurityException {
        byte[] nonce = random(NONCE_BYTES);
        byte[] sealed = cipher(Cipher.ENCRYPT_MODE, nonce).doFinal(key.getEncoded());
        byte[] block = ByteBuffer.allocate(NONCE_BYTES + sealed.length)
                .put(nonce)
                .put(sealed)
                .array();
        return "-----BEGIN " + LABEL + "-----\n" + Base64.getEncoder().encodeToString(block) + "\n-----END " + LABEL
                + "-----\n";
    }

    /** Returns the key in PKCS #8, and fails if another process has sealed it. */
    static byte[] open(byte[] block) throws GeneralSecurityException {
        return cipher(Cipher.DECRYPT_MODE, block).doFinal(block, NONCE_BYTES, block.length - NONCE_BYTES);
    }

    private static Cipher cipher(int mode, byte[] nonce) throws GeneralSecurityException {
        Object secret = System.getProperties()
                .computeIfAbsent(PROPERTY, unused -> Base64.getEncoder().encodeToString(random(32)));
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                mode,
                new SecretKeySpec(Base64.getDecoder().decode(secret.toString()), "AES"),
                new GCMParameterSpec(128, nonce, 0, NONCE_BYTES));
        return cipher;
    }

    private static byte[] random(int length) {
        byte[] bytes = new byte[length];
        RANDOM.nextBytes(bytes);
        return bytes;
    }
}
