package dev.quoin.server.snapshot;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StateStore.Checkpoint.Watcher;
import dev.quoin.api.env.ByteSource;
import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.raft.SnapshotSource;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.config.FreeSpace;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.SnapshotSettings;
import dev.quoin.server.loop.LogBacklog;
import dev.quoin.server.loop.LogWriter;
import dev.quoin.server.loop.MemberExecutors;
import dev.quoin.server.loop.RaftLoop;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cuts the log: every so many applied entries, or bytes of the log, it saves the state so far and lets the entries behind it
 * go.
 *
 * <p>The order that a crash may interrupt anywhere: the store and the {@code .snap} file become durable; only then the log's
 * mark is written; only then the checkpoint, where one is due; only then segments are released, and never those after the
 * newest checkpoint while the disk has room for them.
 */
public final class SnapshotTaker implements SnapshotSource, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotTaker.class);
    private static final byte[] NO_TREE = {};
    private static final int WAITING_MAX = 100;
    private static final long CHECKPOINT_LOOK_MILLIS = 200;
    private static final long CHECKPOINT_AGAIN_NANOS = 20_000_000;
    private static final long CHECKPOINT_AFTER_MILLIS = 10_000;

    /** Disk space that checkpoints, and the log that is kept for them, leave free: two segments of the log. */
    private static final long SPARE_BYTES = 128L << 20;

    private final SnapshotSettings settings;
    private final FreeSpace freeSpace;
    private final MemberDependencies dependencies;
    private final Supplier<StateStore> store;
    private final Supplier<V2Store> tree;
    private final Supplier<MvccStore> keyValues;
    private final Checkpoints checkpoints;
    private final LogWriter log;
    private final LogBacklog backlog;
    private final Consumer<Throwable> failed;
    private final BooleanSupplier keepsLog;
    private final MemberExecutors.Pool worker;
    private final MemberExecutors.Timer timer;

    private final CheckpointRule checkpointRule;
    private final long startCommit;
    private long snapshotIndex;

    /** No entry after this index is missing in the log; the apply thread's. */
    private long logCompleteFrom;

    /** The last applied point; the apply thread's. */
    private SnapshotMetadata applied;

    /** Whether {@link #cutLog()} waits for the next snapshot; the apply thread's. */
    private boolean cutRequested;

    private volatile @Nullable Snapshot latest;
    private volatile boolean closed;

    /**
     * @param start the snapshot that the member started from
     * @param startLogBytes the size of the entries after it
     * @param startCommit the commit index that the member started with
     * @param keepsLog whether somebody who gets a snapshot still needs the entries after it
     * @param failed told when a snapshot cannot be made durable; the member cannot go on
     */
    public SnapshotTaker(
            SnapshotSettings settings,
            MemberDependencies dependencies,
            Supplier<StateStore> store,
            Supplier<V2Store> tree,
            Supplier<MvccStore> keyValues,
            Checkpoints checkpoints,
            LogWriter log,
            SnapshotMetadata start,
            long startLogBytes,
            long startCommit,
            BooleanSupplier keepsLog,
            Consumer<Throwable> failed)
            throws IOException {
        this.settings = settings;
        this.freeSpace = new FreeSpace(dependencies.disk(), settings.directory());
        this.dependencies = dependencies;
        this.store = store;
        this.tree = tree;
        this.keyValues = keyValues;
        this.checkpoints = checkpoints;
        this.log = log;
        this.backlog = log.backlog();
        backlog.startedWith(startLogBytes);
        this.startCommit = startCommit;
        this.snapshotIndex = start.index();
        this.logCompleteFrom = start.index();
        this.applied = start;
        this.keepsLog = keepsLog;
        // The log in memory begins here: who needs what is before it needs a snapshot.
        this.latest = start.index() == 0 ? null : new Snapshot(start, NO_TREE);
        this.failed = failed;
        this.checkpointRule = new CheckpointRule(
                store,
                log::bytesWritten,
                CheckpointRule.bytesOfOlderSegments(dependencies.disk(), settings.directory()));

        this.worker = dependencies.executors().pool("quoin-snapshot", 1, WAITING_MAX);
        this.timer = dependencies.executors().timer("quoin-checkpoint");
    }

    /** The newest snapshot's metadata; null before the first. What is sent in its place has the tree. */
    @Override
    public @Nullable Snapshot latest() {
        return latest;
    }

    /** Takes a snapshot at the applied index if it is time. The apply thread, between two groups of entries. */
    public void applied(long index, long term, ConfState confState, RaftLoop loop) {
        applied = new SnapshotMetadata(confState, index, term);
        if (backlog.saving() || !due(index)) {
            return;
        }
        LOG.atInfo()
                .addKeyValue("local-member-applied-index", index)
                .addKeyValue("local-member-snapshot-index", snapshotIndex)
                .addKeyValue("local-member-snapshot-count", settings.snapshotCount())
                .log("triggering snapshot");
        backlog.saving(true);
        began(index);
        SnapshotMetadata snapshot = applied;
        AtomicReference<ByteSource> json = new AtomicReference<>(tree.get().snapshot());
        boolean cut = cutRequested;
        cutRequested = false;
        BackendSnapshot pinned;
        try {
            pinned = cut || checkpointRule.due() ? store.get().pin() : null;
        } catch (BackendException e) {
            failed.accept(e);
            return;
        }
        worker.execute(() -> {
            try (pinned) {
                save(snapshot, json, pinned, !store.get().durable(), loop);
                if (cut && !keepsLog.getAsBoolean()) {
                    loop.compact(index);
                }
                backlog.saving(false);
            } catch (IOException | RuntimeException | LinkageError e) {
                saveFailed(snapshot, e);
            }
        });
    }

    /** Asks for a snapshot with a checkpoint, so that no member has to replay the entries before it. The apply thread. */
    public void cutLog() {
        cutRequested = true;
    }

    private boolean due(long index) {
        boolean logIsLong =
                index - snapshotIndex > settings.snapshotCount() || backlog.sinceBegun() > LogBacklog.INTERVAL_BYTES;
        // A snapshot early in a replay would leave the rest of the log in memory, and no longer counted.
        return index > snapshotIndex && (cutRequested || (logIsLong && index >= startCommit));
    }

    private void began(long index) {
        snapshotIndex = index;
        backlog.begun();
    }

    /** A snapshot from the leader may have replaced the store that was being read; then nothing is lost. */
    private void saveFailed(SnapshotMetadata snapshot, Throwable e) {
        Snapshot newest = latest;
        if (newest != null && newest.index() > snapshot.index()) {
            LOG.atWarn().setCause(e).log("abandoned a local snapshot: the leader sent a newer one");
            backlog.saving(false);
        } else {
            failed.accept(e);
        }
    }

    /** The state at the applied index, pinned; null where the store is ahead of it, as it is while a log is replayed. */
    public @Nullable PinnedState pin() throws IOException {
        SnapshotMetadata point = applied;
        BackendSnapshot pinned = store.get().pin();
        if (ConsistentIndex.read(pinned) != point.index()) {
            pinned.close();
            return null;
        }
        return new PinnedState(
                point, tree.get().snapshot(), pinned, keyValues.get().indexImage(pinned));
    }

    /** Goes on from a snapshot that a leader sent and that is installed. The apply thread. */
    public void installed(Snapshot snapshot, RaftLoop loop) throws IOException {
        began(snapshot.index());
        backlog.saved();
        logCompleteFrom = snapshot.index();
        applied = snapshot.metadata();
        latest = new Snapshot(snapshot.metadata(), NO_TREE);
        checkpointRule.saved(log.bytesWritten());
        worker.execute(() -> {
            try {
                log.release(snapshot.index(), settings.maxWals());
            } catch (IOException e) {
                failed.accept(e);
            }
        });
        purgeSoon();
        if (checkpoints.newest() != snapshot.index()) {
            checkpointSoon(loop);
        }
    }

    /** For a state that came without a checkpoint. Not at once: a member that has just caught up has better things to do. */
    private void checkpointSoon(RaftLoop loop) {
        timer.after(CHECKPOINT_AFTER_MILLIS, () -> {
            CompletableFuture<Boolean> outcome = new CompletableFuture<>();
            var unused = outcome.whenComplete((saved, failure) -> {
                if (failure != null) {
                    failed.accept(failure);
                } else if (!saved) {
                    checkpointSoon(loop);
                }
            });
            loop.betweenApplies(() -> beginCheckpoint(loop, !store.get().durable(), outcome));
        });
    }

    /** Deletes files that are no longer needed, soon. Any thread. */
    public void purgeSoon() {
        worker.execute(this::purge);
    }

    private void purge() {
        try {
            dependencies.snapshots().purge(settings.directory().snap(), settings.maxSnapshots(), checkpoints.newest());
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("failed to purge snapshot files");
        }
    }

    /** Lets a snapshot that is being taken come to its end, for a bounded time. */
    @Override
    public void close() {
        closed = true;
        timer.close();
        worker.close();
    }

    /**
     * Sees to a young checkpoint for a store that is about to keep nothing, and waits for it as long as it is wanted. Any thread
     * but an executor's.
     */
    public void checkpoint(RaftLoop loop, Watcher watcher) throws BackendException {
        boolean saved = false;
        while (!saved && wanted(watcher)) {
            CompletableFuture<Boolean> outcome = new CompletableFuture<>();
            loop.betweenApplies(() -> beginCheckpoint(loop, true, outcome));
            saved = await(outcome, watcher);
            if (!saved) {
                LockSupport.parkNanos(CHECKPOINT_AGAIN_NANOS);
            }
        }
    }

    private boolean wanted(Watcher watcher) {
        Checkpoints.Written written = checkpoints.written();
        return watcher.hear(written.bytes(), written.bytesTotal());
    }

    /** What is asked of an executor that is closed is never answered. */
    private boolean await(CompletableFuture<Boolean> outcome, Watcher watcher) throws BackendException {
        while (!closed) {
            if (!wanted(watcher)) {
                return false;
            }
            try {
                return outcome.get(CHECKPOINT_LOOK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                LOG.debug("waiting for a checkpoint");
            } catch (InterruptedException | ExecutionException e) {
                throw new BackendException("cannot write a checkpoint: " + e.getMessage(), e);
            }
        }
        throw new BackendException("cannot write a checkpoint: the member is stopping");
    }

    /** The apply thread. Ends with false where it is to be tried again: while a log is replayed, or a snapshot is taken. */
    private void beginCheckpoint(RaftLoop loop, boolean required, CompletableFuture<Boolean> outcome) {
        SnapshotMetadata point = applied;
        PinnedState state = null;
        try {
            if (!backlog.saving() && hasYoungCheckpoint()) {
                outcome.complete(true);
                return;
            }
            state = backlog.saving() || point.index() == 0 ? null : pin();
        } catch (IOException e) {
            outcome.completeExceptionally(e);
            return;
        }
        if (state == null) {
            outcome.complete(false);
            return;
        }
        backlog.saving(true);
        Snapshot newest = latest;
        boolean named = newest != null && newest.index() == point.index();
        began(point.index());
        BackendSnapshot pinned = state.pinned();
        AtomicReference<ByteSource> json = new AtomicReference<>(state.tree());
        worker.execute(() -> {
            try (pinned) {
                if (named) {
                    trySaveCheckpoint(point.index(), pinned, required);
                } else {
                    save(point, json, pinned, required, loop);
                }
                outcome.complete(true);
            } catch (IOException | RuntimeException | LinkageError e) {
                outcome.completeExceptionally(e);
            } finally {
                backlog.saving(false);
            }
        });
    }

    /** Whether a store that keeps nothing would soon be there again: from a checkpoint and the log after it. */
    private boolean hasYoungCheckpoint() throws IOException {
        long newest = checkpoints.newest();
        return newest > 0 && newest >= logCompleteFrom && checkpointRule.coversVolatile();
    }

    /**
     * Saves a checkpoint. For a durable store it is a spare copy, which etcd does not have, so it must not stop the member.
     *
     * @param required whether a failure is thrown, as for a store that keeps nothing
     * @return false if the disk has no room for it
     */
    private boolean trySaveCheckpoint(long index, BackendSnapshot pinned, boolean required) throws IOException {
        long logBytes = log.bytesWritten();
        if (!required && !hasRoom(store.get().sizeInUse())) {
            LOG.warn("no disk space for a checkpoint; until there is, a lost backend needs a peer or a backup");
            return false;
        }
        try {
            checkpoints.write(index, pinned);
            checkpoints.deleteBefore(index);
        } catch (IOException e) {
            if (required) {
                throw e;
            }
            LOG.atWarn().setCause(e).log("failed to save a checkpoint; keeping the previous one and the log after it");
        }
        checkpointRule.saved(logBytes);
        return true;
    }

    /** Whether the disks can spare this many bytes for rebuilding the store. A store that keeps nothing has no choice. */
    private boolean hasRoom(long bytes) {
        return !store.get().durable() || freeSpace.getAsLong() - bytes >= SPARE_BYTES;
    }

    /** @param json emptied once it is written: it holds what the tree has dropped since, and a checkpoint takes long */
    private void save(
            SnapshotMetadata snapshot,
            AtomicReference<ByteSource> json,
            @Nullable BackendSnapshot pinned,
            boolean required,
            RaftLoop loop)
            throws IOException {
        store.get().commit(Durability.SYNCED);
        dependencies.snapshots().save(settings.directory().snap(), snapshot, json.getAndSet(StoredBytes.of(NO_TREE)));
        ConfState confState = settings.markWithConfState() ? snapshot.confState() : null;
        log.saveMark(new SnapshotMark(snapshot.index(), snapshot.term(), confState));
        Snapshot newest = latest;
        if (newest != null && newest.index() > snapshot.index()) {
            return;
        }
        latest = new Snapshot(snapshot, NO_TREE);
        backlog.saved();
        LOG.atInfo().addKeyValue("snapshot-index", snapshot.index()).log("saved snapshot");
        loop.snapshotSaved(snapshot.index());
        if (!keepsLog.getAsBoolean()) {
            long last = Math.min(
                    snapshot.index(), backlog.lastRead(dependencies.clock().nanos()));
            loop.compact(Math.min(last, snapshot.index() - settings.catchUpEntries()));
            loop.inspect(raft -> raft.compactToSize(Math.min(last, raft.applied()), LogBacklog.INTERVAL_BYTES));
        }
        // A switch may end in an engine that is not durable, and relies on the checkpoint that it began with.
        // Read before hasRoom(), which sees that engine once the switch has ended.
        boolean moving = store.get().moving();
        boolean roomy = pinned == null ? hasRoom(0) : trySaveCheckpoint(snapshot.index(), pinned, required);
        if (roomy || moving) {
            log.release(Math.min(snapshot.index(), checkpoints.newest()), settings.maxWals());
        } else if (log.release(snapshot.index(), settings.maxWals()) > 0) {
            // Without the log after them they rebuild nothing.
            checkpoints.deleteBefore(snapshot.index());
        }
        purge();
    }
}
