package dev.quoin.server.raft;

import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.raft.LogPosition;
import dev.quoin.api.raft.RaftStart;
import dev.quoin.api.raft.SnapshotMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The committed entries of a starting member that are too old for the cache. Raft starts after them, and the apply thread reads them
 * from the log in batches, so they are never on the heap together.
 *
 * <p>Raft starts with the snapshot's configuration. It must not run before the changes among these entries have been applied.
 *
 * <p>A start therefore needs no more heap than serving did, unless another bundle's WAL returns all entries at once.
 */
public final class LogReplay {

    private static final Threshold BATCH_BYTES = Threshold.bytes("replay-batch", 1 << 20);

    private final SnapshotMetadata snapshot;
    private final List<Entry> entries;

    private final int committedCount;

    /** How many of the entries are replayed. */
    private final int count;

    /** How many entries there are up to the last replayed change of the configuration. */
    private int configuring;

    /**
     * Adds the replayed entries to a {@link CommittedLog}.
     *
     * @param entries all entries after the snapshot; the list may read them from the disk
     */
    public LogReplay(SnapshotMetadata snapshot, List<Entry> entries, long commit, CommittedLog log) {
        this.snapshot = snapshot;
        this.entries = entries;
        int end = (int) Math.max(0, Math.min(entries.size(), commit - snapshot.index()));
        committedCount = end;
        long room = CommittedLog.CACHE_BYTES.get();
        while (end > 0 && room > 0) {
            room -= bytes(entries.get(--end));
        }
        count = end;
        for (int at = 0; at < count; at++) {
            Entry entry = entries.get(at);
            log.add(List.of(entry));
            configuring = entry.type() == EntryType.NORMAL ? configuring : at + 1;
        }
        log.endBlock();
    }

    /** The state from which Raft starts, with the entries that are not replayed. Too many uncommitted ones are left to the WAL. */
    public RaftStart raftStart(HardState hardState, LogPosition acknowledged, WalSource source) {
        long term = count == 0 ? snapshot.term() : entries.get(count - 1).term();
        SnapshotMetadata base = new SnapshotMetadata(snapshot.confState(), snapshot.index() + count, term);
        List<Entry> rest = entries.subList(count, entries.size());
        List<Entry> uncommitted = entries.subList(committedCount, entries.size());
        if (uncommitted.stream().mapToLong(LogReplay::bytes).sum()
                < source.unappliedBytesMax().getAsLong()) {
            return new RaftStart(hardState, base, List.copyOf(rest), base.index(), acknowledged);
        }
        source.uncommitted().takeAtStart(uncommitted);
        return new RaftStart(hardState, base, rest, base.index(), acknowledged);
    }

    /** Whether the replay changes the configuration. */
    boolean configures() {
        return configuring > 0;
    }

    /** Applies the entries up to the last change of the configuration, and returns false if {@code apply} did. */
    boolean configure(Predicate<List<Entry>> apply) {
        return replay(0, configuring, apply);
    }

    /** Applies the other entries, until {@code apply} returns false. */
    boolean finish(Predicate<List<Entry>> apply) {
        return replay(configuring, count, apply);
    }

    private boolean replay(int from, int to, Predicate<List<Entry>> apply) {
        int next = from;
        while (next < to) {
            List<Entry> batch = new ArrayList<>();
            for (long room = BATCH_BYTES.get(); room > 0 && next < to; next++) {
                Entry entry = entries.get(next);
                batch.add(entry);
                room -= bytes(entry);
            }
            if (!apply.test(batch)) {
                return false;
            }
        }
        return true;
    }

    private static long bytes(Entry entry) {
        return (long) entry.size() + EntryBlocks.ENTRY_OVERHEAD_BYTES;
    }
}
