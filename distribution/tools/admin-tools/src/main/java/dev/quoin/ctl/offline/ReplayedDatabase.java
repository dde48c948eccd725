package dev.quoin.ctl.offline;

import com.google.protobuf.UnsafeByteOperations;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.raft.Entry;
import dev.quoin.auth.BucketAuthStores;
import dev.quoin.backend.OfflineBackend;
import dev.quoin.mvcc.KeyValueStores;
import dev.quoin.server.offline.Replay;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A temporary copy of a database, to which entries of the WAL have been applied. Closing it deletes the copy. */
public final class ReplayedDatabase implements BackendSnapshot {
    private final BackendSnapshot result;
    private final Closeable resources;

    private ReplayedDatabase(BackendSnapshot result, Closeable resources) {
        this.result = result;
        this.resources = resources;
    }

    /**
     * Applies v3 requests to a copy of a database, which stays the caller's to close.
     *
     * @param entries at least one
     * @param directory an empty one for the copy; it is deleted with the result, or after a failure
     */
    public static BackendSnapshot of(OfflineMember member, BackendSnapshot base, List<Entry> entries, Path directory)
            throws IOException {
        Closeable resources = () -> member.disk().delete(directory);
        try {
            StateStore store = OfflineBackend.temporary(member.disk(), member.stores(), directory)
                    .open(directory);
            resources = inOrder(store::close, resources);
            Replay replay = Replay.of(
                    base,
                    store,
                    KeyValueStores.offline(member.clock()),
                    new BucketAuthStores(member.clock()),
                    member.v2Stores().create());
            resources = inOrder(replay::close, resources);
            for (Entry entry : entries) {
                StoreTxn txn = store.begin();
                try {
                    var unused = replay.apply(txn, entry.index(), UnsafeByteOperations.unsafeWrap(entry.data()));
                } finally {
                    txn.end();
                }
                if (replay.mustReopen()) {
                    replay.reopen();
                }
            }
            return new ReplayedDatabase(
                    replay.pin(entries.get(entries.size() - 1).index()), resources);
        } catch (IOException | RuntimeException | LinkageError e) {
            Closeable opened = resources;
            try (opened) {
                throw e;
            }
        }
    }

    private static Closeable inOrder(Closeable first, Closeable second) {
        return () -> {
            try (second) {
                first.close();
            }
        };
    }

    @Override
    public byte @Nullable [] get(Bucket bucket, byte[] key) throws BackendException {
        return result.get(bucket, key);
    }

    @Override
    public Cursor scan(Bucket bucket, byte[] from, byte @Nullable [] to) throws BackendException {
        return result.scan(bucket, from, to);
    }

    @Override
    public long count(Bucket bucket) throws BackendException {
        return result.count(bucket);
    }

    @Override
    public void close() {
        try (resources) {
            result.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
