package dev.quoin.archiver.follow;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Point;
import dev.quoin.archiver.store.Segments;
import dev.quoin.rpc.archive.LogBatch;
import dev.quoin.rpc.archive.LogSegment;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Collects batches into segments, and merges small segments so that their number follows the size of the log. One thread. */
final class SegmentWriter {

    /** Before compression. */
    static final int SEGMENT_BYTES = 8 << 20;

    static final int PARTS_MAX = 100;

    private final ArchiveStore store;
    private final Owner owner;
    private final LogSegment.Builder pending = LogSegment.newBuilder();
    private long pendingBytes;
    private Point received;
    private Point stored;

    /** The small segments since the last merge, and their content. */
    private final List<ArchiveFile> parts = new ArrayList<>();

    private ByteString merged = ByteString.EMPTY;
    private long mergedBytes;

    /** @param start the state before the first entry that will be added */
    SegmentWriter(ArchiveStore store, Owner owner, Point start) {
        this.store = store;
        this.owner = owner;
        pending.setClusterId(owner.clusterId());
        received = start;
        stored = start;
    }

    void add(LogBatch batch) {
        int count = batch.getEntriesCount();
        if (count > 0) {
            pending.addBatches(batch);
            pendingBytes += batch.getSerializedSize();
            received = received.max(new Point(
                    batch.getLast().getIndex(),
                    batch.getRevision(),
                    batch.getEntries(count - 1).getTime()));
        }
    }

    boolean full() {
        return pendingBytes >= SEGMENT_BYTES;
    }

    long receivedRevision() {
        return received.revision();
    }

    Point stored() {
        return stored;
    }

    /** Stores what was added. After a failure it can be called again. */
    void flush() throws IOException {
        if (pendingBytes == 0) {
            return;
        }
        byte[] encoded = Segments.encode(pending.build());
        ArchiveFile file = owner.file(ArchiveFile.Kind.LOG, stored.index() + 1, received);
        store.put(file.name(), new ByteArrayInputStream(encoded), encoded.length);
        long bytes = pendingBytes;
        stored = received;
        pending.clearBatches();
        pendingBytes = 0;
        if (bytes >= SEGMENT_BYTES / 8) {
            merge();
        } else {
            parts.add(file);
            merged = merged.concat(UnsafeByteOperations.unsafeWrap(encoded));
            mergedBytes += bytes;
            if (parts.size() >= PARTS_MAX || mergedBytes >= SEGMENT_BYTES) {
                merge();
            }
        }
    }

    private void merge() throws IOException {
        List<ArchiveFile> small = List.copyOf(parts);
        ByteString content = merged;
        parts.clear();
        merged = ByteString.EMPTY;
        mergedBytes = 0;
        if (small.size() > 1) {
            ArchiveFile last = small.get(small.size() - 1);
            ArchiveFile whole = owner.file(ArchiveFile.Kind.LOG, small.get(0).first(), last.end());
            store.put(whole.name(), content.newInput(), content.size());
            for (ArchiveFile part : small) {
                store.delete(part.name());
            }
        }
    }
}
