package dev.quoin.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import com.google.common.base.Suppliers;
import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.quoin.api.server.MemberException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hashes and checks passwords with bcrypt. Any thread.
 *
 * <p>For each user, a keyed digest of the last correct password is kept in memory, so that a fleet of clients that reconnects
 * with one account costs one bcrypt run. A wrong password always costs a full run.
 *
 * <p>For a log entry of an etcd 3.4 member, which has the password in the clear, bcrypt runs while the entry is
 * applied.
 */
final class Passwords {
    private static final Logger LOG = LoggerFactory.getLogger(Passwords.class);
    private static final int DEFAULT_COST = 10;

    /** bcrypt ignores the rest. */
    private static final int PASSWORD_BYTES_MAX = 72;

    private final int cost;
    private final Supplier<RandomGenerator> random;
    private final Supplier<HashFunction> digest;
    private final Map<String, byte[]> verified = new ConcurrentHashMap<>();

    Passwords(long cost, Supplier<RandomGenerator> random) {
        boolean valid = cost >= BCrypt.MIN_COST && cost <= BCrypt.MAX_COST;
        if (!valid) {
            LOG.atWarn()
                    .addKeyValue("min-cost", BCrypt.MIN_COST)
                    .addKeyValue("max-cost", BCrypt.MAX_COST)
                    .addKeyValue("default-cost", DEFAULT_COST)
                    .addKeyValue("given-cost", cost)
                    .log("use default bcrypt cost instead of the invalid given cost");
        }
        this.cost = valid ? (int) cost : DEFAULT_COST;
        this.random = random;
        this.digest = Suppliers.memoize(() -> Hashing.hmacSha256(randomBytes(32)));
    }

    /** etcd has no gRPC code for this error. */
    static MemberException noPasswordUser() {
        return new MemberException("auth: authentication failed, password was given for no password user");
    }

    ByteString hash(String password) {
        return ByteString.copyFrom(BCrypt.with(BCrypt.Version.VERSION_2A, LongPasswordStrategies.none())
                .hash(cost, randomBytes(BCrypt.SALT_LENGTH), significant(password)));
    }

    boolean matches(String user, String password, ByteString hash) {
        byte[] bytes = significant(password);
        byte[] stored = hash.toByteArray();
        byte[] proof = digest.get()
                .newHasher()
                .putInt(stored.length)
                .putBytes(stored)
                .putBytes(bytes)
                .hash()
                .asBytes();
        if (MessageDigest.isEqual(proof, verified.get(user))) {
            return true;
        }
        boolean matches = bcryptMatches(bytes, stored);
        if (matches) {
            verified.put(user, proof);
        }
        return matches;
    }

    void forget(Set<String> users) {
        users.forEach(verified::remove);
    }

    private static boolean bcryptMatches(byte[] password, byte[] hash) {
        try {
            return BCrypt.verifyer(BCrypt.Version.VERSION_2A, LongPasswordStrategies.none())
                    .verify(password, hash)
                    .verified;
        } catch (IllegalArgumentException e) {
            // The stored hash is empty or malformed: no password matches it.
            return false;
        }
    }

    private static byte[] significant(String password) {
        byte[] bytes = password.getBytes(UTF_8);
        return Arrays.copyOf(bytes, Math.min(bytes.length, PASSWORD_BYTES_MAX));
    }

    private byte[] randomBytes(int count) {
        byte[] bytes = new byte[count];
        random.get().nextBytes(bytes);
        return bytes;
    }
}
