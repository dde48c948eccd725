package dev.quoin.auth;

import static java.util.Objects.requireNonNull;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.ForwardingCache;
import com.google.common.cache.Weigher;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;

/** Caches of tokens that are charged to the memory budget. A full one drops the tokens that were used least recently. */
final class TokenCaches {
    /** An entry of the cache with its strings, beside the token's characters. */
    private static final int ENTRY_BYTES = 200;

    private TokenCaches() {}

    /** @param bytesPerChar what an entry takes for each character of its token */
    static <V> Cache<String, V> build(CacheBuilder<Object, Object> builder, int bytesPerChar, MemoryBudget budget) {
        Charge memory = budget.account().open(Charge.Kind.LASTING);
        Weigher<String, V> weigher = (token, value) -> ENTRY_BYTES + bytesPerChar * token.length();
        Cache<String, V> cache = builder.maximumWeight(budget.cacheBytesMax())
                .weigher(weigher)
                .<String, V>removalListener(gone ->
                        memory.add(-weigher.weigh(requireNonNull(gone.getKey()), requireNonNull(gone.getValue()))))
                .build();
        return new ForwardingCache.SimpleForwardingCache<>(cache) {
            @Override
            public void put(String token, V value) {
                memory.add(weigher.weigh(token, value));
                super.put(token, value);
            }
        };
    }
}
