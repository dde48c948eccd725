package dev.quoin.server.snapshot;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreFiles;
import dev.quoin.api.env.Clock;
import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.mvcc.IndexImage;
import dev.quoin.api.peer.PeerTransport;
import dev.quoin.api.peer.SnapshotCargo;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.snapshot.DatabaseImage;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.server.concurrent.MemberExecutors;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.raft.RaftLoop;
import java.io.IOException;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the state at the applied index to a follower for which Raft asks for a snapshot. All parts of the state must be
 * of that one index, so it is pinned on the apply thread between two groups of entries. The rest runs on a pool.
 *
 * <p>The state is sent as a bbolt file. If the follower's store has the same format as this one, the store's files and
 * key index are sent instead ({@link StoreStream}), which saves both the export and the import.
 */
public final class SnapshotSender implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSender.class);

    /** The most concurrent transfers. Each pins a state, and reads all of it. */
    private static final int UNDER_WAY_MAX = 2;

    /** A store's files are sent unless they exceed 2.5 times its records by this much, as they do after a long read. */
    private static final long UNUSED_BYTES_MAX = 64L << 20;

    private final PeerTransport transport;
    private final DatabaseImages images;
    private final Supplier<StateStore> store;
    private final StoreFormats formats;
    private final SnapshotTrees trees;
    private final MemberExecutors.Pool pool;
    private final Set<Long> receivers = new HashSet<>();
    private final TransferPauses pauses;
    private final RepeatedTransfers repeated;
    private @Nullable RaftLoop loop;
    private @Nullable Pinning pinning;
    private volatile Runnable afterReceipt = () -> {};

    /** Pins the state at the applied index; the apply thread. */
    @FunctionalInterface
    public interface Pinning {

        /** The pinned state, or null while the store is ahead of the applied index. */
        @Nullable
        PinnedState pin() throws IOException;
    }

    public SnapshotSender(
            PeerTransport transport,
            DatabaseImages images,
            Supplier<StateStore> store,
            StoreFormats formats,
            SnapshotTrees trees,
            Clock clock,
            MemberExecutors executors) {
        this.pauses = new TransferPauses(clock);
        this.repeated = new RepeatedTransfers(clock);
        this.transport = transport;
        this.images = images;
        this.store = store;
        this.formats = formats;
        this.trees = trees;
        this.pool = executors.pool("quoin-send-snapshot", UNDER_WAY_MAX, UNDER_WAY_MAX);
    }

    /** Sets the source of the state. Called once, before the executors start. */
    public void connect(RaftLoop raftLoop, Pinning state) {
        loop = raftLoop;
        pinning = state;
    }

    /** Sets a task that runs whenever a member has received a snapshot. It must not block. */
    public void afterReceipt(Runnable task) {
        afterReceipt = task;
    }

    /**
     * Sends the current state in place of the snapshot in Raft's SNAP message. If it cannot begin now, Raft asks again
     * after the next heartbeat. Raft's thread.
     */
    public void send(Message message) {
        if (!begin(message.to())) {
            loop().snapshotSent(message.to(), false);
            return;
        }
        if (store.get().fileFormat() == null || !hasCompactFiles()) {
            loop().betweenApplies(() -> pin(message, Optional.empty()));
        } else {
            var unused =
                    formats.of(message.to()).thenAccept(format -> loop().betweenApplies(() -> pin(message, format)));
        }
    }

    /** Records the end of a transfer, successful or not. Any thread. */
    public void ended(long receiver, boolean received) {
        synchronized (this) {
            if (!receivers.remove(receiver)) {
                return;
            }
            String reason = repeated.ended(receiver, received);
            if (received) {
                pauses.succeeded(receiver);
            } else {
                LOG.atWarn()
                        .addKeyValue("remote-peer-id", MemberIds.hex(receiver))
                        .addKeyValue("reason", reason)
                        .addKeyValue("retry-after", pauses.failed(receiver).toSeconds() + "s")
                        .log("a member cannot catch up until it has received a snapshot");
            }
        }
        if (received) {
            afterReceipt.run();
        }
    }

    /** Returns which members do not catch up by their snapshots and why, or the empty string. Any thread. */
    public synchronized String problem() {
        return repeated.problem();
    }

    @Override
    public void close() {
        pool.close();
    }

    private synchronized boolean begin(long receiver) {
        boolean begins = receivers.size() < UNDER_WAY_MAX && pauses.allow(receiver) && receivers.add(receiver);
        if (begins) {
            repeated.began(receiver);
        }
        return begins;
    }

    private synchronized void readFailed(long receiver, Throwable why) {
        repeated.readFailed(receiver, String.valueOf(why.getMessage()));
    }

    /** The transport reports only that a transfer has failed, so this records why the store could not be read. */
    private PinnedCargo.Content watched(long receiver, PinnedCargo.Content content) {
        return (target, progress) -> {
            try {
                content.writeTo(target, progress);
            } catch (BackendException e) {
                readFailed(receiver, e);
                throw e;
            }
        };
    }

    /** The receiver's disk and the link would otherwise have to take what a long read has kept. */
    private boolean hasCompactFiles() {
        return store.get().sizeOnDisk() <= store.get().sizeInUse() / 2 * 5 + UNUSED_BYTES_MAX;
    }

    private void pin(Message message, Optional<String> format) {
        PinnedState state;
        try {
            state = Objects.requireNonNull(pinning, "not connected").pin();
        } catch (IOException e) {
            failed(message, e);
            return;
        }
        if (state == null) {
            failed(message, null);
        } else if (!pool.execute(() -> prepare(message, state, format))) {
            state.pinned().close();
            failed(message, null);
        }
    }

    /** Writes the v2 tree to a file first, so that a slow follower does not keep the tree's old nodes on the heap. */
    private void prepare(Message message, PinnedState state, Optional<String> format) {
        AtomicReference<@Nullable StoredBytes> spooled = new AtomicReference<>();
        SafeCaller.run(
                () -> {
                    StoredBytes tree = trees.spool(state.tree());
                    spooled.set(tree);
                    SnapshotCargo cargo = cargo(message.to(), state, format, tree);
                    LOG.atInfo()
                            .addKeyValue("snapshot-index", state.point().index())
                            .addKeyValue("remote-peer-id", MemberIds.hex(message.to()))
                            .addKeyValue("bytes", cargo.size())
                            .addKeyValue("form", cargo.mediaType())
                            .log("sending merged snapshot");
                    transport.sendSnapshot(message.withSnapshot(new Snapshot(state.point(), new byte[0])), tree, cargo);
                },
                e -> {
                    Optional.ofNullable(spooled.get()).ifPresent(StoredBytes::discard);
                    state.pinned().close();
                    failed(message, e);
                });
    }

    /** The store's files and key index if the receiver has their format; else a bbolt file, which is what etcd sends. */
    private SnapshotCargo cargo(long receiver, PinnedState state, Optional<String> format, StoredBytes tree)
            throws IOException {
        BackendSnapshot pinned = state.pinned();
        StoreFiles files = format.isPresent() ? pinned.files() : null;
        if (files != null && files.format().equals(format.get())) {
            IndexImage index = state.index();
            PinnedCargo.Content stream = (target, progress) -> StoreStream.write(files, index, target, progress);
            return new PinnedCargo(StoreStream.MEDIA_TYPE, files.size(), watched(receiver, stream), pinned, tree);
        }
        DatabaseImage image = images.prepare(pinned);
        return new PinnedCargo(SnapshotCargo.DATABASE, image.size(), watched(receiver, image::writeTo), pinned, tree);
    }

    private void failed(Message message, @Nullable Throwable why) {
        LOG.atWarn()
                .setCause(why)
                .addKeyValue("remote-peer-id", MemberIds.hex(message.to()))
                .log("no snapshot can be sent now");
        if (why instanceof BackendException) {
            readFailed(message.to(), why);
        }
        ended(message.to(), false);
        loop().snapshotSent(message.to(), false);
    }

    private RaftLoop loop() {
        return Objects.requireNonNull(loop, "not connected");
    }
}
