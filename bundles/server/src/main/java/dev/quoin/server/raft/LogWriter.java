package dev.quoin.server.raft;

import dev.quoin.api.providers.LogSegments;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.server.concurrent.MemberExecutors;
import dev.quoin.server.concurrent.SerialExecutor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Writes the WAL, on the log's thread or on the thread of a caller that may wait for the disk.
 *
 * <p>A hard state that only moves the commit index need not be durable, so it is postponed to the next write of
 * entries: each group of entries costs one write and one sync. If no entries come, the next tick writes it without a
 * sync, because offline tools such as the v2 backup read the log only up to its commit index. Every write holds this
 * object's monitor, which orders the writes of different threads.
 */
public final class LogWriter {

    private final WriteAheadLog log;
    private final SnapshotStorage snapshots;
    private final DiskStall stall;
    private final boolean marksWithConfState;
    private final SerialExecutor executor;
    private volatile boolean flushing;
    private final AtomicReference<HardState> pending = new AtomicReference<>(HardState.EMPTY);
    private volatile HardState written = HardState.EMPTY;
    private volatile long bytesWritten;

    /**
     * @param snapshots keeps snapshots from the leader
     * @param stall watches the disk
     * @param marksWithConfState whether a mark holds the configuration, as etcd writes it from 3.5 on
     */
    public LogWriter(
            WriteAheadLog log,
            SnapshotStorage snapshots,
            DiskStall stall,
            boolean marksWithConfState,
            MemberExecutors executors) {
        this.log = log;
        this.snapshots = snapshots;
        this.stall = stall;
        this.marksWithConfState = marksWithConfState;
        this.executor = executors.serial("quoin-wal", () -> {});
    }

    void start(RaftListener listener) {
        executor.start(e -> listener.fatal("failed to save Raft hard state and entries", e));
    }

    DiskStall stall() {
        return stall;
    }

    /** Queues a write of the postponed hard state, if there is one. The timer's thread. */
    void tick() {
        if (!flushing && !pending.get().isEmpty()) {
            flushing = true;
            executor.submit(() -> {
                flushing = false;
                try {
                    flush();
                } catch (IOException e) {
                    throw new LogFailure(e);
                }
            });
        }
    }

    /** Remembers a hard state that only moves the commit index. Never waits for the disk. */
    void postpone(HardState hardState) {
        if (!hardState.equals(written)) {
            pending.set(hardState);
        }
    }

    /** Makes entries and hard state durable on the executor, then runs {@code persisted} there. */
    void saveThen(HardState hardState, List<Entry> entries, Runnable persisted) {
        executor.submit(() -> {
            save(hardState, entries);
            persisted.run();
        });
    }

    /**
     * Makes a snapshot from the leader durable on the executor, then runs {@code persisted} there. It writes the
     * snapshot's file, the WAL's snapshot record, and then the hard state that commits it. A crash in between leaves
     * the earlier state.
     */
    void installThen(Snapshot snapshot, HardState hardState, Runnable persisted) {
        executor.submit(() -> {
            try {
                install(snapshot, hardState);
            } catch (IOException e) {
                throw new LogFailure(e);
            }
            persisted.run();
        });
    }

    private void install(Snapshot snapshot, HardState hardState) throws IOException {
        snapshots.save(snapshot);
        synchronized (this) {
            log.saveMark(new SnapshotMark(
                    snapshot.index(),
                    snapshot.term(),
                    marksWithConfState ? snapshot.metadata().confState() : null));
            write(hardState, List.of());
            log.sync();
        }
    }

    /** Makes entries and hard state durable before it returns. */
    void save(HardState hardState, List<Entry> entries) {
        try {
            write(hardState, entries);
        } catch (IOException e) {
            throw new LogFailure(e);
        }
    }

    /**
     * As {@link #save}, for the only voter. While it leads, its entries are committed once they are durable. The hard state
     * follows them in the log, so it can record their commit in the same write, as etcd up to 3.5 does.
     */
    void saveAlone(HardState hardState, List<Entry> entries, boolean leading) {
        HardState known = hardState.isEmpty() ? written : hardState;
        Entry last = entries.isEmpty() ? null : entries.get(entries.size() - 1);
        if (leading && last != null && last.term() == known.term()) {
            save(new HardState(known.term(), known.vote(), last.index()), entries);
        } else {
            save(hardState, entries);
        }
    }

    private synchronized void write(HardState hardState, List<Entry> entries) throws IOException {
        HardState postponed = pending.getAndSet(HardState.EMPTY);
        HardState newest = hardState.isEmpty() ? postponed : hardState;
        stall.watched(() -> log.save(newest, entries));
        if (!newest.isEmpty()) {
            written = newest;
        }
        bytesWritten = log.bytesWritten();
    }

    /**
     * Writes the WAL's snapshot record, after a hard state that commits its index. Any thread that may wait for the
     * disk.
     */
    public synchronized void saveMark(SnapshotMark mark) throws IOException {
        flush();
        log.saveMark(mark);
        bytesWritten = log.bytesWritten();
    }

    /** Begins a new segment, and returns the index in its name. Any thread that may wait for the disk. */
    public synchronized long cut(LogSegments segments, Path directory) throws IOException {
        flush();
        CompletableFuture<Long> index = segments.cutAtNextSync(directory);
        try {
            stall.watched(log::sync);
        } finally {
            index.cancel(false);
        }
        if (index.isCancelled()) {
            throw new IOException(
                    "the provider of the WAL does not use Quoin's segments, so its files cannot be rewritten");
        }
        return index.join();
    }

    /**
     * Releases the entries up to an index, and deletes old segments. The deletion may take long, and does not block
     * writes.
     */
    public int release(long index, int keepSegments) throws IOException {
        synchronized (this) {
            log.release(index);
        }
        return log.purge(keepSegments);
    }

    /** Bytes appended since the log was opened. Any thread; it never waits for the disk. */
    public long bytesWritten() {
        return bytesWritten;
    }

    /**
     * Stops the executor and closes the log. If a writing thread is still blocked on the disk, the log stays open and
     * the postponed hard state is not written: that thread holds the monitor, and may still write to the file.
     *
     * @param othersEnded whether all other threads that write the log have ended
     * @param left the newest durable entries, which are left to the next member instance, or null
     */
    void close(boolean othersEnded, @Nullable List<Entry> left) throws IOException {
        executor.close();
        if (!othersEnded || !executor.ended()) {
            return;
        }
        synchronized (this) {
            try {
                flush();
                if (left != null) {
                    log.leaveOpen(left);
                }
            } finally {
                log.close();
            }
        }
    }

    private synchronized void flush() throws IOException {
        if (!pending.get().isEmpty()) {
            write(HardState.EMPTY, List.of());
        }
    }

    /** Wraps the {@link IOException} of a write, so that it ends the executor. */
    static final class LogFailure extends RuntimeException {
        private static final long serialVersionUID = 1L;

        LogFailure(IOException cause) {
            super(cause);
        }
    }
}
