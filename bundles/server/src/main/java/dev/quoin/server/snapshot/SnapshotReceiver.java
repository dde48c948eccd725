package dev.quoin.server.snapshot;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.peer.SnapshotSink;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.v2store.V2Stores;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.server.concurrent.MemberExecutors;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.StoredMembership;
import dev.quoin.server.raft.RaftLoop;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives the snapshots of other members. A bbolt file is read completely before Raft gets the SNAP message. So a
 * damaged file is refused while the sender can still retry, and before Raft has discarded the log for it.
 */
public final class SnapshotReceiver implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotReceiver.class);
    private static final int WAITING_MAX = 2;

    private final ReceivedDatabases databases;
    private final SpareCopies spare;
    private final SnapshotTrees trees;
    private final V2Stores v2stores;
    private final SnapshotChecks checks;
    private final Consumer<Throwable> fatal;
    private final RaftLoop loop;
    private final MemberExecutors.Pool pool;
    private volatile @Nullable Failure failure;

    /** Why a snapshot was not saved, and the commit index at that time. */
    private record Failure(String reason, long committed) {}

    /** @param fatal stops the member */
    public SnapshotReceiver(
            ReceivedDatabases databases,
            SpareCopies spare,
            SnapshotTrees trees,
            V2Stores v2stores,
            SnapshotChecks checks,
            RaftLoop loop,
            MemberExecutors executors,
            Consumer<Throwable> fatal) {
        this.checks = checks;
        this.fatal = fatal;
        this.databases = databases;
        this.spare = spare;
        this.trees = trees;
        this.v2stores = v2stores;
        this.loop = loop;
        this.pool = executors.pool("quoin-receive-snapshot", 1, WAITING_MAX);
    }

    /** The sink for an incoming database of this media type. Any thread. */
    public SnapshotSink sink(String mediaType) {
        return new WatchedSink(databases.sink(mediaType), spare, this::failed);
    }

    /** Why the last snapshot was not saved, until the member has got any further; else the empty string. Any thread. */
    public String problem() {
        Failure last = failure;
        return last == null || loop.committed() > last.committed()
                ? ""
                : "cannot save the leader's snapshot: " + last.reason();
    }

    private void failed(Throwable why) {
        failure = new Failure(String.valueOf(why.getMessage()), loop.committed());
    }

    /** Writes the v2 tree of an incoming snapshot to a file. A thread that may wait for the disk. */
    public StoredBytes keep(InputStream tree) throws IOException {
        return trees.spool(tree::transferTo);
    }

    /**
     * Checks a received snapshot and passes it to Raft. Any thread. {@code done} runs on this class's pool, or on the
     * caller's thread if the snapshot is refused at once.
     */
    public void receive(Message message, StoredBytes tree, Path state, Consumer<@Nullable Throwable> done) {
        Snapshot snapshot = message.snapshot();
        if (snapshot == null || snapshot.index() == 0) {
            tree.discard();
            done.accept(new IOException("the message holds no snapshot"));
        } else if (!pool.execute(() -> take(message, snapshot, tree, state, done))) {
            tree.discard();
            done.accept(new IOException("too many concurrent incoming snapshots"));
        }
    }

    @Override
    public void close() {
        pool.close();
    }

    /** Returns the snapshot's tree, which is made from the database if the sender has left it out. */
    private StoredBytes checkedTree(StoredBytes sent, Path state) throws IOException {
        try {
            if (!StoredMembership.lacksTree(sent)) {
                checks.checkTree(sent);
                return sent;
            }
            // The .snap file gets this tree, so a restart need not know that the snapshot had none.
            try (BackendSnapshot database = databases.read(state)) {
                sent.discard();
                return trees.spool(
                        StoredMembership.read(database).fill(v2stores.create()).snapshot());
            }
        } catch (IOException | RuntimeException e) {
            databases.refuse(state);
            throw e;
        }
    }

    private void take(
            Message message, Snapshot snapshot, StoredBytes sent, Path state, Consumer<@Nullable Throwable> done) {
        AtomicReference<StoredBytes> tree = new AtomicReference<>(sent);
        boolean accepted = SafeCaller.run(
                () -> {
                    tree.set(checkedTree(sent, state));
                    spare.makeRoom(databases.bytesToInstall(state));
                    databases.accept(state, snapshot.index());
                },
                e -> {
                    LOG.atWarn()
                            .setCause(e)
                            .addKeyValue("remote-snapshot-sender-id", MemberIds.hex(message.from()))
                            .addKeyValue("incoming-snapshot-index", snapshot.index())
                            .log("refused a snapshot's database: " + e.getMessage());
                    failed(e);
                    Objects.requireNonNull(tree.get()).discard();
                    done.accept(e);
                    // Raft ignores a snapshot that is outdated or from an earlier term, so such a one is no reason to
                    // stop.
                    if (e instanceof RefusedStateException
                            && snapshot.index() > loop.committed()
                            && message.term() >= loop.term()) {
                        fatal.accept(e);
                    }
                });
        if (!accepted) {
            return;
        }
        LOG.atInfo()
                .addKeyValue("remote-snapshot-sender-id", MemberIds.hex(message.from()))
                .addKeyValue("incoming-snapshot-index", snapshot.index())
                .log("received and saved database snapshot");
        trees.received(snapshot.index(), Objects.requireNonNull(tree.get()));
        done.accept(loop.receive(message) ? null : new IOException("too many queued messages"));
    }
}
