package dev.quoin.server.integrity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.Bucket;
import dev.quoin.api.mvcc.KvHash;
import dev.quoin.api.mvcc.RunningHash;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.server.fixture.FakeMembers;
import dev.quoin.server.fixture.FakePeers;
import dev.quoin.server.fixture.KeyValueState;
import dev.quoin.server.fixture.ManualExecutors;
import dev.quoin.server.membership.MemberInquiry;
import dev.quoin.server.proposal.Workers;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Member 2 of three was started with something, and compares it with what another one has. */
class HistoryComparisonTest {

    private final ManualClock clock = new ManualClock();
    private final FakePeers peers = new FakePeers();
    private final FakeMembers members = new FakeMembers().voters(1, 2, 3);
    private KeyValueState state;
    private HistoryComparison comparison;

    @BeforeEach
    void start() throws Exception {
        state = new KeyValueState(clock);
        state.put("k", "v");
        restart();
    }

    private void restart() throws Exception {
        state = state.reopened(clock);
        PeerHashes hashes =
                new PeerHashes(2, members.membership, new MemberInquiry(peers, 0xabc, Duration.ofSeconds(60)));
        comparison =
                new HistoryComparison(() -> state.keyValues, hashes, new Workers(new ManualExecutors(clock)), clock);
    }

    @AfterEach
    void close() {
        state.close();
    }

    @Test
    void oneHistoryIsComparedOnceWithOneOther() throws Exception {
        answers(3, 0);
        rounds(20, 1L, 3L);
        assertThat(peers.asked).containsExactly("GET http://p:3/members/hashkv");
        assertThat(comparison.differs()).isFalse();
    }

    @Test
    void itIsComparedAgainWhenASnapshotReplacedIt() throws Exception {
        answers(3, 0);
        rounds(2, 3L);
        RunningHash installed = begunAgain(state.keyValues.runningHash());
        round(installed, installed, 3L);
        round(installed, installed, 3L);
        assertThat(peers.asked).hasSize(2);
    }

    @Test
    void theLastMemberAsksTheFirst() throws Exception {
        answers(1, 0);
        rounds(1, 1L);
        assertThat(peers.asked).containsExactly("GET http://p:1/members/hashkv");
    }

    @Test
    void aStoreWithoutLivingKeysIsNotCompared() throws Exception {
        state.delete("k");
        restart();
        rounds(20, 1L, 3L);
        assertThat(peers.asked).isEmpty();
    }

    @Test
    void anotherHistoryIsToldUntilTheyAgree() throws Exception {
        answers(3, 1);
        rounds(1, 3L);
        assertThat(comparison.differs()).isTrue();
        peers.answers("http://p:3", 500, "");
        rounds(2, 3L);
        assertThat(comparison.differs()).isTrue();
        answers(3, 0);
        rounds(4, 3L);
        assertThat(comparison.differs()).isFalse();
    }

    @Test
    void whoDiffersIsAskedAtOnceWhenItWasRebuilt() throws Exception {
        answers(3, 1);
        rounds(100, 3L);
        answers(3, 0);
        RunningHash own = state.keyValues.runningHash();
        round(own, begunAgain(own), 3L);
        assertThat(comparison.differs()).isFalse();
    }

    @Test
    void whoDoesNotAnswerIsAskedLessAndLess() {
        peers.answers("http://p:3", 500, "");
        rounds(1 + 2 + 4 + 8, 3L);
        assertThat(peers.asked).hasSize(4);
        rounds(1, 3L);
        assertThat(peers.asked).hasSize(5);
    }

    @Test
    void comparesAgainAfterAFailedRead() throws Exception {
        answers(3, 1);
        state.store.damage(Bucket.KEY, 1);
        rounds(1, 3L);
        assertThat(peers.asked).isEmpty();
        rounds(1, 3L);
        assertThat(comparison.differs()).isTrue();
    }

    private void rounds(int count, Long... others) {
        for (int i = 0; i < count; i++) {
            round(state.keyValues.runningHash(), state.keyValues.runningHash(), others);
        }
    }

    private void round(RunningHash own, RunningHash other, Long... others) {
        SortedMap<Long, RunningHash> answers = new TreeMap<>();
        for (long member : others) {
            answers.put(member, other);
        }
        comparison.consider(own, answers);
        clock.pass(Duration.ofMillis(ReplicaComparison.INTERVAL_MILLIS));
    }

    private static RunningHash begunAgain(RunningHash hash) {
        return new RunningHash(
                hash.revision(),
                hash.liveHigh(),
                hash.liveLow(),
                hash.since() + 1,
                hash.writtenHigh(),
                hash.writtenLow());
    }

    /** @param error 0 for the hash that member 2 has, too */
    private void answers(long member, int error) throws Exception {
        KvHash own = state.keyValues.hashKv(0);
        peers.answers(
                "http://p:" + member,
                200,
                "{\"header\":{\"revision\":2},\"hash\":" + Integer.toUnsignedString(own.hash() + error)
                        + ",\"compact_revision\":-1}");
    }
}
