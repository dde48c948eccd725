package dev.quoin.server.service.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.env.fixture.ManualClock;
import dev.quoin.env.fixture.RecordingMeters;
import dev.quoin.server.fixture.FakeMembers;
import dev.quoin.server.fixture.ManualExecutors;
import dev.quoin.server.fixture.Proposing;
import dev.quoin.server.fixture.ScriptedLoop;
import dev.quoin.server.proposal.Proposals;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AutoCompactionTest {

    private final ManualClock clock = new ManualClock();
    private final ManualExecutors executors = new ManualExecutors(clock);
    private final List<Retention> made = new ArrayList<>();
    private final ScriptedLoop scripted = new ScriptedLoop();
    private final Proposals proposals =
            new Proposing(scripted, new FakeMembers().membership, clock, new RecordingMeters()).proposals;
    private final AutoCompaction compaction = new AutoCompaction(executors.timer("quoin-timer"), this::compactor);
    private int looks;
    private int failingLook;

    @BeforeEach
    void lead() throws InterruptedException {
        scripted.leads(ScriptedLoop.ID);
    }

    @AfterEach
    void close() throws IOException {
        scripted.close();
    }

    @Test
    void goesOnUntilItIsConfiguredAgain() {
        compaction.configure("revision", "100");
        executors.pass(Duration.ofMinutes(11));
        assertThat(looks).as("at once, after five minutes and after ten").isEqualTo(3);

        compaction.configure("revision", "0");
        executors.pass(Duration.ofHours(1));
        assertThat(looks).isEqualTo(3);
        assertThat(made).containsExactly(new Retention(true, 100));
    }

    @Test
    void theStoresDefaultHoldsOnlyWhileNoRetentionIsGiven() {
        compaction.configure("periodic", "0");
        compaction.defaultToAuto(true);
        assertThat(compaction.isOn()).isFalse();
        compaction.configure("periodic", "");
        compaction.defaultToAuto(true);
        assertThat(compaction.isAuto(true)).isTrue();
        assertThat(made).hasSize(1);
        compaction.defaultToAuto(false);
        assertThat(compaction.isOn()).isFalse();
    }

    @Test
    void staysAsItWasWhereSettingsCannotBeUnderstood() {
        compaction.configure("revision", "100");
        compaction.configure("sometimes", "100");
        compaction.configure("revision", "1h");
        executors.pass(Duration.ofMinutes(6));
        assertThat(looks).isEqualTo(2);
        assertThat(made).hasSize(1);
    }

    @Test
    void goesOnAfterARoundHasThrown() {
        failingLook = 1;
        compaction.configure("revision", "100");
        assertThatThrownBy(() -> executors.pass(Duration.ZERO)).hasMessage("injected");
        executors.pass(Duration.ofMinutes(11));
        assertThat(looks).isEqualTo(3);
    }

    private Compactor compactor(Retention retention) {
        made.add(retention);
        return new Compactor(retention, scripted.loop, this::revision, proposals, clock);
    }

    /** Below every retention: nothing is ever due. */
    private long revision() {
        looks++;
        if (looks == failingLook) {
            throw new IllegalStateException("injected");
        }
        return 1;
    }
}
