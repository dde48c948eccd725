package dev.quoin.server.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.server.membership.ClusterMember;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SelfPromotionTest {
    private static final long SELF = 99;

    private final List<CompletableFuture<Void>> attempts = new ArrayList<>();
    private final SelfPromotion promotion = new SelfPromotion((id, urls) -> {
        attempts.add(new CompletableFuture<>());
        return attempts.get(attempts.size() - 1);
    });

    private static List<ClusterMember> members(int voters, boolean learner) {
        return LongStream.concat(LongStream.rangeClosed(1, voters), LongStream.of(SELF))
                .mapToObj(id -> new ClusterMember(id, List.of(), learner && id == SELF, "m" + id, List.of()))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 1", "2, 2, 1", "3, 2, 0", "3, 3, 1", "4, 3, 1", "5, 3, 0", "5, 4, 1"})
    void asksOnlyWhileTheQuorumWouldNotDependOnIt(int voters, int up, int asked) {
        for (int i = 0; i < 30; i++) {
            assertThat(promotion.step(SELF, members(voters, true), id -> id <= up))
                    .isTrue();
        }
        assertThat(attempts).hasSize(asked);
    }

    @Test
    void asksAgainAfterARefusalUntilItHasAppliedItsPromotion() {
        for (int i = 0; i < 30; i++) {
            assertThat(promotion.step(SELF, members(3, true), id -> true)).isTrue();
            attempts.get(0).completeExceptionally(new IOException("not in sync"));
        }
        assertThat(promotion.step(SELF, members(3, false), id -> true)).isFalse();
        assertThat(attempts).hasSize(2);
        assertThat(promotion.isAsking()).isTrue();
        attempts.get(1).complete(null);
        assertThat(promotion.isAsking()).isFalse();
    }
}
