package dev.quoin.server.loop;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.raft.Raft;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLog;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Writes the log on an executor of its own, or on the caller's thread where the caller may wait for the disk.
 *
 * <p>A hard state that only moves the commit index need not be durable, so it waits here for the next write that is: one
 * write and one sync for each group of entries. If none comes, the next tick writes it without a sync, because offline
 * tools such as the v2 backup read the log only up to its commit index. Every write holds the monitor, so that both ways
 * of writing keep one order.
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
    private final LogBacklog backlog =
            new LogBacklog(() -> bytesWritten, Runtime.getRuntime().maxMemory());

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

    public LogBacklog backlog() {
        return backlog;
    }

    void start(RaftListener listener) {
        executor.start(e -> listener.fatal("failed to save Raft hard state and entries", e));
    }

    DiskStall stall() {
        return stall;
    }

    /** Starts the periodic work. The timer's thread. */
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
     * Makes a snapshot from the leader durable on the executor, then runs {@code persisted} there. First its file, then the
     * log's mark, then the hard state that commits it: a crash in between leaves the state before it.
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

    /** Writes a snapshot mark; the hard state before it covers its index. Any thread that may wait for the disk. */
    public synchronized void saveMark(SnapshotMark mark) throws IOException {
        flush();
        log.saveMark(mark);
        bytesWritten = log.bytesWritten();
    }

    /**
     * Says that entries up to an index are no longer needed and deletes old segments, which may take long: writes go on
     * meanwhile.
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
     * Ends the executor and closes the log, which stays open, its last hard state unwritten, where somebody does not come back
     * from the disk: he holds the monitor, and the file may still be written to.
     *
     * @param othersEnded whether nobody else who writes is left
     * @param left whose log is left open for another member, as far as it is durable; null closes it
     */
    void close(boolean othersEnded, @Nullable Raft left) throws IOException {
        executor.close();
        if (!othersEnded || !executor.ended()) {
            return;
        }
        synchronized (this) {
            try {
                flush();
                if (left != null) {
                    log.leaveOpen(left.entries(left.firstIndex(), left.stable() + 1));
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

    /** Carries a failed write out of an executor. */
    static final class LogFailure extends RuntimeException {
        private static final long serialVersionUID = 1L;

        LogFailure(IOException cause) {
            super(cause);
        }
    }
}
