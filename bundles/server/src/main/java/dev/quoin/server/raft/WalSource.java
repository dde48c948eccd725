package dev.quoin.server.raft;

import dev.quoin.api.log.LogReader;
import dev.quoin.api.log.LogSource;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.Raft;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.raft.SnapshotSource;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.server.concurrent.MemberExecutors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supplies the entries that have left the heap, to Raft and to the continuous backup. It reads them from the WAL, a block at a time and
 * never on Raft's thread, and uses only blocks that have their checksum. Raft's thread, unless a method says otherwise.
 */
public final class WalSource implements LogSource {

    private static final Logger LOG = LoggerFactory.getLogger(WalSource.class);

    /** Each follower waits for at most one read. */
    private static final int WAITING_MAX = 64;

    /** The most blocks for one request of the backup: the one that it has read last, and two more. */
    private static final int BACKUP_BLOCKS_MAX = 3;

    /** The block that was last asked for on behalf of a follower. */
    private static final class Read {
        final EntryBlock block;

        /** Null during the read, and empty if it has failed. */
        volatile @Nullable List<Entry> entries;

        Read(EntryBlock block) {
            this.block = block;
        }
    }

    /**
     * A part of the log.
     *
     * @param term that of the entry after which it was asked for; 0 if the log begins later
     * @param entries from that entry on, or from the next if the log begins there
     */
    public record Slice(long term, List<Entry> entries) {
        public static final Slice GONE = new Slice(0, List.of());
    }

    private final CommittedLog log;
    private final @Nullable LogReader reader;
    private final MemberExecutors.Pool pool;
    private final UncommittedLog uncommitted;
    private final LongSupplier unappliedBytesMax = MemoryShare.LOG.limit();
    private final Map<Long, Read> reads = new HashMap<>();
    private SnapshotSource snapshots = SnapshotSource.NONE;
    private Runnable readEnded = () -> {};

    /** Whether Raft has shown that it asks for compacted entries. A third party's provider need not ask. */
    private boolean asked;

    private volatile boolean lastReadFailed;

    /** @param reader null if the WAL cannot be read */
    public WalSource(CommittedLog log, @Nullable LogReader reader, MemberExecutors executors) {
        this.log = log;
        this.reader = reader;
        this.pool = executors.pool("quoin-read-wal", 1, WAITING_MAX);
        this.uncommitted = new UncommittedLog(reader, pool, unappliedBytesMax.getAsLong(), () -> readEnded.run());
    }

    /** The heap for the entries that are not applied yet. */
    LongSupplier unappliedBytesMax() {
        return unappliedBytesMax;
    }

    UncommittedLog uncommitted() {
        return uncommitted;
    }

    /** Sets the source of snapshots. Called once, before the executors start. */
    public void offer(SnapshotSource source) {
        snapshots = source;
    }

    /** Sets the task that tells Raft of the end of a read. Called once, before the executors start. */
    void afterRead(Runnable task) {
        readEnded = task;
    }

    /** Any thread. */
    public CommittedLog log() {
        return log;
    }

    @Override
    public @Nullable Snapshot latest() {
        Snapshot snapshot = snapshots.latest();
        if (snapshot != null) {
            log.holdForSnapshot(snapshot.index());
        }
        return snapshot;
    }

    @Override
    public long term(long index) {
        if (uncommitted.isUnapplied(index)) {
            return uncommitted.term(index);
        }
        asked = true;
        return reader == null ? UNKNOWN_TERM : log.term(index);
    }

    @Override
    public List<Entry> entries(long follower, long from) {
        if (uncommitted.isUnapplied(from)) {
            return uncommitted.entries(follower, from);
        }
        EntryBlock block = log.blockOf(from);
        if (block == null) {
            // It was given up just now, so Raft's next attempt sends a snapshot.
            return List.of();
        }
        log.holdForFollower(follower, from - 1);
        Read last = reads.get(follower);
        if (last == null) {
            LOG.atInfo()
                    .addKeyValue("remote-peer-id", Long.toHexString(follower))
                    .addKeyValue("from-index", from)
                    .log("sending entries from the WAL");
        } else {
            List<Entry> entries = last.entries;
            if (entries == null || (entries.isEmpty() && last.block.equals(block))) {
                return List.of();
            } else if (last.block.equals(block)) {
                return entries.subList((int) (from - block.first()), entries.size());
            }
        }
        Read next = new Read(block);
        Runnable task = () -> {
            next.entries = read(block);
            readEnded.run();
        };
        if (pool.execute(task)) {
            reads.put(follower, next);
        }
        return List.of();
    }

    /** Returns a block's entries. If it cannot, it gives the block up and returns none. Any thread that may wait for the disk. */
    private List<Entry> read(EntryBlock block) {
        List<Entry> read = SafeCaller.call(
                () -> {
                    List<Entry> entries = List.copyOf(
                            Objects.requireNonNull(reader).read(block.term(), block.first(), block.last() + 1));
                    if (!block.matches(entries)) {
                        throw new IOException("the entries in the WAL's files differ from the committed ones");
                    }
                    return entries;
                },
                e -> {
                    LOG.atWarn()
                            .addKeyValue("from-index", block.first())
                            .addKeyValue("error", e.toString())
                            .log(
                                    "cannot read entries from the WAL; a follower or backup that lacks them gets a snapshot");
                    log.unreadable(block);
                    return List.of();
                });
        lastReadFailed = read.isEmpty();
        return read;
    }

    /**
     * Finds the entries from {@code after} to at most {@code last}. The result reads those that are not on the heap, so it must be
     * called on a thread that may wait for the disk.
     */
    public Supplier<Slice> slice(Raft raft, long after, long last) {
        long first = raft.firstIndex();
        long term = after >= first - 1 ? raft.termAt(after) : reader == null ? UNKNOWN_TERM : log.term(after);
        List<EntryBlock> blocks = new ArrayList<>();
        long next = log.blockOf(after) == null || reader == null || lastReadFailed ? after + 1 : after;
        while (next < first && blocks.size() < BACKUP_BLOCKS_MAX) {
            EntryBlock block = log.blockOf(next);
            if (block == null || block.last() >= first) {
                break;
            }
            blocks.add(block);
            next = block.last() + 1;
        }
        if (term == UNKNOWN_TERM || (after < first - 1 && blocks.isEmpty())) {
            return () -> Slice.GONE;
        }
        long from = Math.max(after, first);
        boolean reachesHeap = blocks.isEmpty() || next == first;
        List<Entry> cached = reachesHeap && from <= last ? List.copyOf(raft.entries(from, last + 1)) : List.of();
        return () -> {
            List<Entry> entries = new ArrayList<>();
            for (EntryBlock block : blocks) {
                List<Entry> read = read(block);
                if (read.isEmpty() && block.last() > after) {
                    return Slice.GONE;
                }
                entries.addAll(read);
            }
            entries.removeIf(entry -> entry.index() < after || entry.index() > last);
            entries.addAll(cached);
            return new Slice(term, entries);
        };
    }

    /**
     * Returns the newest durable entries, back to the last snapshot if the heap has room for them. The next member of this process
     * then need not open the WAL again. Called after Raft's thread has ended.
     */
    List<Entry> sinceSnapshot(Raft raft) {
        long first = raft.firstIndex();
        long next = log.snapshotIndex() + 1;
        List<Entry> entries = new ArrayList<>();
        boolean fits = reader != null && log.bytesBetween(next - 1, first - 1) <= CommittedLog.HELD_CACHE_BYTES;
        while (fits && next < first) {
            EntryBlock block = log.blockOf(next);
            if (block == null || block.last() >= first || !entries.addAll(read(block))) {
                entries.clear();
                break;
            }
            next = block.last() + 1;
        }
        entries.addAll(raft.entries(first, raft.stable() + 1));
        return entries;
    }

    /** Ends the holds and the reads of followers that need them no longer. */
    void tick(Raft raft) {
        log.tick(raft.leader() == Raft.NONE ? Map.of() : raft.status().progress());
        reads.keySet().removeIf(follower -> !log.isHeldBy(follower));
    }

    /** Takes the entries off the heap that are applied, durable and too old for the cache. */
    void compact(Raft raft, long applied) {
        boolean readable = reader != null && !lastReadFailed;
        long settled = Math.min(applied, Math.min(raft.applied(), raft.stable()));
        long last = log.lastUncached(raft.firstIndex(), settled, readable && asked, readable);
        if (last >= raft.firstIndex()) {
            raft.compact(last);
        }
    }

    /** The last index that the WAL need not keep for this source. Any thread. */
    public long lastUnread() {
        return reader == null ? Long.MAX_VALUE : log.lastUnread();
    }

    /** Closes the segments that hold only entries up to an index. Any thread that may wait for the disk. */
    public void release(long index) {
        if (reader != null) {
            SafeCaller.run(() -> reader.release(index), WalSource::closeFailed);
        }
    }

    /** Any thread. */
    void close() {
        pool.close();
        if (reader != null) {
            SafeCaller.run(reader::close, WalSource::closeFailed);
        }
    }

    private static void closeFailed(Throwable cause) {
        LOG.atWarn().setCause(cause).log("failed to close a WAL segment that was open for reading");
    }
}
