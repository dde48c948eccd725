package dev.quoin.archiver.follow;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.Point;
import dev.quoin.archiver.store.Segments;
import dev.quoin.archiver.store.Timeline;
import dev.quoin.rpc.archive.LogBatch;
import dev.quoin.rpc.archive.LogSegment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects batches into segments, and merges small segments so that their number follows the size of the log. One
 * thread.
 *
 * <p>A segment is written every two seconds or 8 MiB, if there are new entries. Those below 4 MiB are merged by
 * concatenating up to 100 or 8 MiB of them, and are then deleted. So segments overlap if the archiver is killed in
 * between.
 */
final class SegmentWriter {

    /** Before compression. */
    static final int SEGMENT_BYTES = 8 << 20;

    /** A segment of this size is encoded through a file instead of the heap, and is not merged. */
    private static final int LARGE_BYTES = SEGMENT_BYTES / 2;

    static final int PARTS_MAX = 100;

    private final Spool spool;
    private final MergedParts replaced;
    private final Owner owner;
    private final LogSegment.Builder pending = LogSegment.newBuilder();
    private long pendingBytes;
    private Point received;
    private Point flushed;

    /** The small segments since the last merge, and their content. */
    private final List<ArchiveFile> parts = new ArrayList<>();

    private ByteString merged = ByteString.EMPTY;
    private long mergedBytes;

    /** @param start the state before the first entry that will be added */
    SegmentWriter(Spool spool, MergedParts replaced, Owner owner, Point start) {
        this.spool = spool;
        this.replaced = replaced;
        this.owner = owner;
        pending.setClusterId(owner.clusterId());
        received = start;
        flushed = start;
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

    boolean isEmpty() {
        return pendingBytes == 0;
    }

    boolean full() {
        return pendingBytes >= SEGMENT_BYTES;
    }

    long receivedRevision() {
        return received.revision();
    }

    Point flushed() {
        return flushed;
    }

    /**
     * Passes what was added to the spool. After a failure it can be called again.
     *
     * @param request the last one up to the last entry
     */
    void flush(Timeline.@Nullable Request request) throws IOException {
        if (pendingBytes == 0) {
            return;
        }
        ArchiveFile file = owner.file(ArchiveFile.Kind.LOG, flushed.index() + 1, received, request);
        if (pendingBytes >= LARGE_BYTES) {
            spool.putThroughFile(file, owner.key(), out -> Segments.encode(pending.build(), out));
        } else {
            ByteString encoded = UnsafeByteOperations.unsafeWrap(Segments.encode(pending.build()));
            // During an outage a merge would take the room in the spool twice.
            boolean merging = replaced.canDelete() && !spool.failing();
            spool.put(file, owner.key(), encoded);
            if (merging) {
                if (!partsReachTheEnd()) {
                    forgetParts();
                }
                parts.add(file);
                merged = merged.concat(encoded);
                mergedBytes += pendingBytes;
            }
        }

        flushed = received;
        pending.clearBatches();
        pendingBytes = 0;
    }

    boolean mergeIsDue() {
        return !partsReachTheEnd() || parts.size() >= PARTS_MAX || mergedBytes >= SEGMENT_BYTES;
    }

    /**
     * Call it only after queuing a manifest that names the last segment. An archiver that takes over then finds all the parts, and so
     * does not ignore the file that replaces them.
     */
    void mergeIfDue() throws IOException {
        if (!mergeIsDue()) {
            return;
        }
        List<ArchiveFile> small = List.copyOf(parts);
        ByteString content = merged;
        forgetParts();
        if (small.size() > 1) {
            ArchiveFile last = small.get(small.size() - 1);
            ArchiveFile whole = owner.file(ArchiveFile.Kind.LOG, small.get(0).first(), last.end(), last.request());
            spool.put(whole, owner.key(), content);
            replaced.delete(small);
        }
    }

    private boolean partsReachTheEnd() {
        return parts.isEmpty() || parts.get(parts.size() - 1).last() == flushed.index();
    }

    private void forgetParts() {
        parts.clear();
        merged = ByteString.EMPTY;
        mergedBytes = 0;
    }
}
