package dev.quoin.archiver.follow;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Point;
import dev.quoin.archiver.store.Segments;
import dev.quoin.archiver.store.Timeline;
import dev.quoin.rpc.archive.LogBatch;
import dev.quoin.rpc.archive.LogSegment;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects batches into segments, and merges small segments so that their number follows the size of the log. One thread. */
final class SegmentWriter {

    /** Before compression. */
    static final int SEGMENT_BYTES = 8 << 20;

    /** A segment of this size is encoded through a file instead of the heap, and is not merged. */
    private static final int LARGE_BYTES = SEGMENT_BYTES / 2;

    static final int PARTS_MAX = 100;

    private final ArchiveStore store;
    private final Destination destination;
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
    SegmentWriter(ArchiveStore store, Destination destination, Owner owner, Point start) {
        this.store = store;
        this.destination = destination;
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

    /**
     * Stores what was added. After a failure it can be called again.
     *
     * @param request the last one up to the last entry
     */
    void flush(Timeline.@Nullable Request request) throws IOException {
        if (pendingBytes == 0) {
            return;
        }
        ArchiveFile file = owner.file(ArchiveFile.Kind.LOG, stored.index() + 1, received, request);
        if (pendingBytes >= LARGE_BYTES) {
            putThroughFile(file);
        } else {
            ByteString encoded = UnsafeByteOperations.unsafeWrap(Segments.encode(pending.build()));
            owner.put(store, file, encoded.newInput());
            if (!partsReachTheEnd()) {
                forgetParts();
            }
            parts.add(file);
            merged = merged.concat(encoded);
            mergedBytes += pendingBytes;
        }
        stored = received;
        pending.clearBatches();
        pendingBytes = 0;
    }

    private void putThroughFile(ArchiveFile file) throws IOException {
        Path encoded = destination.newFile();
        try {
            Segments.encode(pending.build(), Files.newOutputStream(encoded));
            try (InputStream content = Files.newInputStream(encoded)) {
                owner.put(store, file, content);
            }
        } finally {
            Files.deleteIfExists(encoded);
        }
    }

    /**
     * Call it only once the manifest names the last segment. An archiver that takes over then finds all the parts, and so
     * does not ignore the file that replaces them.
     */
    void mergeIfDue() throws IOException {
        if (partsReachTheEnd() && parts.size() < PARTS_MAX && mergedBytes < SEGMENT_BYTES) {
            return;
        }
        List<ArchiveFile> small = List.copyOf(parts);
        ByteString content = merged;
        forgetParts();
        if (small.size() > 1) {
            ArchiveFile last = small.get(small.size() - 1);
            ArchiveFile whole = owner.file(ArchiveFile.Kind.LOG, small.get(0).first(), last.end(), last.request());
            owner.put(store, whole, content.newInput());
            for (ArchiveFile part : small) {
                store.delete(part.name());
            }
        }
    }

    private boolean partsReachTheEnd() {
        return parts.isEmpty() || parts.get(parts.size() - 1).last() == stored.index();
    }

    private void forgetParts() {
        parts.clear();
        merged = ByteString.EMPTY;
        mergedBytes = 0;
    }
}
