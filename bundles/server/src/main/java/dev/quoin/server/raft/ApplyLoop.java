package dev.quoin.server.raft;

import dev.quoin.api.jvm.MemberJvm;
import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.server.concurrent.MemberExecutors;
import dev.quoin.server.concurrent.SerialExecutor;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link Applier} on the apply thread. While that thread is idle, a few entries may be applied on the caller's
 * thread instead, which saves a single request one wake-up.
 */
public final class ApplyLoop {

    /** The most entries that are applied on the caller's thread. */
    private static final Threshold INLINE_ENTRIES_MAX = Threshold.count("inline-apply", 8);

    /**
     * The most groups of entries that may be queued while a snapshot is installed or the store is slow. Beyond this or
     * {@link #WAITING_BYTES_MAX}, appends are dropped and the leader repeats them. A leader's own proposals have their
     * own bound.
     */
    static final int WAITING_MAX = 4_096;

    static final long WAITING_BYTES_MAX = Math.min(64 << 20, MemoryShare.LOG.bytesOf(MemberJvm.heapBytes()));

    private final SerialExecutor executor;
    private final ReentrantLock applying = new ReentrantLock();
    private final AtomicInteger queued = new AtomicInteger();
    private final AtomicLong queuedBytes = new AtomicLong();
    private @Nullable Applier applier;
    private Runnable afterApply = () -> {};
    private volatile boolean closed;
    private volatile long applied;

    /** Whether a replay was left unfinished, so that no later entry may be applied. */
    private boolean abandoned;

    public ApplyLoop(MemberExecutors executors) {
        executor = executors.serial("quoin-apply", () -> {});
    }

    void start(Applier with, RaftListener listener) {
        applier = with;
        executor.start(e -> listener.fatal("failed to apply", e));
    }

    /** Applies on the caller's thread if the apply thread is idle; false if the caller must {@link #submit}. */
    boolean tryApply(List<Entry> entries) {
        if (closed) {
            return true;
        }
        if (entries.size() > INLINE_ENTRIES_MAX.get() || queued.get() != 0 || !applying.tryLock()) {
            return false;
        }
        try {
            if (queued.get() != 0) {
                return false;
            }
            run(entries);
            return true;
        } finally {
            applying.unlock();
        }
    }

    /** Applies on the executor. */
    void submit(List<Entry> entries) {
        long bytes = 0;
        for (Entry entry : entries) {
            bytes += entry.size() + EntryBlocks.ENTRY_OVERHEAD_BYTES;
        }
        long waiting = bytes;
        queuedBytes.addAndGet(waiting);
        run(() -> {
            run(entries);
            queuedBytes.addAndGet(-waiting);
            afterApply.run();
        });
    }

    /** Sets the task that follows each submitted group of entries. Called once, before the executor starts. */
    void afterApply(Runnable task) {
        afterApply = task;
    }

    /** The heap of the submitted entries that are not applied yet. Any thread. */
    long queuedBytes() {
        return queuedBytes.get();
    }

    /**
     * Queues a replay, which ends early if this loop is closed.
     *
     * @param configured runs on the executor once the replay's changes of the configuration are applied
     */
    void replay(LogReplay replay, Runnable configured) {
        run(() -> {
            abandoned = !replay.configure(this::runUnlessClosed);
            if (!abandoned) {
                configured.run();
                abandoned = !replay.finish(this::runUnlessClosed);
            }
        });
    }

    private boolean runUnlessClosed(List<Entry> entries) {
        boolean open = !closed;
        if (open) {
            run(entries);
        }
        return open;
    }

    /** The last index of the entries that were applied. Any thread. */
    long applied() {
        return applied;
    }

    /** Whether the queue has reached one of its bounds. Any thread. */
    boolean full() {
        return queued.get() >= WAITING_MAX || queuedBytes.get() >= WAITING_BYTES_MAX;
    }

    /** Replaces the state on the executor. */
    void restore(Snapshot snapshot) {
        run(() -> {
            try {
                Objects.requireNonNull(applier, "not started").restore(snapshot);
            } catch (RuntimeException e) {
                throw e;
            } catch (Exception e) {
                throw new ApplyFailure(e);
            }
        });
    }

    /** Runs a task on the executor between two groups of entries, with no other apply going on. */
    public void run(Runnable task) {
        if (closed) {
            return;
        }
        queued.incrementAndGet();
        executor.submit(() -> {
            applying.lock();
            try {
                if (!abandoned) {
                    task.run();
                }
            } finally {
                applying.unlock();
            }
            // A task that has failed stays counted, so that tryApply applies no later entry before the member has
            // stopped.
            queued.decrementAndGet();
        });
    }

    /** Applies the queued entries, drops later ones, and stops the executor; false if its thread is still blocked. */
    boolean close() {
        closed = true;
        executor.close();
        return executor.ended();
    }

    private void run(List<Entry> entries) {
        try {
            Objects.requireNonNull(applier, "not started").apply(entries);
            applied = entries.get(entries.size() - 1).index();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new ApplyFailure(e);
        }
    }

    /** Wraps a checked exception of the {@link Applier}, so that it ends the executor. */
    static final class ApplyFailure extends RuntimeException {
        private static final long serialVersionUID = 1L;

        ApplyFailure(Exception cause) {
            super(cause);
        }
    }
}
