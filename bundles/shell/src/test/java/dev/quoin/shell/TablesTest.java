package dev.quoin.shell;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.InstalledBackend;
import dev.quoin.api.operations.BundleState;
import dev.quoin.api.operations.BundleState.Condition;
import dev.quoin.api.operations.MemberState;
import dev.quoin.api.operations.Step;
import dev.quoin.api.operations.Step.Amount;
import dev.quoin.api.operations.Step.Outcome;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TablesTest {
    @Test
    void columnsAreAsWideAsWhatStandsInThem() {
        assertThat(Tables.bundles(List.of(
                        new BundleState("dev.quoin.v3", "1.0.0", Condition.RUNNING, "", true),
                        new BundleState("dev.quoin.wal", "1.0.0", Condition.STOPPED, "why", false))))
                .isEqualTo("""
                        NAME           VERSION  STATE    UPDATED
                        dev.quoin.v3   1.0.0    running  yes
                        dev.quoin.wal  1.0.0    stopped           why
                        """);
        assertThat(Tables.backends(List.of(new InstalledBackend("xodus", true, true, 10, 5))))
                .isEqualTo("""
                        NAME   ACTIVE  DURABLE  BYTES  IN USE
                        xodus  yes     yes      10     5
                        """);
    }

    @Test
    void aMemberThatIsAwayHasNoFigures() {
        MemberState away = new MemberState(
                "m", "", "/data", false, "wal is not running", MemberState.Figures.NONE, "", List.of("wal"));
        assertThat(Tables.status(away)).isEqualTo("""
                        MEMBER          m
                        state           not serving: wal is not running
                        data directory  /data
                        """);
    }

    @Test
    void aStepSaysHowMuchIsCopiedOrHowItEnded() {
        Amount begun = new Amount(1, 10, 1 << 19, 0, -1);
        assertThat(Tables.line(new Step("switch to memory", "copies", Outcome.UNDER_WAY, "", begun, 1)))
                .isEqualTo("  copies: 1 of 10 keys, 0.5 MiB, 0.0 MiB/s");
        Amount checkpoint = new Amount(0, 0, 5 << 20, 1 << 20, 2_000);
        assertThat(Tables.line(new Step("switch to memory", "writes", Outcome.UNDER_WAY, "", checkpoint, 2)))
                .isEqualTo("  writes: 5.0 MiB, 1.0 MiB/s, 2 s left");
        Amount half = new Amount(5, 10, 5 << 20, 3 << 19, 3_001);
        assertThat(Tables.line(new Step("switch to memory", "copies", Outcome.UNDER_WAY, "", half, 3)))
                .isEqualTo("  copies: 5 of 10 keys, 5.0 MiB, 1.5 MiB/s, 4 s left");
        assertThat(Tables.line(new Step("switch to memory", "done", Outcome.DONE, "", half, 3)))
                .isEqualTo("switch to memory: done (3 ms)");
    }
}
