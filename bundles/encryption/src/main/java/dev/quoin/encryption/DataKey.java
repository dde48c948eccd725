package dev.quoin.encryption;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.NoSuchPaddingException;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/** The random key of one file or store. It encrypts nothing itself: the keys that do are derived from it. Thread-safe. */
final class DataKey {

    static final int BYTES = 32;
    static final int WRAPPED_BYTES = BYTES + 8;
    static final SecureRandom RANDOM = new SecureRandom();

    private static final String HMAC = "HmacSHA256";
    private static final String KEY_WRAP = "AESWrap";

    private final byte[] bytes;

    private DataKey(byte[] bytes) {
        this.bytes = bytes;
    }

    static DataKey random() {
        byte[] bytes = new byte[BYTES];
        RANDOM.nextBytes(bytes);
        return new DataKey(bytes);
    }

    /** @throws InvalidKeyException if another key has wrapped these bytes */
    static DataKey unwrap(SecretKey wrapping, byte[] wrapped) throws InvalidKeyException {
        try {
            Cipher cipher = Cipher.getInstance(KEY_WRAP);
            cipher.init(Cipher.UNWRAP_MODE, wrapping);
            return new DataKey(cipher.unwrap(wrapped, "AES", Cipher.SECRET_KEY).getEncoded());
        } catch (NoSuchAlgorithmException | NoSuchPaddingException e) {
            throw new IllegalStateException("this JVM has no AES key wrap", e);
        }
    }

    /** Encrypts this key by RFC 3394. */
    byte[] wrap(SecretKey wrapping) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance(KEY_WRAP);
        cipher.init(Cipher.WRAP_MODE, wrapping);
        return cipher.wrap(new SecretKeySpec(bytes, "AES"));
    }

    /** Returns the first block of HKDF-Expand (RFC 5869), whose info is the label followed by the context. Java 17 has no class for it. */
    byte[] derive(String label, byte[] context) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(bytes, HMAC));
            mac.update(label.getBytes(US_ASCII));
            mac.update(context);
            mac.update((byte) 1);
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM has no " + HMAC, e);
        }
    }
}
