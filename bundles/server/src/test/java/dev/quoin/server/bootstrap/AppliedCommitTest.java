package dev.quoin.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.raft.HardState;
import org.junit.jupiter.api.Test;

/** The log says that entries are committed up to 6, and ends at 9. */
class AppliedCommitTest {

    private static final HardState STATE = new HardState(3, 2, 6);

    @Test
    void whatIsAppliedIsCommitted() {
        assertThat(raised(8, 0)).isEqualTo(new HardState(3, 2, 8));
        assertThat(raised(9, 0)).isEqualTo(new HardState(3, 2, 9));
    }

    @Test
    void aBackendThatIsBehindTellsNothing() {
        assertThat(raised(5, 0)).isEqualTo(STATE);
        assertThat(raised(6, 0)).isEqualTo(STATE);
    }

    @Test
    void aBackendAheadOfTheWholeLogIsNotOfThisLog() {
        assertThat(raised(10, 0)).isEqualTo(STATE);
    }

    @Test
    void whatAnotherMemberAppliedNeedNotBeInThisLog() {
        assertThat(raised(8, 8)).isEqualTo(STATE);
        assertThat(raised(9, 8)).as("applied from this log since").isEqualTo(new HardState(3, 2, 9));
    }

    private static HardState raised(long applied, long rebuiltTo) {
        return AppliedCommit.raised(STATE, 9, applied, rebuiltTo);
    }
}
