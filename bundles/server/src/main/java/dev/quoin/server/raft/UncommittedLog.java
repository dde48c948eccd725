package dev.quoin.server.raft;

import dev.quoin.api.log.LogReader;
import dev.quoin.api.log.LogSource;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.Raft;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.server.concurrent.MemberExecutors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supplies uncommitted entries from the WAL, so that Raft can drop their data. A member needs this only for more entries than its own
 * share admits: from a leader with more memory, or from a log that was written with other limits. Raft's thread.
 *
 * <p>An entry is offered only after it has been read back once, because another bundle's WAL may not be readable. If a later read
 * fails, the disk has failed, and the member stops.
 */
final class UncommittedLog {
    private static final Logger LOG = LoggerFactory.getLogger(UncommittedLog.class);

    private static final long RUN_BYTES_MAX = 512 << 10;

    /** Consecutive entries of one term, which are read together. */
    private static final class Run {
        final long term;
        final long first;
        final int[] checksums;

        Run(long term, long first, int[] checksums) {
            this.term = term;
            this.first = first;
            this.checksums = checksums;
        }

        long last() {
            return first + checksums.length - 1;
        }
    }

    /** A read for one member. */
    private static final class Read {
        final Run run;

        /** Null during the read. */
        volatile @Nullable List<Entry> entries;

        volatile @Nullable Throwable failure;

        Read(Run run) {
            this.run = run;
        }
    }

    /** The first reading of some entries. */
    private static final class Trial {
        /** Null during the reading. */
        volatile @Nullable List<Run> readable;

        volatile boolean failed;
    }

    private final @Nullable LogReader reader;
    private final MemberExecutors.Pool pool;
    private final Runnable readEnded;
    private final long runBytesMax;

    /** By their first indexes. */
    private final TreeMap<Long, Run> runs = new TreeMap<>();

    private final Map<Long, Read> reads = new HashMap<>();
    private long self;
    private BooleanSupplier mayLoad = () -> true;
    private @Nullable Trial trial;

    /** After a failed trial, no other begins until this index is committed. */
    private long unreadableTo;

    private long lastTried;
    private long applied;

    /**
     * @param reader null if the WAL cannot be read
     * @param share the heap of the log's unapplied end
     */
    UncommittedLog(@Nullable LogReader reader, MemberExecutors.Pool pool, long share, Runnable readEnded) {
        this.reader = reader;
        this.pool = pool;
        this.readEnded = readEnded;
        this.runBytesMax = Math.min(RUN_BYTES_MAX, share / 4);
    }

    /** Names this member, which gets its committed entries back only while {@code hasRoom}. */
    void supplyTo(long member, BooleanSupplier hasRoom) {
        self = member;
        mayLoad = hasRoom;
    }

    /** Takes the uncommitted entries of a member that starts, before Raft does. It waits for the disk. */
    void takeAtStart(List<Entry> entries) {
        if (reader != null) {
            Trial first = new Trial();
            tryReading(entries, first);
            Objects.requireNonNull(first.readable).forEach(run -> runs.put(run.first, run));
        }
    }

    /** Begins to take the durable, uncommitted entries that are still on the heap. */
    void takeDurable(Raft raft) {
        long from = (runs.isEmpty() ? raft.committed() : last()) + 1;
        if (reader == null || trial != null || from > raft.stable() || raft.committed() < unreadableTo) {
            return;
        }
        List<Entry> entries = raft.entries(from, raft.stable() + 1);
        Trial next = new Trial();
        Runnable task = () -> {
            tryReading(entries, next);
            readEnded.run();
        };
        if (pool.execute(task)) {
            trial = next;
            lastTried = raft.stable();
        }
    }

    /** Whether entries are about to leave the heap. */
    boolean isTaking() {
        return trial != null;
    }

    private void tryReading(List<Entry> entries, Trial result) {
        List<Run> readable = new ArrayList<>();
        result.failed = !SafeCaller.run(
                () -> {
                    for (int at = 0; at < entries.size(); ) {
                        Run run = runAt(entries, at);
                        read(run);
                        readable.add(run);
                        at += run.checksums.length;
                    }
                },
                e -> LOG.atWarn()
                        .addKeyValue("error", e.toString())
                        .log("cannot read uncommitted entries from the WAL, so they stay on the heap"));
        result.readable = readable;
    }

    private Run runAt(List<Entry> entries, int from) {
        Entry first = entries.get(from);
        List<Entry> run = new ArrayList<>();
        long bytes = 0;
        for (int at = from; at < entries.size() && (run.isEmpty() || bytes < runBytesMax); at++) {
            Entry entry = entries.get(at);
            if (entry.term() != first.term()) {
                break;
            }
            run.add(entry);
            bytes += entry.size() + EntryBlocks.ENTRY_OVERHEAD_BYTES;
        }
        return new Run(first.term(), first.index(), checksums(run));
    }

    private static int[] checksums(List<Entry> entries) {
        return entries.stream()
                .mapToInt(entry -> {
                    CRC32C crc = new CRC32C();
                    EntryBlock.digest(crc, entry);
                    return (int) crc.getValue();
                })
                .toArray();
    }

    /** Any thread that may wait for the disk. */
    private List<Entry> read(Run run) throws IOException {
        List<Entry> entries = List.copyOf(Objects.requireNonNull(reader).read(run.term, run.first, run.last() + 1));
        if (!Arrays.equals(checksums(entries), run.checksums)) {
            throw new IOException("the entries in the WAL's files differ from those that were written");
        }
        return entries;
    }

    /**
     * Adds the entries of a trial that has ended, and forgets those that Raft has applied or replaced.
     *
     * @throws LogWriter.LogFailure if an entry that has left the heap cannot be read
     */
    void follow(Raft raft) {
        applied = raft.applied();
        if (runs.isEmpty() && trial == null) {
            return;
        }
        trim(raft);
        List<Run> readable = trial == null ? null : trial.readable;
        if (trial != null && readable != null) {
            unreadableTo = trial.failed ? lastTried : 0;
            trial = null;
            for (Run run : readable) {
                if ((runs.isEmpty() || run.first == last() + 1) && isDurable(raft, run.last(), run.term)) {
                    runs.put(run.first, run);
                }
            }
            trim(raft);
        }
        reads.values().removeIf(read -> runs.get(read.run.first) != read.run);
        for (Read read : reads.values()) {
            Throwable failure = read.failure;
            if (failure != null) {
                throw new LogWriter.LogFailure(new IOException(
                        "cannot read entry " + read.run.first + " back from the WAL; check the disk", failure));
            }
        }
    }

    private void trim(Raft raft) {
        while (!runs.isEmpty() && runs.firstEntry().getValue().last() <= applied) {
            runs.pollFirstEntry();
        }
        while (!runs.isEmpty() && !isDurable(raft, last(), runs.lastEntry().getValue().term)) {
            Run cut = runs.pollLastEntry().getValue();
            int left = cut.checksums.length - 1;
            while (left > 0 && !isDurable(raft, cut.first + left - 1, cut.term)) {
                left--;
            }
            if (left > 0) {
                runs.put(cut.first, new Run(cut.term, cut.first, Arrays.copyOf(cut.checksums, left)));
            }
        }
    }

    private static boolean isDurable(Raft raft, long index, long term) {
        return index >= raft.firstIndex() && index <= raft.stable() && raft.termAt(index) == term;
    }

    boolean isEmpty() {
        return runs.isEmpty();
    }

    /** The last index that is supplied, or 0. */
    long last() {
        return runs.isEmpty() ? 0 : runs.lastEntry().getValue().last();
    }

    /** Whether Raft had not handed this index out for applying when it was last {@linkplain #follow followed}. */
    boolean isUnapplied(long index) {
        return index > applied;
    }

    boolean supplies(long index) {
        return !runs.isEmpty() && index >= runs.firstKey() && index <= last();
    }

    /** The term of an entry that is supplied, and otherwise {@link LogSource#UNKNOWN_TERM}. */
    long term(long index) {
        return supplies(index) ? runs.floorEntry(index).getValue().term : LogSource.UNKNOWN_TERM;
    }

    /** Returns some entries from a supplied index on, or none while they are being read. */
    List<Entry> entries(long member, long from) {
        if (!supplies(from) || (member == self && !mayLoad.getAsBoolean())) {
            return List.of();
        }
        Run run = runs.floorEntry(from).getValue();
        Read last = reads.get(member);
        if (last != null && last.run == run) {
            List<Entry> entries = last.entries;
            return entries == null ? List.of() : entries.subList((int) (from - run.first), entries.size());
        }
        Read next = new Read(run);
        Runnable task = () -> {
            SafeCaller.run(() -> next.entries = read(run), e -> next.failure = e);
            readEnded.run();
        };
        if (pool.execute(task)) {
            reads.put(member, next);
        }
        return List.of();
    }
}
