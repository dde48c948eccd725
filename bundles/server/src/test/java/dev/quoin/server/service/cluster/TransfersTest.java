package dev.quoin.server.service.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.env.fixture.ManualClock;
import dev.quoin.server.fixture.FakeMembers;
import dev.quoin.server.fixture.FakePeers;
import dev.quoin.server.fixture.ManualExecutors;
import dev.quoin.server.fixture.ScriptedLoop;
import dev.quoin.server.membership.Connections;
import dev.quoin.server.membership.Membership;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The leadership transfer at member 1 of 1, 2 and 3; 4 learns. 2 has been reachable for longest. */
class TransfersTest {

    private final ManualClock clock = new ManualClock();
    private final ManualExecutors executors = new ManualExecutors(clock);
    private final Membership membership = new FakeMembers().voters(1, 2, 3).add(4, true, "m4").membership;
    private final ScriptedLoop scripted = new ScriptedLoop();
    private final FakePeers peers = new FakePeers();
    private final Transfers transfers = new Transfers(
            scripted.loop,
            membership,
            new Connections(ScriptedLoop.ID, peers, clock),
            executors.timer("quoin-timer"),
            clock,
            100,
            7_000);
    private final List<String> handedOver = new ArrayList<>();

    @BeforeEach
    void reach() {
        peers.active(2, 1);
        peers.active(3, 2);
        peers.active(4, 1);
    }

    @AfterEach
    void close() throws IOException {
        scripted.close();
    }

    @Test
    void transfersLeadershipToAVoterAndWaitsUntilItLeads() throws Exception {
        transferTo(2);
        scripted.leads(ScriptedLoop.ID);
        transferTo(9);
        transferTo(4);
        assertThat(handedOver).containsExactly("NOT_LEADER", "BAD_LEADER_TRANSFEREE", "BAD_LEADER_TRANSFEREE");
        transferTo(2);
        scripted.settle();
        assertThat(scripted.raft.transfers).containsExactly(2L);
        executors.pass(Duration.ofSeconds(1));
        assertThat(handedOver).hasSize(3);
        scripted.leads(2);
        executors.pass(Duration.ofMillis(100));
        assertThat(handedOver).endsWith("null");
    }

    @Test
    void givesUpOnAVoterThatDoesNotTakeOver() throws Exception {
        scripted.leads(ScriptedLoop.ID);
        transferTo(2);
        executors.pass(Duration.ofMillis(7_100));
        assertThat(handedOver).containsExactly("TIMEOUT_LEADER_TRANSFER");
        transferTo(ScriptedLoop.ID);
        assertThat(handedOver).endsWith("null");
    }

    @Test
    void doesNotWaitForAVoterThatGoesButAsksTheNext() throws Exception {
        scripted.leads(ScriptedLoop.ID);
        AtomicBoolean done = new AtomicBoolean();
        transfers.away(() -> done.set(true));
        executors.pass(Duration.ofMillis(100));
        peers.active(2, 0);
        executors.pass(Duration.ofMillis(100));
        scripted.settle();
        assertThat(scripted.raft.transfers).containsExactly(2L, 3L);
        assertThat(done).isFalse();
        peers.active(3, 0);
        executors.pass(Duration.ofMillis(100));
        assertThat(done).isTrue();
        assertThat(scripted.raft.transfers).hasSize(2);
    }

    @Test
    void hasNothingToTransferWhereItDoesNotLead() throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        transfers.away(() -> done.set(true));
        assertThat(done).isTrue();
        scripted.settle();
        assertThat(scripted.raft.transfers).isEmpty();
    }

    private void transferTo(long id) {
        transfers.to(id, failure -> handedOver.add(String.valueOf(failure)));
    }
}
