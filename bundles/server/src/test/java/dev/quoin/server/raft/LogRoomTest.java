package dev.quoin.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.raft.RaftRole;
import dev.quoin.api.raft.SoftState;
import dev.quoin.server.fixture.ScriptedRaft;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LogRoomTest {
    private static final int SHARE = 160_000;
    private static final int LARGE = 70_000;

    private final ScriptedRaft raft = new ScriptedRaft();
    private int applied;
    private final LogRoom room = new LogRoom(
            raft,
            1,
            () -> SHARE,
            () -> proposed().stream().skip(applied).mapToLong(size -> size).sum());

    private static final class Request implements Proposal {
        boolean pending = true;
        byte @Nullable [] kept;

        @Override
        public void dropped(byte[] data) {
            throw new AssertionError("dropped");
        }

        @Override
        public void waits(byte[] data) {
            kept = data;
        }

        @Override
        public byte @Nullable [] resume() {
            return kept;
        }

        @Override
        public boolean isPending() {
            return pending;
        }
    }

    @BeforeEach
    void lead() {
        raft.state = new SoftState(1, RaftRole.LEADER);
    }

    @Test
    void largeProposalsWaitInOrderWhileSmallOnesUseTheReserve() {
        List.of(LARGE, LARGE, LARGE + 1, 2_000, 100).forEach(this::propose);
        assertThat(room.grant()).isFalse();
        assertThat(proposed()).containsExactly(LARGE, LARGE, 100);
        applied = 1;
        assertThat(room.grant()).isTrue();
        assertThat(proposed()).containsExactly(LARGE, LARGE, 100, LARGE + 1, 2_000);
    }

    @Test
    void smallProposalsFillTheShareToo() {
        for (int i = 0; i < SHARE / 100; i++) {
            propose(1_000);
        }
        assertThat(proposed()).hasSize(SHARE / 1_000 - 1);
    }

    @Test
    void aProposalBeyondTheSharePassesWhenLittleElseIsHeld() {
        List.of(100, 3 * SHARE, 3 * SHARE).forEach(this::propose);
        assertThat(proposed()).containsExactly(100, 3 * SHARE);
        applied = 2;
        room.grant();
        assertThat(proposed()).hasSize(3);
    }

    @Test
    void aRequestThatWasRefusedIsNeverProposed() {
        propose(SHARE);
        propose(LARGE).pending = false;
        applied = 1;
        assertThat(room.grant()).isFalse();
        assertThat(room.hasWaiters()).isFalse();
        assertThat(proposed()).containsExactly(SHARE);
    }

    @Test
    void essentialEntriesPassAFullShareWithinABoundThatIsRenewed() {
        for (int round = 0; round < 2; round++) {
            propose(3 * SHARE);
            int passed = 0;
            while (room.proposeEssential(new byte[936])) {
                passed++;
            }
            assertThat(passed).isEqualTo(SHARE / 16 / 1_000 + 1);
            applied = proposed().size();
        }
    }

    @Test
    void aFollowerForwardsLargeProposalsAsEarlierOnesAreAnsweredOrTheLeaderChanges() {
        raft.state = new SoftState(2, RaftRole.FOLLOWER);
        Request first = propose(LARGE);
        List.of(LARGE + 1, LARGE + 2, 100).forEach(this::propose);
        assertThat(proposed()).containsExactly(LARGE, 100);
        first.pending = false;
        room.grant();
        assertThat(proposed()).containsExactly(LARGE, 100, LARGE + 1);
        long next = raft.term + 1;
        raft.term = next;
        room.grant();
        assertThat(proposed()).endsWith(LARGE + 2);
    }

    private Request propose(int bytes) {
        Request request = new Request();
        room.propose(new byte[bytes], request);
        return request;
    }

    private List<Integer> proposed() {
        return raft.proposed.stream().map(data -> data.length).toList();
    }
}
