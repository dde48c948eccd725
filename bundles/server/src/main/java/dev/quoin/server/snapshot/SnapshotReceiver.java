package dev.quoin.server.snapshot;

import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.peer.SnapshotSink;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.server.loop.MemberExecutors;
import dev.quoin.server.loop.RaftLoop;
import dev.quoin.server.membership.MemberIds;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes snapshots that other members send. A bbolt file is read as a whole once before Raft hears of it: what is damaged is
 * refused while the sender can still be told, and not found out when there is no way back.
 */
public final class SnapshotReceiver implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotReceiver.class);
    private static final int WAITING_MAX = 2;

    private final ReceivedDatabases databases;
    private final SnapshotTrees trees;
    private final RaftLoop loop;
    private final MemberExecutors.Pool pool;

    public SnapshotReceiver(
            ReceivedDatabases databases, SnapshotTrees trees, RaftLoop loop, MemberExecutors executors) {
        this.databases = databases;
        this.trees = trees;
        this.loop = loop;
        this.pool = executors.pool("quoin-receive-snapshot", 1, WAITING_MAX);
    }

    /** Where a state goes that comes in. Any thread. */
    public SnapshotSink sink(String mediaType) {
        return databases.sink(mediaType);
    }

    /** Keeps the v2 tree of a snapshot that comes in. A thread that may wait for the disk. */
    public StoredBytes keep(InputStream tree) throws IOException {
        return trees.spool(tree::transferTo);
    }

    /** Any thread; {@code done} runs on one of this class's own, or at once where too many wait. */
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

    private void take(
            Message message, Snapshot snapshot, StoredBytes tree, Path state, Consumer<@Nullable Throwable> done) {
        try {
            databases.accept(state, snapshot.index());
        } catch (IOException | RuntimeException | LinkageError e) {
            LOG.atWarn()
                    .setCause(e)
                    .addKeyValue("remote-snapshot-sender-id", MemberIds.hex(message.from()))
                    .addKeyValue("incoming-snapshot-index", snapshot.index())
                    .log("refused a snapshot's database: " + e.getMessage());
            tree.discard();
            done.accept(e);
            return;
        }
        LOG.atInfo()
                .addKeyValue("remote-snapshot-sender-id", MemberIds.hex(message.from()))
                .addKeyValue("incoming-snapshot-index", snapshot.index())
                .log("received and saved database snapshot");
        trees.received(snapshot.index(), tree);
        done.accept(loop.receive(message) ? null : new IOException("too many queued messages"));
    }
}
