package dev.quoin.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.api.raft.Raft;
import dev.quoin.api.raft.RaftConfig;
import dev.quoin.api.raft.RaftStart;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.raft.SnapshotSource;
import dev.quoin.raft.RaftCores;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The member is in term 4. Its log is compacted up to 10, of term 2. It has 11 to 13 of term 3, and has committed 12. */
class LogConflictsTest {
    private static final int ELECTION_TICKS = 10;

    private final LogConflicts conflicts = new LogConflicts(ELECTION_TICKS, index -> false);
    private final Raft raft = new RaftCores()
            .start(
                    RaftConfig.builder(1, new Random(1)).build(),
                    new RaftStart(
                            new HardState(4, 0, 12),
                            new SnapshotMetadata(ConfState.of(List.of(1L, 2L, 3L), List.of()), 10, 2),
                            List.of(Entry.empty(3, 11), Entry.empty(3, 12), Entry.empty(3, 13)),
                            10),
                    SnapshotSource.NONE);

    @ParameterizedTest
    @CsvSource({
        "the same entries again, 4, 10, 2, 3, false",
        "a compacted entry of an earlier term, 4, 5, 1, 2, false",
        "another entry after the commit index, 4, 12, 3, 4, false",
        "a probe beyond the commit index, 4, 13, 4, 4, false",
        "a deposed leader, 2, 10, 2, 2, false",
        "another term before the entries, 4, 12, 4, 4, true",
        "an earlier term before the entries, 4, 12, 2, 4, true",
        "another term among the entries, 4, 11, 3, 4, true",
        "a later term than the compacted entries can have, 4, 5, 2, 4, true"
    })
    void refusesOnlyWhatContradictsACommittedEntry(
            String what, long term, long index, long logTerm, long entryTerm, boolean refused) {
        assertThat(conflicts.refuses(raft, append(term, index, logTerm, Entry.empty(entryTerm, index + 1))))
                .as(what)
                .isEqualTo(refused);
    }

    @Test
    void findsOtherDataInTheSameTerm() {
        Entry other = new Entry(EntryType.NORMAL, 3, 12, new byte[] {1});
        assertThat(conflicts.refuses(raft, append(4, 11, 3, other))).isTrue();
    }

    @Test
    void isOutvotedOnlyByALeaderThatStaysInOffice() {
        assertThat(conflicts.refuses(raft, append(4, 11, 3, Entry.empty(4, 12))))
                .isTrue();
        for (int term = 4; term < 8; term++) {
            lead(term, 2 * ELECTION_TICKS);
        }
        assertThat(conflicts.refuses(raft, Message.of(MessageType.VOTE, 1, 2, 8)))
                .isTrue();
        assertThat(conflicts.refuses(raft, Message.of(MessageType.VOTE, 1, 3, 8)))
                .isFalse();
        assertThat(conflicts.outvotedBy()).isEmpty();

        lead(8, 4 * ELECTION_TICKS);
        assertThat(conflicts.outvotedBy()).contains(new LogConflicts.Conflict(2, 12));
        assertThat(conflicts.refuses(raft, Message.of(MessageType.VOTE, 1, 3, 9)))
                .isTrue();
    }

    private void lead(long term, int ticks) {
        for (int i = 0; i < ticks; i++) {
            conflicts.tick();
            assertThat(conflicts.refuses(raft, Message.of(MessageType.HEARTBEAT, 1, 2, term)))
                    .isTrue();
        }
    }

    private static Message append(long term, long index, long logTerm, Entry entry) {
        return Message.builder(MessageType.APP)
                .to(1)
                .from(2)
                .term(term)
                .index(index)
                .logTerm(logTerm)
                .entries(List.of(entry))
                .build();
    }
}
