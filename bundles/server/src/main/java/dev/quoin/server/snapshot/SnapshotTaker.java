package dev.quoin.server.snapshot;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StateStore.Checkpoint.Watcher;
import dev.quoin.api.env.ByteSource;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.gocompat.errors.SafeCaller;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.concurrent.MemberExecutors;
import dev.quoin.server.config.FreeSpace;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.SnapshotSettings;
import dev.quoin.server.raft.CommittedLog;
import dev.quoin.server.raft.LogWriter;
import dev.quoin.server.raft.RaftLoop;
import dev.quoin.server.raft.WalSource;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a snapshot after so many applied entries or bytes of log, and a checkpoint with some of them. A checkpoint may take minutes,
 * so it has its own thread, and snapshots go on meanwhile.
 *
 * <p>This order is safe against a crash at any point: sync the store and the {@code .snap} file; write the WAL's
 * snapshot record; write the checkpoint, if one is due; release WAL segments.
 */
public final class SnapshotTaker implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotTaker.class);
    private static final byte[] NO_TREE = {};
    private static final int WAITING_MAX = 100;
    private static final long CHECKPOINT_AFTER_MILLIS = 10_000;

    private final SnapshotSettings settings;
    private final MemberDependencies dependencies;
    private final Supplier<StateStore> store;
    private final Supplier<V2Store> tree;
    private final Supplier<MvccStore> keyValues;
    private final Checkpoints checkpoints;
    private final LogWriter log;
    private final CommittedLog committed;
    private final LogRelease release;
    private final Consumer<Throwable> failed;
    private final MemberExecutors.Pool worker;
    private final MemberExecutors.Pool checkpointWorker;
    private final MemberExecutors.Timer timer;

    private final CheckpointRule checkpointRule;
    private final CheckpointSaver checkpointSaver;
    private final long startCommit;
    private long snapshotIndex;

    /** What this member had written to its log when the last snapshot began. Apply thread only. */
    private long logBytesAtSnapshot;

    /** The log has all entries after this index. */
    private volatile long logCompleteFrom;

    /** The last applied entry and its configuration. */
    private volatile SnapshotMetadata applied;

    /** Whether {@link #cutLog()} has asked for a snapshot that has not begun yet. Apply thread only. */
    private boolean cutRequested;

    private volatile @Nullable Snapshot latest;
    private volatile boolean saving;

    /** Set from the pinning of a checkpoint's state on. Until it is cleared, no WAL segment or {@code .snap} file is spare. */
    private volatile boolean checkpointing;

    private volatile boolean closed;

    /** At most one purge waits, so that purges cannot fill the worker's queue while the disk is slow. */
    private final AtomicBoolean purgeQueued = new AtomicBoolean();

    /**
     * @param start the snapshot that the member started from
     * @param startLogBytes the size of the entries after it
     * @param startCommit the commit index that the member started with
     * @param failed gets the error if a snapshot cannot be made durable, which stops the member
     */
    public SnapshotTaker(
            SnapshotSettings settings,
            MemberDependencies dependencies,
            Supplier<StateStore> store,
            Supplier<V2Store> tree,
            Supplier<MvccStore> keyValues,
            Checkpoints checkpoints,
            LogWriter log,
            WalSource readers,
            SnapshotMetadata start,
            long startLogBytes,
            long startCommit,
            Consumer<Throwable> failed)
            throws IOException {
        this.settings = settings;
        this.dependencies = dependencies;
        this.store = store;
        this.tree = tree;
        this.keyValues = keyValues;
        this.checkpoints = checkpoints;
        this.log = log;
        this.committed = readers.log();
        this.release = new LogRelease(
                log,
                readers,
                checkpoints,
                store,
                new FreeSpace(dependencies.disk(), settings.directory()),
                settings.maxWals());
        this.logBytesAtSnapshot = -startLogBytes;
        this.startCommit = startCommit;
        this.snapshotIndex = start.index();
        this.logCompleteFrom = start.index();
        this.applied = start;
        this.latest = start.index() == 0 ? null : new Snapshot(start, NO_TREE);
        this.failed = failed;
        this.checkpointRule = new CheckpointRule(
                store,
                log::bytesWritten,
                CheckpointRule.bytesOfOlderSegments(dependencies.disk(), settings.directory()));
        this.checkpointSaver = new CheckpointSaver(
                checkpoints, checkpointRule, store, log, new FreeSpace(dependencies.disk(), settings.directory()));
        this.worker = dependencies.executors().pool("quoin-snapshot", 1, WAITING_MAX);
        this.checkpointWorker = dependencies.executors().pool("quoin-checkpoint-writer", 1, 1);
        this.timer = dependencies.executors().timer("quoin-checkpoint");
    }

    /** The newest saved snapshot, without data; null before the first. */
    public @Nullable Snapshot latest() {
        return latest;
    }

    /** A snapshot of the applied state for Raft, without data; null before the first entry. {@link SnapshotSender} sends the data. */
    public @Nullable Snapshot current() {
        SnapshotMetadata point = applied;
        return point.index() == 0 ? null : new Snapshot(point, NO_TREE);
    }

    /** Takes a snapshot at the applied index if one is due. The apply thread, between two groups of entries. */
    public void applied(long index, long term, ConfState confState) {
        applied = new SnapshotMetadata(confState, index, term);
        boolean mayCheckpoint = !checkpointing;
        boolean cut = cutRequested && mayCheckpoint;
        if (saving || index <= snapshotIndex || !(cut || due(index))) {
            return;
        }
        LOG.atInfo()
                .addKeyValue("local-member-applied-index", index)
                .addKeyValue("local-member-snapshot-index", snapshotIndex)
                .addKeyValue("local-member-snapshot-count", settings.snapshotCount())
                .log("triggering snapshot");
        cutRequested &= !cut;
        SnapshotMetadata snapshot = applied;
        ByteSource json = tree.get().snapshot();
        BackendSnapshot pinned;
        try {
            pinned =
                    cut || (mayCheckpoint && checkpointRule.due()) ? store.get().pin() : null;
        } catch (BackendException e) {
            saving = true;
            failed.accept(e);
            return;
        }
        CompletableFuture<Boolean> outcome = new CompletableFuture<>();
        var unused = outcome.whenComplete((saved, failure) -> {
            if (failure != null) {
                saveFailed(snapshot, failure);
            }
        });
        begin(new Job(snapshot, new AtomicReference<>(json), cut, pinned, false, outcome));
    }

    /** Asks for a snapshot with a checkpoint, so that no member has to replay the entries before it. The apply thread. */
    public void cutLog() {
        cutRequested = true;
    }

    private boolean due(long index) {
        // During a replay the store is ahead of the applied index, and the log's growth is already counted.
        return index >= startCommit
                && (index - snapshotIndex > settings.snapshotCount()
                        || log.bytesWritten() - logBytesAtSnapshot > intervalBytes());
    }

    private long intervalBytes() {
        V2Store v2 = tree.get();
        return SnapshotRule.intervalBytes(store.get().sizeInUse(), v2.bytes() + v2.historyHeapBytes());
    }

    private void began(long index) {
        snapshotIndex = index;
        logBytesAtSnapshot = log.bytesWritten();
    }

    /** Stops the member, unless a newer snapshot from the leader has replaced the store that was being read. */
    private void saveFailed(SnapshotMetadata snapshot, Throwable e) {
        Snapshot newest = latest;
        if (newest != null && newest.index() > snapshot.index()) {
            LOG.atWarn().setCause(e).log("abandoned a local snapshot: the leader sent a newer one");
        } else {
            failed.accept(e);
        }
    }

    /** Pins the state at the applied index. Null if the store is ahead of that index, as while the log is replayed. */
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

    /** Continues from an installed snapshot of the leader. The apply thread. */
    public void installed(Snapshot snapshot, RaftLoop loop) throws IOException {
        began(snapshot.index());
        logCompleteFrom = snapshot.index();
        applied = snapshot.metadata();
        latest = new Snapshot(snapshot.metadata(), NO_TREE);
        checkpointRule.saved(log.bytesWritten());
        releaseSoon(snapshot.index());
        purgeSoon();
        if (checkpoints.newest() != snapshot.index()) {
            checkpointSoon(loop);
        }
    }

    /** Queues the deletion of the WAL's segments before the newest snapshot, for a member without checkpoints. Any thread. */
    public void releaseLogSoon() {
        Snapshot newest = latest;
        if (newest != null && !checkpointing) {
            releaseSoon(newest.index());
        }
    }

    private void releaseSoon(long index) {
        worker.execute(() -> SafeCaller.run(() -> release.upTo(index), failed::accept));
    }

    /** Schedules a checkpoint if the newest one is still etcd's database. Called once, when the member is opened. */
    public void replaceLinkedCheckpoint(RaftLoop loop) throws IOException {
        if (store.get().durable() && checkpoints.newestNeedsDigest()) {
            checkpointSoon(loop);
        }
    }

    /** Schedules a checkpoint of a new store. The delay lets the member catch up first. */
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
            loop.betweenApplies(() -> beginCheckpoint(!store.get().durable(), outcome));
        });
    }

    /** Queues the deletion of old {@code .snap} files. Any thread. */
    public void purgeSoon() {
        Runnable task = () -> {
            purgeQueued.set(false);
            if (!checkpointing) {
                purge();
            }
        };
        if (purgeQueued.compareAndSet(false, true) && !worker.execute(task)) {
            purgeQueued.set(false);
        }
    }

    private void purge() {
        try {
            dependencies.snapshots().purge(settings.directory().snap(), settings.maxSnapshots(), checkpoints.newest());
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("failed to purge snapshot files");
        }
    }

    /** Waits for a snapshot in progress, for a bounded time. */
    @Override
    public void close() {
        closed = true;
        timer.close();
        worker.close();
        checkpointWorker.close();
    }

    /**
     * Ensures a recent checkpoint before the store switches to an engine that is not durable. Blocks until it is saved
     * or the watcher cancels. Must not be called on one of the member's executors.
     */
    public void checkpoint(RaftLoop loop, Watcher watcher) throws BackendException {
        new CheckpointWait(checkpoints, watcher, () -> closed).run(() -> {
            CompletableFuture<Boolean> outcome = new CompletableFuture<>();
            loop.betweenApplies(() -> beginCheckpoint(true, outcome));
            return outcome;
        });
    }

    /**
     * Begins a checkpoint unless a recent one exists. The apply thread. The outcome is false if the caller must try
     * again: the log is being replayed, or a snapshot or a checkpoint is being saved.
     */
    private void beginCheckpoint(boolean required, CompletableFuture<Boolean> outcome) {
        SnapshotMetadata point = applied;
        boolean busy = saving || checkpointing;
        PinnedState state = null;
        try {
            if (!busy && hasYoungCheckpoint()) {
                outcome.complete(true);
                return;
            }
            state = busy || point.index() == 0 ? null : pin();
        } catch (IOException e) {
            outcome.completeExceptionally(e);
            return;
        }
        if (state == null) {
            outcome.complete(false);
            return;
        }
        Snapshot newest = latest;
        boolean named = newest != null && newest.index() == point.index();
        begin(new Job(
                point, new AtomicReference<>(named ? null : state.tree()), false, state.pinned(), required, outcome));
    }

    /** Whether a store that is not durable could be rebuilt quickly, from a checkpoint and the log after it. */
    private boolean hasYoungCheckpoint() throws IOException {
        long newest = checkpoints.newest();
        return newest > 0
                && newest >= logCompleteFrom
                && checkpointRule.coversVolatile()
                && !checkpoints.newestNeedsDigest();
    }

    /**
     * A snapshot, a checkpoint, or both.
     *
     * @param json the v2 tree, or null if the snapshot is saved already. It is cleared once written, so that a long checkpoint
     *     does not keep its old nodes on the heap
     * @param cut whether no follower may be sent the entries before the snapshot
     * @param pinned the state for the checkpoint, or null for none
     * @param required whether the checkpoint must succeed even for a durable store
     */
    private record Job(
            SnapshotMetadata point,
            AtomicReference<@Nullable ByteSource> json,
            boolean cut,
            @Nullable BackendSnapshot pinned,
            boolean required,
            CompletableFuture<Boolean> outcome) {}

    /** The apply thread. */
    private void begin(Job job) {
        saving = true;
        if (job.pinned() != null) {
            checkpointing = true;
        }
        began(job.point().index());
        worker.execute(() -> {
            boolean saved = SafeCaller.run(() -> save(job), job.outcome()::completeExceptionally);
            BackendSnapshot pinned = job.pinned();
            if (pinned != null && !(saved && checkpointWorker.execute(() -> checkpoint(job, pinned)))) {
                pinned.close();
                checkpointing = false;
            }
            saving = false;
        });
    }

    private void save(Job job) throws IOException {
        SnapshotMetadata snapshot = job.point();
        ByteSource json = job.json().getAndSet(null);
        if (json == null) {
            return;
        }
        store.get().commit(Durability.SYNCED);
        dependencies.snapshots().save(settings.directory().snap(), snapshot, json);
        ConfState confState = settings.markWithConfState() ? snapshot.confState() : null;
        log.saveMark(new SnapshotMark(snapshot.index(), snapshot.term(), confState));
        Snapshot newest = latest;
        if (newest != null && newest.index() > snapshot.index()) {
            return;
        }
        committed.snapshotSaved(snapshot.index(), store.get().sizeInUse());
        if (job.cut()) {
            committed.giveUpTo(snapshot.index());
        }
        latest = new Snapshot(snapshot, NO_TREE);
        LOG.atInfo().addKeyValue("snapshot-index", snapshot.index()).log("saved snapshot");
        if (!checkpointing) {
            // A switch may end in an engine that is not durable, and relies on the checkpoint that it began with.
            // Read before hasRoom(), which sees that engine once the switch has ended.
            boolean moving = store.get().moving();
            release.afterSnapshot(snapshot.index(), checkpointSaver.hasRoom(0) || moving);
            purge();
        }
    }

    private void checkpoint(Job job, BackendSnapshot pinned) {
        long index = job.point().index();
        boolean saved = SafeCaller.run(
                () -> {
                    try (pinned) {
                        if (index < logCompleteFrom) {
                            return;
                        }
                        boolean moving = store.get().moving();
                        boolean required = job.required() || !store.get().durable();
                        release.afterSnapshot(index, checkpointSaver.trySave(index, pinned, required) || moving);
                    }
                    purge();
                },
                job.outcome()::completeExceptionally);
        checkpointing = false;
        job.outcome().complete(saved);
    }
}
