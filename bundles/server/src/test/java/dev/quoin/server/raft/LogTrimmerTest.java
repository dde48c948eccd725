package dev.quoin.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.raft.Status;
import dev.quoin.api.raft.Status.Progress;
import dev.quoin.api.raft.Status.ProgressState;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.server.fixture.ManualExecutors;
import dev.quoin.server.fixture.ScriptedRaft;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member has applied 100 entries at one run, and 200 at the next. */
class LogTrimmerTest {

    @ParameterizedTest(name = "{5}")
    @CsvSource({
        "40,  1, 200, 200, 100, the entries since the last run stay",
        "40,  1,  70, 200,  70, what no snapshot covers stays",
        "40,  1, 200,  30,  30, what a follower lacks stays",
        "40, 156, 200, 200, 100, a log of over a quarter of the store is trimmed",
        "40, 160, 200, 200,  0, a smaller one stays",
        " 8,  1, 200, 200,   0, a short log stays"
    })
    void dropsOnlyWhatNobodyNeeds(long logMib, long storeMib, long unneeded, long match, long dropped, String why) {
        ScriptedRaft raft = new ScriptedRaft();
        raft.logBytes = logMib << 20;
        LogTrimmer trimmer = new LogTrimmer();
        Progress follower = new Progress(ProgressState.PROBE, match, match + 1, 0, false, false, 0, false);
        for (long applied = 100; applied <= 200; applied += 100) {
            ConfState voters = ConfState.of(List.of(1L, 2L), List.of());
            raft.status = new Status(
                    1, new HardState(2, 1, 200), raft.state, applied, 200, 1, 0, voters, Map.of(2L, follower));
            trimmer.trim(raft, unneeded, storeMib << 20);
        }
        assertThat(raft.compacted).as(why).isEqualTo(dropped);
    }

    @ParameterizedTest
    @CsvSource({"false, true, 1", "false, false, 0", "true, true, 0"})
    void runsUnlessALongerLogIsWantedOrAMemberIsAway(boolean longerLogWanted, boolean allReachable, int expected) {
        ManualExecutors executors = new ManualExecutors(new ManualClock());
        AtomicInteger runs = new AtomicInteger();
        LogTrimmer.schedule(executors.timer("timer"), longerLogWanted, () -> allReachable, runs::incrementAndGet);
        executors.pass(Duration.ofMinutes(1));
        assertThat(runs).hasValue(expected);
    }

    @Test
    void aBackupCountsForAsLongAsItCouldResume() {
        LogBacklog backlog = new LogBacklog(() -> 0, 1 << 30);
        assertThat(backlog.resumesAfter(1)).isEqualTo(Long.MAX_VALUE);
        backlog.readAfter(50, 0);
        assertThat(backlog.resumesAfter(51)).isEqualTo(50);
        assertThat(backlog.resumesAfter(52)).isEqualTo(Long.MAX_VALUE);
    }
}
