package dev.quoin.auth;

import com.google.common.base.Ticker;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import dev.quoin.api.auth.Identity;
import dev.quoin.api.env.Clock;
import dev.quoin.api.memory.MemoryBudget;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * etcd's simple tokens, {@code <16 random letters>.<index of the login's log entry>}. Every member learns them from the log
 * and keeps them in memory only. Each use restarts a token's time to live on the member that is asked.
 *
 * <p>From 3.5 on, etcd writes the index of the entry before. The issuer of a token may run another version than this member's
 * rules, so both forms are valid.
 */
final class SimpleTokens implements Tokens {

    private static final long DEFAULT_TTL_SECONDS = 300;

    private final Cache<String, String> owners;

    /** A name may be long, so all tokens of a user share one copy. */
    private final Interner<String> names = Interners.newWeakInterner();

    SimpleTokens(long ttlSeconds, Clock clock) {
        this(ttlSeconds, clock, MemoryBudget.PROCESS);
    }

    SimpleTokens(long ttlSeconds, Clock clock, MemoryBudget budget) {
        CacheBuilder<Object, Object> expiring = CacheBuilder.newBuilder()
                .expireAfterAccess(Duration.ofSeconds(ttlSeconds > 0 ? ttlSeconds : DEFAULT_TTL_SECONDS))
                .ticker(new Ticker() {
                    @Override
                    public long read() {
                        return clock.nanos();
                    }
                });
        owners = TokenCaches.build(expiring, 1, budget);
    }

    /** The log index in a token; 0 if it is not a simple token. */
    static long index(String token) {
        int dot = token.indexOf('.');
        try {
            return dot < 0 ? 0 : Math.max(0, Long.parseLong(token, dot + 1, token.length(), 10));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    @Override
    public @Nullable Identity identify(String token, long currentRevision) {
        String user = owners.getIfPresent(token);
        if (user == null) {
            user = ownerOfOtherForm(token);
        }
        return user == null ? null : new Identity(user, currentRevision);
    }

    private @Nullable String ownerOfOtherForm(String token) {
        long index = index(token);
        String prefix = token.substring(0, token.indexOf('.') + 1);
        if (!token.equals(prefix + index)) {
            return null;
        }
        String user = owners.getIfPresent(prefix + (index - 1));
        return user != null ? user : owners.getIfPresent(prefix + (index + 1));
    }

    @Override
    public String sign(String user, long revision) {
        return "";
    }

    @Override
    public String assign(String user, String prefix, long index) {
        if (prefix.isEmpty()) {
            // From an etcd member that issues JWTs. The index alone could be guessed.
            return "";
        }
        String token = prefix + "." + index;
        owners.put(token, names.intern(user));
        return token;
    }

    @Override
    public void revoke(Set<String> users) {
        // Not values().removeIf, which reads each entry by its key and so renews it.
        for (Map.Entry<String, String> token : owners.asMap().entrySet()) {
            if (users.contains(token.getValue())) {
                owners.invalidate(token.getKey());
            }
        }
    }

    @Override
    public void revokeAll() {
        owners.invalidateAll();
    }
}
