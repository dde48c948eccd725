package dev.quoin.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.raft.RaftRole;
import dev.quoin.api.raft.SoftState;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.server.concurrent.MemberExecutors.Timer;
import dev.quoin.server.fixture.ManualExecutors;
import dev.quoin.server.fixture.ScriptedLoop;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** With an election time-out of ten ticks. */
class TickAdvanceTest {

    private final ScriptedLoop scripted = new ScriptedLoop();
    private final ManualExecutors executors = new ManualExecutors(new ManualClock());
    private final AtomicInteger reachable = new AtomicInteger();

    @BeforeEach
    void start() {
        Timer ticker = executors.timer("quoin-timer");
        ticker.now(new TickAdvance(reachable::get, scripted.loop, ticker, 10));
    }

    @AfterEach
    void end() throws Exception {
        scripted.close();
    }

    @Test
    void timePassesOnceAsSoonAsTwoOthersCanBeReached() throws Exception {
        reachable.set(1);
        assertThat(ticksAfter(Duration.ofSeconds(1))).isZero();
        reachable.set(2);
        assertThat(ticksAfter(Duration.ofMillis(50))).isEqualTo(8);
        assertThat(ticksAfter(Duration.ofSeconds(10))).isEqualTo(8);
    }

    @Test
    void nobodyWhoComesLateIsWaitedFor() throws Exception {
        assertThat(ticksAfter(Duration.ofSeconds(5))).isZero();
        reachable.set(2);
        assertThat(ticksAfter(Duration.ofSeconds(5))).isZero();
    }

    @Test
    void aLeaderIsNotHurried() throws Exception {
        scripted.raft.state = new SoftState(2, RaftRole.FOLLOWER);
        reachable.set(2);
        assertThat(ticksAfter(Duration.ofSeconds(1))).isZero();
    }

    private int ticksAfter(Duration time) throws InterruptedException {
        executors.pass(time);
        scripted.settle();
        return scripted.raft.ticks.get();
    }
}
