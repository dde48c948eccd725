package dev.quoin.api.encryption;

import java.io.IOException;
import java.util.Optional;
import javax.crypto.SecretKey;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A source of named AES-256 keys, such as a key manager. Each file and each store has a random data key, which one of these keys encrypts.
 *
 * <p>Any thread may call the methods, whenever a file is created or opened. Writes wait for them, and a failure may stop the member.
 * So fetch the keys once, and keep them in memory. Names and the messages of exceptions are logged, and must not contain a secret.
 */
@ConsumerType
public interface EncryptionKeys {

    /** The greatest length of a key's name, in bytes of UTF-8. */
    int NAME_BYTES_MAX = 255;

    /** Returns the name of the key for new files and stores, or nothing if they are to be written in clear text. */
    Optional<String> current() throws IOException;

    /** Returns the key with this name, or nothing if there is none. A name must always stand for the same key. */
    Optional<SecretKey> key(String name) throws IOException;
}
