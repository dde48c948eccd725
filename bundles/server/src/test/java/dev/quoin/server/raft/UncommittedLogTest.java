package dev.quoin.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.log.LogReader;
import dev.quoin.api.log.LogSource;
import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.api.raft.Raft;
import dev.quoin.api.raft.RaftConfig;
import dev.quoin.api.raft.RaftStart;
import dev.quoin.api.raft.Ready;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.raft.RaftCores;
import dev.quoin.server.concurrent.MemberExecutors;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A follower that starts with far more uncommitted entries than its share. */
class UncommittedLogTest {
    private static final int SHARE = 8_000;
    private static final int ENTRY_BYTES = 900;
    private static final int COUNT = 50;

    private final List<Entry> wal =
            LongStream.rangeClosed(1, COUNT).mapToObj(index -> entry(1, index)).toList();
    private UnaryOperator<Entry> asRead = UnaryOperator.identity();
    private final UncommittedLog log = new UncommittedLog(new Reader(), new AtOnce(), SHARE, () -> {});

    @Test
    void keepsNoneOfThemOnTheHeapAndAppliesThemWhenTheyAreCommitted() {
        Raft raft = start();
        assertThat(raft.logBytes()).isZero();
        raft.step(append(COUNT, List.of(), COUNT));
        assertThat(applyAll(raft)).isEqualTo(wal);
        assertThat(log.isEmpty()).isTrue();
    }

    @Test
    void appliesWhatANewLeaderLeavesOfThem() {
        Raft raft = start();
        raft.step(append(20, List.of(entry(2, 21)), 21));
        assertThat(applyAll(raft))
                .hasSize(21)
                .containsSequence(wal.subList(0, 20))
                .endsWith(entry(2, 21));
        assertThat(log.isEmpty()).isTrue();
    }

    @Test
    void keepsThemOnTheHeapIfTheWalReturnsOtherData() {
        asRead = entry -> new Entry(entry.type(), entry.term(), entry.index(), new byte[ENTRY_BYTES]);
        Raft raft = start();
        assertThat(raft.logBytes()).isEqualTo(COUNT * ENTRY_BYTES);
        raft.step(append(COUNT, List.of(), COUNT));
        assertThat(applyAll(raft)).isEqualTo(wal);
    }

    @Test
    void stopsRatherThanApplyAnEntryThatWasDamagedLater() {
        Raft raft = start();
        asRead = entry -> new Entry(entry.type(), entry.term(), entry.index(), new byte[ENTRY_BYTES]);
        raft.step(append(COUNT, List.of(), COUNT));
        assertThatThrownBy(() -> applyAll(raft)).isInstanceOf(LogWriter.LogFailure.class);
        assertThat(raft.applied()).isZero();
    }

    private Raft start() {
        log.takeAtStart(wal);
        SnapshotMetadata base = new SnapshotMetadata(ConfState.of(List.of(1L, 2L, 3L), List.of()), 0, 0);
        return new RaftCores()
                .start(
                        RaftConfig.builder(1, new Random(1)).build(),
                        new RaftStart(new HardState(1, 0, 0), base, wal, 0),
                        new Source());
    }

    private List<Entry> applyAll(Raft raft) {
        List<Entry> applied = new ArrayList<>();
        for (int round = 0; round < 2 * COUNT; round++) {
            log.follow(raft);
            if (raft.hasReady()) {
                Ready ready = raft.ready();
                applied.addAll(ready.committedEntries());
                raft.advance();
            }
        }
        return applied;
    }

    private static Message append(long after, List<Entry> entries, long commit) {
        return Message.builder(MessageType.APP)
                .from(2)
                .to(1)
                .term(2)
                .index(after)
                .logTerm(1)
                .entries(entries)
                .commit(commit)
                .build();
    }

    private static Entry entry(long term, long index) {
        byte[] data = new byte[ENTRY_BYTES];
        Arrays.fill(data, (byte) index);
        return new Entry(EntryType.NORMAL, term, index, data);
    }

    private final class Reader implements LogReader {
        @Override
        public List<Entry> read(long term, long from, long to) {
            return wal.subList((int) from - 1, (int) to - 1).stream()
                    .map(asRead)
                    .toList();
        }

        @Override
        public void release(long index) {}

        @Override
        public void close() {}
    }

    private final class Source implements LogSource {
        @Override
        public @Nullable Snapshot latest() {
            return null;
        }

        @Override
        public long term(long index) {
            return log.term(index);
        }

        @Override
        public List<Entry> entries(long follower, long from) {
            return log.entries(follower, from);
        }
    }

    private static final class AtOnce implements MemberExecutors.Pool {
        @Override
        public boolean execute(Runnable task) {
            task.run();
            return true;
        }

        @Override
        public void close() {}
    }
}
