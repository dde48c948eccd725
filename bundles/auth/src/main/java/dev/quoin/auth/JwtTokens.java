package dev.quoin.auth;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import dev.quoin.api.auth.Identity;
import dev.quoin.api.env.Clock;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.server.MemberException;
import java.io.IOException;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * JSON Web Tokens with etcd's claims: {@code username}, {@code revision} and {@code exp}. A signature is checked once, and
 * the result cached.
 *
 * <p>When the key files change, new tokens are signed with the new key. A replaced key verifies tokens for one more time to
 * live, so clients that are logged in are not disturbed.
 */
final class JwtTokens implements Tokens {
    private static final Logger LOG = LoggerFactory.getLogger(JwtTokens.class);

    private static final int TOKEN_CHARS_MAX = 16 << 10;
    private static final int REPLACED_KEYS_MAX = 4;

    /** A key, and until when it is accepted. */
    private static final class Generation {
        final JwtKey key;
        volatile long acceptedUntilMillis = Long.MAX_VALUE;

        Generation(JwtKey key) {
            this.key = key;
        }
    }

    private record Verified(Identity identity, long expiresMillis, Generation generation) {}

    private final JwtKeyFiles files;
    private final long ttlMillis;
    private final Clock clock;
    private final Cache<String, Verified> verified =
            TokenCaches.build(CacheBuilder.newBuilder(), 2, MemoryBudget.PROCESS);

    /** Newest first. */
    private volatile List<Generation> keys;

    private String lastProblem = "";

    JwtTokens(JwtKeyFiles files, Duration ttl, Clock clock) throws IOException {
        this.files = files;
        this.ttlMillis = ttl.toMillis();
        this.clock = clock;
        this.keys = List.of(new Generation(Objects.requireNonNull(files.readIfChanged())));
    }

    @Override
    public @Nullable Identity identify(String token, long currentRevision) {
        Verified known = verified.getIfPresent(token);
        if (known == null) {
            return null;
        }
        if (clock.wallMillis() >= Math.min(known.expiresMillis(), known.generation().acceptedUntilMillis)) {
            verified.invalidate(token);
            return null;
        }
        return known.identity();
    }

    @Override
    public String sign(String user, long revision) throws MemberException {
        reloadKeys();
        Generation current = keys.get(0);
        long expires = (clock.wallMillis() + ttlMillis) / 1_000;
        JWTClaimsSet claims = new JWTClaimsSet.Builder()
                .claim("exp", expires)
                .claim("revision", revision)
                .claim("username", user)
                .build();
        String token = current.key.sign(claims);
        verified.put(token, new Verified(new Identity(user, revision), expires * 1_000, current));
        return token;
    }

    @Override
    public void verify(String token) {
        if (token.length() > TOKEN_CHARS_MAX || identify(token, 0) != null) {
            return;
        }
        try {
            SignedJWT jwt = SignedJWT.parse(token);
            // Another member may have seen the new key files first.
            reloadKeys();
            for (Generation generation : keys) {
                if (clock.wallMillis() < generation.acceptedUntilMillis && generation.key.signed(jwt)) {
                    remember(token, jwt.getJWTClaimsSet(), generation);
                    return;
                }
            }
        } catch (ParseException | JOSEException | RuntimeException e) {
            // The message may quote the token.
            LOG.atDebug().addKeyValue("error", e.getClass().getSimpleName()).log("failed to parse a JWT token");
        }
    }

    private void remember(String token, JWTClaimsSet claims, Generation generation) {
        Instant notBefore = claims.getNotBeforeTime() == null
                ? Instant.EPOCH
                : claims.getNotBeforeTime().toInstant();
        long expires = claims.getExpirationTime() == null
                ? Long.MAX_VALUE
                : claims.getExpirationTime().toInstant().toEpochMilli();
        if (notBefore.toEpochMilli() <= clock.wallMillis()
                && claims.getClaim("username") instanceof String user
                && claims.getClaim("revision") instanceof Number revision) {
            verified.put(token, new Verified(new Identity(user, revision.longValue()), expires, generation));
        }
    }

    /** Forgets the checked signatures. A JWT itself cannot be revoked. */
    @Override
    public void revokeAll() {
        verified.invalidateAll();
    }

    /** Files that cannot be used, as while only one of a pair has been replaced, leave the current key in place. */
    @Override
    public synchronized void reloadKeys() {
        try {
            JwtKey key = files.readIfChanged();
            lastProblem = "";
            if (key != null) {
                rotate(key);
            }
        } catch (IOException e) {
            String problem = String.valueOf(e.getMessage());
            if (!problem.equals(lastProblem)) {
                lastProblem = problem;
                LOG.atWarn().addKeyValue("error", problem).log("failed to reload the JWT key; keeping the current one");
            }
        }
    }

    private void rotate(JwtKey key) {
        List<Generation> next = new ArrayList<>(keys);
        next.get(0).acceptedUntilMillis = clock.wallMillis() + ttlMillis;
        if (next.size() > REPLACED_KEYS_MAX) {
            next.remove(next.size() - 1).acceptedUntilMillis = Long.MIN_VALUE;
        }
        next.add(0, new Generation(key));
        keys = List.copyOf(next);
        LOG.atInfo()
                .addKeyValue("previous-key-accepted-for", Duration.ofMillis(ttlMillis))
                .log("reloaded the JWT key");
    }
}
