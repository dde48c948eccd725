package dev.quoin.server.snapshot;

import dev.quoin.api.env.ByteSource;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.server.config.DataDirectory;
import java.io.IOException;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps the v2 trees of sent and received snapshots in files, off the heap. Raft gets a received snapshot without its
 * tree, which stays here until the snapshot is installed. Any thread that may wait for the disk.
 */
public final class SnapshotTrees {

    private final DataDirectory directory;
    private final Disk disk;
    private final AtomicLong files = new AtomicLong();
    private final NavigableMap<Long, StoredBytes> received = new ConcurrentSkipListMap<>(Long::compareUnsigned);

    public SnapshotTrees(DataDirectory directory, Disk disk) {
        this.directory = directory;
        this.disk = disk;
    }

    /** Writes a tree to a temporary file, which the caller discards. The next start deletes those that are left. */
    StoredBytes spool(ByteSource json) throws IOException {
        String name = ReceivedDatabases.UNFINISHED + files.incrementAndGet() + ".tree";
        return TreeFile.write(disk, directory.snap().resolve(name), json);
    }

    /**
     * Keeps the tree of a received snapshot. An earlier tree for the same index takes precedence, because it may be in
     * use.
     */
    void received(long index, StoredBytes json) {
        if (received.putIfAbsent(index, json) != null) {
            json.discard();
        }
    }

    /** The tree of a snapshot that Raft has accepted. */
    public StoredBytes of(Snapshot snapshot) throws IOException {
        StoredBytes json = received.get(snapshot.index());
        if (json == null) {
            throw new IOException("the v2 tree of the snapshot at index " + snapshot.index() + " was not received");
        }
        return json;
    }

    /** Discards the trees of the snapshots up to an index. */
    void discardUpTo(long index) {
        NavigableMap<Long, StoredBytes> old = received.headMap(index, true);
        for (var entry = old.pollFirstEntry(); entry != null; entry = old.pollFirstEntry()) {
            entry.getValue().discard();
        }
    }
}
