package dev.quoin.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.auth.Identity;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.env.fixture.ManualClock;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SimpleTokensTest {
    private final ManualClock clock = new ManualClock();
    private final SimpleTokens tokens = new SimpleTokens(10, clock);

    @Test
    void theOldestTokensEndWhenTheirShareOfTheBudgetIsUsedUp() {
        MemoryBudget budget = new MemoryBudget(8 << 20);
        SimpleTokens few = new SimpleTokens(10, clock, budget);
        for (int index = 1; index <= 10_000; index++) {
            few.assign("n".repeat(4_000), "prefix", index);
        }
        assertThat(budget.used()).isBetween(budget.cacheBytesMax() * 9 / 10, budget.cacheBytesMax());
        assertThat(few.identify("prefix.1", 0)).isNull();
        assertThat(few.identify("prefix.10000", 0).user())
                .isSameAs(few.identify("prefix.9999", 0).user());
        few.revokeAll();
        assertThat(budget.used()).isZero();
    }

    @Test
    void eachUseRestartsTheTtl() {
        String used = tokens.assign("alice", "abc", 5);
        String unused = tokens.assign("alice", "def", 6);
        clock.pass(Duration.ofSeconds(9));
        assertThat(tokens.identify(used, 3)).isEqualTo(new Identity("alice", 3));
        tokens.revoke(Set.of("bob"));
        clock.pass(Duration.ofSeconds(9));
        assertThat(tokens.identify(used, 4)).isEqualTo(new Identity("alice", 4));
        assertThat(tokens.identify(unused, 4)).isNull();
    }

    @Test
    void revokesOnlyThatUsersTokens() {
        String alice = tokens.assign("alice", "abc", 5);
        String bob = tokens.assign("bob", "def", 6);
        tokens.revoke(Set.of("alice"));
        assertThat(tokens.identify(alice, 1)).isNull();
        assertThat(tokens.identify(bob, 1)).isNotNull();
    }

    @ParameterizedTest
    @CsvSource({"abc.4, true", "abc.6, true", "abc.3, false", "abc.06, false", "abd.6, false", "abc, false", "6, false"
    })
    void acceptsTheIndexOfAnotherVersion(String token, boolean valid) {
        tokens.assign("alice", "abc", 5);
        assertThat(tokens.identify(token, 1) != null).isEqualTo(valid);
    }

    @Test
    void aLoginWithoutARandomPartMakesNoToken() {
        tokens.assign("root", "", 5);
        assertThat(tokens.identify(".5", 1)).isNull();
    }

    @ParameterizedTest
    @CsvSource({"abc.17, 17", "abc, 0", "abc., 0", "abc.-1, 0", "a.1.2, 0", "a.99999999999999999999, 0"})
    void findsTheIndex(String token, long index) {
        assertThat(SimpleTokens.index(token)).isEqualTo(index);
    }
}
