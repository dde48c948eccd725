package dev.quoin.server.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.server.proposal.Guard.Action;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class GuardTest {

    @Test
    void aLearnerServesSnapshotsFromLevel35On() {
        assertThat(servedByLearner(CompatibilityLevel.V3_4)).containsExactly(Action.SERIALIZABLE_READ, Action.STATUS);
        for (CompatibilityLevel level :
                List.of(CompatibilityLevel.V3_5, CompatibilityLevel.V3_6, CompatibilityLevel.V3_7)) {
            assertThat(servedByLearner(level))
                    .containsExactly(Action.SERIALIZABLE_READ, Action.STATUS, Action.SNAPSHOT);
        }
    }

    private static List<Action> servedByLearner(CompatibilityLevel level) {
        Guard guard = new Guard(() -> true, level);
        return Arrays.stream(Action.values())
                .filter(action -> guard.refusal(action) == null)
                .toList();
    }
}
