package dev.quoin.server.snapshot;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.env.ByteSource;
import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.server.concurrent.MemberExecutors;
import dev.quoin.server.config.FreeSpace;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.SnapshotSettings;
import dev.quoin.server.raft.CommittedLog;
import dev.quoin.server.raft.LogWriter;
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
 * Writes snapshots and checkpoints, and deletes what they replace. A checkpoint may take minutes, so it has its own thread, and
 * snapshots go on meanwhile.
 *
 * <p>This order is safe against a crash at any point: sync the store and the {@code .snap} file; write the WAL's
 * snapshot record; write the checkpoint, if one is due; release WAL segments.
 */
final class SnapshotWriter implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotWriter.class);
    private static final byte[] NO_TREE = {};
    private static final int WAITING_MAX = 100;

    private final SnapshotSettings settings;
    private final MemberDependencies dependencies;
    private final Supplier<StateStore> store;
    private final Checkpoints checkpoints;
    private final LogWriter log;
    private final CommittedLog committed;
    private final LogRelease release;
    private final CheckpointSaver checkpointSaver;
    private final Consumer<Throwable> failed;
    private final MemberExecutors.Pool worker;
    private final MemberExecutors.Pool checkpointWorker;

    /** At most one purge waits, so that purges cannot fill the worker's queue while the disk is slow. */
    private final AtomicBoolean purgeQueued = new AtomicBoolean();

    /** The log has all entries after this index. */
    private volatile long logCompleteFrom;

    private volatile @Nullable Snapshot latest;
    private volatile boolean saving;

    /** Set from the pinning of a checkpoint's state on. Until it is cleared, no WAL segment or {@code .snap} file is spare. */
    private volatile boolean checkpointing;

    SnapshotWriter(
            SnapshotSettings settings,
            MemberDependencies dependencies,
            Supplier<StateStore> store,
            Checkpoints checkpoints,
            CheckpointRule checkpointRule,
            LogWriter log,
            WalSource readers,
            SnapshotMetadata start,
            Consumer<Throwable> failed) {
        this.settings = settings;
        this.dependencies = dependencies;
        this.store = store;
        this.checkpoints = checkpoints;
        this.log = log;
        this.failed = failed;
        this.logCompleteFrom = start.index();
        this.latest = start.index() == 0 ? null : new Snapshot(start, NO_TREE);
        this.committed = readers.log();
        this.release = new LogRelease(
                log,
                readers,
                checkpoints,
                store,
                new FreeSpace(dependencies.disk(), settings.directory()),
                settings.maxWals());
        this.checkpointSaver = new CheckpointSaver(
                checkpoints, checkpointRule, store, log, new FreeSpace(dependencies.disk(), settings.directory()));
        this.worker = dependencies.executors().pool("quoin-snapshot", 1, WAITING_MAX);
        this.checkpointWorker = dependencies.executors().pool("quoin-checkpoint-writer", 1, 1);
    }

    @Nullable
    Snapshot latest() {
        return latest;
    }

    boolean saving() {
        return saving;
    }

    boolean checkpointing() {
        return checkpointing;
    }

    long logCompleteFrom() {
        return logCompleteFrom;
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
    record Job(
            SnapshotMetadata point,
            AtomicReference<@Nullable ByteSource> json,
            boolean cut,
            @Nullable BackendSnapshot pinned,
            boolean required,
            CompletableFuture<Boolean> outcome) {}

    /** Begins a job. Neither a snapshot nor, for a job with a checkpoint, a checkpoint may be under way. The apply thread. */
    void begin(Job job) {
        saving = true;
        if (job.pinned() != null) {
            checkpointing = true;
        }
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

    /** Continues from an installed snapshot of the leader. The apply thread. */
    void installed(SnapshotMetadata snapshot) {
        logCompleteFrom = snapshot.index();
        latest = new Snapshot(snapshot, NO_TREE);
        releaseSoon(snapshot.index());
        purgeSoon();
    }

    /** Deletes the segments that end before an index, and the {@code .snap} files before the newest checkpoint. Any thread. */
    CompletableFuture<Boolean> deleteBefore(long index) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        Runnable task = () -> SafeCaller.run(
                () -> {
                    long checkpoint = checkpoints.newest();
                    if (checkpoint < index) {
                        throw new IOException("a snapshot from the leader has taken the place of the new checkpoint");
                    }
                    release.allBefore(index);
                    dependencies.snapshots().purge(settings.directory().snap(), 1, checkpoint);
                    done.complete(true);
                },
                done::completeExceptionally);
        if (!worker.execute(task)) {
            done.completeExceptionally(new IOException("the member is stopping, or its disk is too slow"));
        }
        return done;
    }

    void releaseLogSoon() {
        Snapshot newest = latest;
        if (newest != null && !checkpointing) {
            releaseSoon(newest.index());
        }
    }

    private void releaseSoon(long index) {
        worker.execute(() -> SafeCaller.run(() -> release.upTo(index), failed::accept));
    }

    void purgeSoon() {
        Runnable task = () -> {
            purgeQueued.set(false);
            if (!checkpointing) {
                releaseUnheld();
                purge();
            }
        };
        if (purgeQueued.compareAndSet(false, true) && !worker.execute(task)) {
            purgeQueued.set(false);
        }
    }

    /** A disk may become short, and a hold may end, while no write causes a snapshot. */
    private void releaseUnheld() {
        Snapshot newest = latest;
        try {
            if (newest != null) {
                release.afterSnapshot(newest.index(), true);
            }
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("failed to purge WAL segments");
        }
    }

    private void purge() {
        try {
            dependencies.snapshots().purge(settings.directory().snap(), settings.maxSnapshots(), checkpoints.newest());
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("failed to purge snapshot files");
        }
    }

    @Override
    public void close() {
        worker.close();
        checkpointWorker.close();
    }
}
