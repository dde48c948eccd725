package dev.quoin.operations.work;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.operations.work.Readiness.Goal;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class ReadinessTest {
    @Test
    void onlyAMemberWithAQuorumHasToServeAgain() {
        assertThat(goal(true, "", true)).isEqualTo(Goal.SERVING);
        assertThat(goal(true, "", false)).isEqualTo(Goal.STARTED);
        assertThat(goal(false, "waiting for a leader", false)).isEqualTo(Goal.STARTED);
        assertThat(goal(false, "", false)).isEqualTo(Goal.NONE);
    }

    private static Goal goal(boolean ready, String step, boolean quorum) {
        Readiness readiness = new Readiness(() -> step, () -> quorum);
        if (ready) {
            readiness.bind(new Object());
        }
        return readiness.goal();
    }

    @Test
    void aMemberWithoutAQuorumIsAwaitedUntilItHasOpenedItsData() {
        Queue<String> steps = new ArrayDeque<>(List.of("", "replaying the log", "waiting for a leader"));
        assertThat(new Readiness(steps::remove, () -> false).await(Goal.STARTED, () -> ""))
                .isNull();
        assertThat(steps).isEmpty();
    }

    @Test
    void itsFailureIsReportedAllTheSame() {
        assertThat(new Readiness(() -> "", () -> false).await(Goal.STARTED, () -> "no WAL"))
                .isEqualTo("no WAL");
    }
}
