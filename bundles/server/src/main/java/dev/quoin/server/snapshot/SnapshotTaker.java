package dev.quoin.server.snapshot;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StateStore.Checkpoint.Watcher;
import dev.quoin.api.env.ByteSource;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.concurrent.MemberExecutors;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.SnapshotSettings;
import dev.quoin.server.raft.CommittedLog;
import dev.quoin.server.raft.LogWriter;
import dev.quoin.server.raft.RaftLoop;
import dev.quoin.server.raft.WalSource;
import dev.quoin.server.snapshot.SnapshotWriter.Job;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a snapshot after so many applied entries or bytes of log, and a checkpoint with some of them. It pins their state on the apply
 * thread, and {@link SnapshotWriter} writes it.
 */
public final class SnapshotTaker implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotTaker.class);
    private static final byte[] NO_TREE = {};
    private static final long CHECKPOINT_AFTER_MILLIS = 10_000;

    private final SnapshotSettings settings;
    private final Supplier<StateStore> store;
    private final Supplier<V2Store> tree;
    private final Supplier<MvccStore> keyValues;
    private final Checkpoints checkpoints;
    private final LogWriter log;
    private final CommittedLog committed;
    private final SnapshotWriter writer;
    private final Consumer<Throwable> failed;
    private final MemberExecutors.Timer timer;

    private final CheckpointRule checkpointRule;
    private final long startCommit;
    private long snapshotIndex;

    /** What this member had written to its log when the last snapshot began. Apply thread only. */
    private long logBytesAtSnapshot;

    /** The last applied entry and its configuration. */
    private volatile SnapshotMetadata applied;

    /** Whether {@link #cutLog()} has asked for a snapshot that has not begun yet. Apply thread only. */
    private volatile boolean cutRequested;

    private volatile boolean closed;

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
        this.store = store;
        this.tree = tree;
        this.keyValues = keyValues;
        this.checkpoints = checkpoints;
        this.log = log;
        this.committed = readers.log();
        this.logBytesAtSnapshot = -startLogBytes;
        this.startCommit = startCommit;
        this.snapshotIndex = start.index();
        this.applied = start;
        this.failed = failed;
        this.checkpointRule = new CheckpointRule(
                store,
                log::bytesWritten,
                CheckpointRule.bytesOfOlderSegments(dependencies.disk(), settings.directory()));
        this.writer = new SnapshotWriter(
                settings, dependencies, store, checkpoints, checkpointRule, log, readers, start, failed);
        this.timer = dependencies.executors().timer("quoin-checkpoint");
    }

    /** The newest saved snapshot, without data; null before the first. */
    public @Nullable Snapshot latest() {
        return writer.latest();
    }

    /** A snapshot of the applied state for Raft, without data; null before the first entry. {@link SnapshotSender} sends the data. */
    public @Nullable Snapshot current() {
        SnapshotMetadata point = applied;
        return point.index() == 0 ? null : new Snapshot(point, NO_TREE);
    }

    /** Takes a snapshot at the applied index if one is due. The apply thread, between two groups of entries. */
    public void applied(long index, long term, ConfState confState) {
        applied = new SnapshotMetadata(confState, index, term);
        boolean mayCheckpoint = !writer.checkpointing();
        boolean cut = cutRequested && mayCheckpoint;
        if (writer.saving() || index <= snapshotIndex || !(cut || due(index))) {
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
            failed.accept(e);
            return;
        }
        CompletableFuture<Boolean> outcome = new CompletableFuture<>();
        var unused = outcome.whenComplete((saved, failure) -> {
            if (failure != null) {
                saveFailed(snapshot, failure);
            }
        });
        began(index);
        writer.begin(new Job(snapshot, new AtomicReference<>(json), cut, pinned, false, outcome));
    }

    /** Asks for a snapshot with a checkpoint, so that no member has to replay the entries before it. The apply thread. */
    public void cutLog() {
        cutRequested = true;
    }

    /** Tries again a cut that has met a snapshot in progress, because an idle cluster has no further entry for that. Any thread. */
    public void resumeCut(RaftLoop loop) {
        if (cutRequested) {
            loop.betweenApplies(() -> applied(applied.index(), applied.term(), applied.confState()));
        }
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
        if (writer.logCompleteFrom() > snapshot.index()) {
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
        applied = snapshot.metadata();
        checkpointRule.saved(log.bytesWritten());
        writer.installed(snapshot.metadata());
        if (checkpoints.newest() != snapshot.index()) {
            checkpointSoon(loop);
        }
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
            loop.betweenApplies(() -> beginCheckpoint(!store.get().durable(), false, outcome));
        });
    }

    /** Queues the deletion of old {@code .snap} files, and of the WAL segments that no reader may keep any longer. Any thread. */
    public void purgeSoon() {
        writer.purgeSoon();
    }

    /** Queues the deletion of the WAL's segments before the newest snapshot, for a member without checkpoints. Any thread. */
    public void releaseLogSoon() {
        writer.releaseLogSoon();
    }

    /** Waits for a snapshot in progress, for a bounded time. */
    @Override
    public void close() {
        closed = true;
        timer.close();
        writer.close();
    }

    /**
     * Ensures a recent checkpoint before the store switches to an engine that is not durable. Blocks until it is saved
     * or the watcher cancels. Must not be called on one of the member's executors.
     */
    public void checkpoint(RaftLoop loop, Watcher watcher) throws BackendException {
        checkpoint(loop, watcher, false);
    }

    /** Like {@link #checkpoint(RaftLoop, Watcher)}, but writes one at the applied index even if a recent one exists. */
    public void newCheckpoint(RaftLoop loop, Watcher watcher) throws BackendException {
        checkpoint(loop, watcher, true);
    }

    /** See {@link SnapshotWriter#deleteBefore}. */
    public CompletableFuture<Boolean> deleteBefore(long index) {
        return writer.deleteBefore(index);
    }

    /** The writer of the WAL. */
    public LogWriter log() {
        return log;
    }

    /** The committed entries that are kept for followers and for the backup. */
    public CommittedLog committed() {
        return committed;
    }

    private void checkpoint(RaftLoop loop, Watcher watcher, boolean anew) throws BackendException {
        new CheckpointWait(checkpoints, watcher, () -> closed).run(() -> {
            CompletableFuture<Boolean> outcome = new CompletableFuture<>();
            loop.betweenApplies(() -> beginCheckpoint(true, anew, outcome));
            return outcome;
        });
    }

    /**
     * Begins a checkpoint, unless a recent one exists and will do. The apply thread. The outcome is false if the caller must try
     * again: the log is being replayed, or a snapshot or a checkpoint is being saved.
     */
    private void beginCheckpoint(boolean required, boolean anew, CompletableFuture<Boolean> outcome) {
        SnapshotMetadata point = applied;
        boolean busy = writer.saving() || writer.checkpointing();
        PinnedState state = null;
        try {
            if (!busy && !anew && hasYoungCheckpoint()) {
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
        Snapshot newest = latest();
        boolean named = newest != null && newest.index() == point.index();
        began(point.index());
        writer.begin(new Job(
                point, new AtomicReference<>(named ? null : state.tree()), false, state.pinned(), required, outcome));
    }

    /** Whether a store that is not durable could be rebuilt quickly, from a checkpoint and the log after it. */
    private boolean hasYoungCheckpoint() throws IOException {
        long newest = checkpoints.newest();
        return newest > 0
                && newest >= writer.logCompleteFrom()
                && checkpointRule.coversVolatile()
                && !checkpoints.newestNeedsDigest();
    }
}
