package dev.quoin.v2.auth;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashCode;
import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import dev.quoin.api.shares.MemoryShare;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Checks passwords against bcrypt hashes, on threads of its own. Basic auth sends the password with every request, so each
 * result is remembered, under a keyed digest of hash and password: a changed password misses the cache. Any thread.
 */
public final class Passwords implements AutoCloseable {

    /** etcd's, which {@code --bcrypt-cost} does not change for v2. */
    private static final int COST = 10;

    /** bcrypt reads no more. */
    private static final int PASSWORD_BYTES_MAX = 72;

    /** For each of the two caches. A result takes 128 bytes. */
    private static final long REMEMBERED_MAX = MemoryShare.V2_PASSWORDS.bytes() / 2 / 128;

    private static final int WAITING_MAX = 1_000;

    private final BoundedPool pool = new BoundedPool(
            "quoin-v2-bcrypt", Math.max(1, Runtime.getRuntime().availableProcessors() / 2), WAITING_MAX);

    private final AtomicLong computed = new AtomicLong();
    private volatile @Nullable Results results;

    /** Wrong passwords are kept apart from right ones, so that they cannot displace them. */
    private static final class Results {
        final HashFunction digest = Hashing.hmacSha256(randomKey());
        final Cache<HashCode, Boolean> right =
                CacheBuilder.newBuilder().maximumSize(REMEMBERED_MAX).build();
        final Cache<HashCode, Boolean> wrong =
                CacheBuilder.newBuilder().maximumSize(REMEMBERED_MAX).build();
        final Map<HashCode, CompletableFuture<Boolean>> running = new ConcurrentHashMap<>();

        private static byte[] randomKey() {
            byte[] key = new byte[32];
            new SecureRandom().nextBytes(key);
            return key;
        }
    }

    /** A new hash. Takes tens of milliseconds on the caller's thread. */
    static String hash(String password) {
        byte[] hash = BCrypt.with(BCrypt.Version.VERSION_2A, LongPasswordStrategies.none())
                .hash(COST, significant(password.getBytes(StandardCharsets.UTF_8)));
        return new String(hash, StandardCharsets.UTF_8);
    }

    /** Whether a password fits a hash. Equal checks at the same time share one computation. */
    CompletableFuture<Boolean> check(String hash, byte[] sent) {
        Results known = results();
        byte[] password = significant(sent);
        HashCode key = known.digest
                .newHasher()
                .putInt(hash.length())
                .putUnencodedChars(hash)
                .putBytes(password)
                .hash();
        boolean right = known.right.getIfPresent(key) != null;
        if (right || known.wrong.getIfPresent(key) != null) {
            return CompletableFuture.completedFuture(right);
        }
        CompletableFuture<Boolean> result =
                known.running.computeIfAbsent(key, same -> pool.submit(() -> verify(known, key, hash, password)));
        return result.whenComplete((verified, failure) -> known.running.remove(key, result));
    }

    /** How often bcrypt has run for a check. */
    long computed() {
        return computed.get();
    }

    private boolean verify(Results known, HashCode key, String hash, byte[] password) {
        computed.incrementAndGet();
        boolean right = !hash.isEmpty()
                && BCrypt.verifyer(BCrypt.Version.VERSION_2A, LongPasswordStrategies.none())
                        .verify(password, hash.getBytes(StandardCharsets.UTF_8))
                        .verified;
        (right ? known.right : known.wrong).put(key, right);
        return right;
    }

    /** Made at the first check, so that a member without v2 users does not load the JDK's cryptography. */
    private Results results() {
        Results known = results;
        return known == null ? createResults() : known;
    }

    private synchronized Results createResults() {
        Results known = Objects.requireNonNullElseGet(results, Results::new);
        results = known;
        return known;
    }

    private static byte[] significant(byte[] password) {
        return Arrays.copyOf(password, Math.min(password.length, PASSWORD_BYTES_MAX));
    }

    @Override
    public void close() {
        pool.close();
    }
}
