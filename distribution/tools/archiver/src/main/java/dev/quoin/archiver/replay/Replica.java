package dev.quoin.archiver.replay;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.env.Clock;
import dev.quoin.api.env.Disk;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.archiver.store.Point;
import dev.quoin.archiver.store.RefusedException;
import dev.quoin.archiver.store.Snapshots;
import dev.quoin.archiver.store.Steps;
import dev.quoin.archiver.store.TemporaryDisk;
import dev.quoin.auth.BucketAuthStores;
import dev.quoin.backend.OfflineBackend;
import dev.quoin.env.SystemClock;
import dev.quoin.mvcc.KeyValueStores;
import dev.quoin.rpc.archive.LogEntry;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.mvccpb.KeyValue;
import dev.quoin.server.offline.Replay;
import dev.quoin.v2store.ReplicatedTrees;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A base snapshot in a temporary backend, and the entries that were applied to it. Only the key index is on the heap. One thread. */
public final class Replica implements AutoCloseable {

    /** A generous estimate for one revision of a key in the index. */
    private static final int INDEX_BYTES_PER_RECORD = 200;

    private static final int ENTRIES_PER_TXN = 256;

    private final StateStore store;
    private final Replay applier;
    private @Nullable StoreTxn txn;
    private long txnBytes;
    private Point point;

    /** @param directory an empty one, which the caller deletes */
    Replica(BackendSnapshot base, Point point, Path directory) throws IOException {
        requireHeap(base.count(Bucket.KEY) * INDEX_BYTES_PER_RECORD);
        this.point = point;
        Clock clock = new SystemClock();
        store = OfflineBackend.temporary(TemporaryDisk.DISK, TemporaryDisk.stores(), directory)
                .open(directory);
        try {
            applier = Replay.of(
                    base,
                    store,
                    KeyValueStores.offline(clock),
                    new BucketAuthStores(clock),
                    new ReplicatedTrees(clock).create());
        } catch (IOException | RuntimeException e) {
            store.close();
            throw e;
        }
    }

    private static void requireHeap(long bytes) throws RefusedException {
        if (bytes > Runtime.getRuntime().maxMemory() / 2) {
            throw new RefusedException("the key index needs a heap of at least " + ((bytes >> 19) + 1)
                    + " MiB; raise it with QUOIN_JAVA_OPTS=-Xmx, or the container's memory limit");
        }
    }

    public Point point() {
        return point;
    }

    public MvccStore keyValues() {
        endTxn();
        return applier.keyValues();
    }

    /** -1 before the first compaction. */
    long compactRevision() {
        return applier.keyValues().compactRevision();
    }

    InternalRaftRequest apply(LogEntry entry) throws IOException {
        long index = point.index() + 1;
        if (txn == null) {
            requireHeap(applier.keyValues().heapBytes() + (store.durable() ? 0 : store.sizeOnDisk()));
            txn = store.begin();
        }
        InternalRaftRequest request = applier.apply(txn, index, entry.getData());
        if (applier.mustReopen()) {
            endTxn();
            applier.reopen();
        }
        point = new Point(index, applier.keyValues().revision(), Math.max(point.time(), entry.getTime()));
        txnBytes += entry.getData().size();
        if (index % ENTRIES_PER_TXN == 0 || txnBytes > (1 << 20)) {
            endTxn();
        }
        return request;
    }

    /** Passes on what the last revision wrote. A deleted key has version 0. */
    public void changes(Consumer<KeyValue> each) throws IOException {
        for (long sub = 0; ; sub++) {
            byte[] tombstone = ByteBuffer.allocate(2 * Long.BYTES + 2)
                    .putLong(point.revision())
                    .put((byte) '_')
                    .putLong(sub)
                    .put((byte) 't')
                    .array();
            byte[] record = store.get(Bucket.KEY, Arrays.copyOf(tombstone, tombstone.length - 1));
            record = record == null ? store.get(Bucket.KEY, tombstone) : record;
            if (record == null) {
                return;
            }
            each.accept(KeyValue.parseFrom(record));
        }
    }

    /** Differs after each change of users, roles or whether authentication is enabled. */
    public ByteString authVersion() throws IOException {
        ByteString version = ByteString.EMPTY;
        for (String name : List.of("authEnabled", "authRevision")) {
            byte[] value = store.get(Bucket.AUTH, name.getBytes(StandardCharsets.UTF_8));
            version = value == null ? version : version.concat(ByteString.copyFrom(value));
        }
        return version;
    }

    /** Writes the state as a new snapshot file. */
    void save(Disk disk, Path file, Steps steps) throws IOException {
        endTxn();
        try (BackendSnapshot state = applier.pin(point.index())) {
            Snapshots.write(state, disk, file, steps);
        }
    }

    private void endTxn() {
        if (txn != null) {
            txn.end();
            txn = null;
            txnBytes = 0;
        }
    }

    @Override
    public void close() throws IOException {
        endTxn();
        applier.close();
        store.close();
    }
}
