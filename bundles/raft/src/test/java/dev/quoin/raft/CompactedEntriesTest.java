package dev.quoin.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.log.LogSource;
import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.api.raft.Raft;
import dev.quoin.api.raft.RaftConfig;
import dev.quoin.api.raft.RaftStart;
import dev.quoin.api.raft.Ready;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.raft.Status.ProgressState;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A leader whose log begins after 100. Its owner has the entries after 10: of term 1 up to 40, and then of term 3. */
class CompactedEntriesTest {

    private static final long FOLLOWER = 2;
    private static final long TERM = 4;
    private static final SnapshotMetadata BASE =
            new SnapshotMetadata(ConfState.of(List.of(1L, 2L, 3L), List.of()), 100, 3);

    private long floor = 10;
    private boolean read = true;

    private final LogSource source = new LogSource() {
        @Override
        public long term(long index) {
            return index < floor ? UNKNOWN_TERM : index <= 40 ? 1 : 3;
        }

        @Override
        public List<Entry> entries(long follower, long from) {
            return LongStream.rangeClosed(from, read ? 100 : 0)
                    .mapToObj(index -> Entry.empty(term(index), index))
                    .toList();
        }

        @Override
        public Snapshot latest() {
            return new Snapshot(BASE, new byte[0]);
        }
    };

    /** A message has room for ten entries. */
    private final Raft raft = new RaftCores()
            .start(
                    RaftConfig.builder(1, new Random(1)).maxSizePerMsg(160).build(),
                    new RaftStart(new HardState(3, 0, 100), BASE, List.of(), 100),
                    source);

    @BeforeEach
    void elect() {
        raft.campaign();
        sent();
        raft.step(Message.of(MessageType.VOTE_RESP, 1, 3, TERM));
        sent();
    }

    @Test
    void aFollowerGetsTheCompactedEntriesAndThenThoseOfTheLog() {
        reject(20, 1);
        assertThat(sent()).singleElement().matches(probe -> probe.index() == 20 && probe.logTerm() == 1);
        raft.step(answer().index(30).build());

        List<Message> appends = sent();
        assertThat(appends).allMatch(append -> append.entries().size() <= 10);
        assertThat(appends.stream().flatMap(append -> append.entries().stream()).map(Entry::index))
                .isEqualTo(LongStream.rangeClosed(31, 101).boxed().toList());
    }

    @Test
    void nothingIsSentUntilTheOwnerHasReadTheEntries() {
        read = false;
        reject(20, 1);
        assertThat(sent()).isEmpty();
        read = true;
        raft.tellCommit();
        assertThat(sent()).singleElement().matches(append -> append.entries().size() == 10);
    }

    @Test
    void aFailedReadIsFollowedByASnapshot() {
        read = false;
        reject(20, 1);
        floor = 50;
        raft.tellCommit();
        assertThat(sent()).extracting(Message::type).containsExactly(MessageType.SNAP);
    }

    @Test
    void oneRejectionSkipsAllCompactedEntriesOfLaterTerms() {
        reject(90, 2);
        assertThat(sent()).singleElement().matches(probe -> probe.index() == 40 && probe.logTerm() == 1);
    }

    @Test
    void compactedEntriesContinueASnapshot() {
        reject(5, 1);
        assertThat(sent()).extracting(Message::type).containsExactly(MessageType.SNAP);
        raft.step(answer().index(60).build());

        assertThat(raft.status().progress().get(FOLLOWER).state()).isEqualTo(ProgressState.REPLICATE);
        assertThat(sent().get(0).index()).isEqualTo(60);
    }

    private void reject(long lastIndex, long lastTerm) {
        raft.step(answer().index(100)
                .reject(true)
                .rejectHint(lastIndex)
                .logTerm(lastTerm)
                .build());
    }

    private static Message.Builder answer() {
        return Message.builder(MessageType.APP_RESP).from(FOLLOWER).to(1).term(TERM);
    }

    private List<Message> sent() {
        List<Message> sent = new ArrayList<>();
        while (raft.hasReady()) {
            Ready ready = raft.ready();
            ready.messages().stream()
                    .filter(message -> message.to() == FOLLOWER)
                    .forEach(sent::add);
            raft.advance();
        }
        return sent;
    }
}
