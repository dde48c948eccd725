package dev.quoin.server.access.login;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.memory.MemoryBudget;
import org.junit.jupiter.api.Test;

final class GrantCacheTest {
    private static final Grant GRANT = new Grant("alice", "", Long.MAX_VALUE, "example", 1);

    private final MemoryBudget budget = new MemoryBudget(8 << 20);
    private final GrantCache cache = new GrantCache(budget);

    @Test
    void aClearedGrantIsGone() {
        cache.put("token", GRANT, 0);
        assertThat(cache.get("token")).isNotNull();
        cache.clear();
        assertThat(cache.get("token")).isNull();
    }

    @Test
    void aTokenThatIsCheckedAgainAndAgainDisplacesNoOther() {
        cache.put("other", GRANT, 0);
        for (long check = 0; check < budget.cacheBytesMax() / 100; check++) {
            cache.put("token", GRANT, 0);
        }
        assertThat(cache.get("other")).isNotNull();
    }
}
