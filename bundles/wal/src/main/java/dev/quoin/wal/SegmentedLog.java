package dev.quoin.wal;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.wal.LogContent;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WalException;
import dev.quoin.api.wal.WriteAheadLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An open log: appends to its newest segment and holds the files, and with them the locks, of those still needed. */
final class SegmentedLog implements WriteAheadLog {

    private static final Logger LOG = LoggerFactory.getLogger(SegmentedLog.class);
    private static final long SLOW_SYNC_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final WalContext context;
    private final Path directory;
    private final byte[] metadata;
    private final SegmentWriter writer;
    private final NextSegment next;

    /** Oldest first; the last is written to. */
    private final List<OpenSegment> segments;

    /** The files from which the content's entries are read that are not on the heap. */
    private final SegmentFiles replayed;

    /** The last argument of {@link #release}; {@link #purge(int)} reads it on its own thread. */
    private volatile long released;

    private @Nullable LogContent content;
    private HardState hardState;
    private SnapshotMark mark;
    private long lastIndex;
    private long meteredBytes;
    private boolean reserved;
    private boolean usable = true;
    private boolean open = true;

    /**
     * Takes over open segments.
     *
     * @param writer stands behind the last record of the last segment
     * @param content what they held, for {@link #takeContent()}
     * @param end how far they reach
     */
    SegmentedLog(
            WalContext context,
            Path directory,
            List<OpenSegment> segments,
            SegmentFiles replayed,
            SegmentWriter writer,
            LogContent content,
            LogEnd end) {
        this.context = context;
        this.directory = directory;
        this.segments = new ArrayList<>(segments);
        this.replayed = replayed;
        this.writer = writer;
        this.content = content;
        this.metadata = content.metadata();
        this.hardState = content.hardState();
        this.mark = end.mark();
        this.lastIndex = end.index();
        this.next = new NextSegment(context, directory);
    }

    @Override
    public LogContent takeContent() {
        LogContent taken = content;
        if (taken == null) {
            throw new IllegalStateException("the content was taken before");
        }
        content = null;
        return taken;
    }

    @Override
    public void save(HardState state, List<Entry> entries) throws IOException {
        if (state.isEmpty() && entries.isEmpty()) {
            return;
        }
        boolean durable = !entries.isEmpty()
                || (!state.isEmpty() && (state.term() != hardState.term() || state.vote() != hardState.vote()));
        beginWriting();
        // Not when the log is opened, because tools open it only to read.
        if (!reserved) {
            reserveSpace();
        }
        for (Entry entry : entries) {
            if (entry.index() > lastIndex + 1) {
                throw new IllegalArgumentException("entry " + entry + " after entry " + lastIndex);
            }
            writer.entry(entry);
            lastIndex = entry.index();
        }
        if (!state.isEmpty()) {
            if (state.commit() > lastIndex) {
                throw new IllegalArgumentException("commit " + state.commit() + " beyond last entry " + lastIndex);
            }
            writer.hardState(state);
            hardState = state;
        }
        if (writer.end() >= context.segmentBytes()) {
            cut();
        } else if (durable) {
            syncWritten();
            if (writer.end() >= context.segmentBytes() / 2 && writer.wantsZeros()) {
                next.prepare();
            }
        } else {
            writer.flush();
        }
        usable = true;
    }

    /** Lets the disk reserve the rest of the current segment and the next one. The log also works without that. */
    private void reserveSpace() {
        reserved = true;
        OpenSegment tail = segments.get(segments.size() - 1);
        try {
            if (tail.file().reserve(tail.name().in(directory), writer.end())) {
                next.reserve();
            }
        } catch (IOException e) {
            LOG.warn("failed to reserve space for the WAL; trying again with its next segment", e);
        }
    }

    @Override
    public void saveMark(SnapshotMark saved) throws IOException {
        beginWriting();
        writer.mark(saved);
        lastIndex = Math.max(lastIndex, saved.index());
        mark = saved.index() < mark.index() ? mark : saved;
        syncWritten();
        usable = true;
    }

    @Override
    public void sync() throws IOException {
        beginWriting();
        CompletableFuture<Long> request = context.cuts().remove(directory);
        if (request == null || request.isDone()) {
            syncWritten();
        } else {
            // The prepared file was created before the request.
            next.discard();
            cut();
            request.complete(lastIndex + 1);
        }
        usable = true;
    }

    /** Until the write has succeeded it is unknown what is durable, so a failure leaves the log unusable. */
    private void beginWriting() throws WalException {
        if (!usable || !open) {
            throw new WalException(directory + ": the WAL is closed, or an earlier write to it failed");
        }
        usable = false;
    }

    private void syncWritten() throws IOException {
        long writing = context.clock().nanos();
        writer.flush();
        long start = context.clock().nanos();
        context.meter().wrote(writer.appendedBytes() - meteredBytes, start - writing);
        meteredBytes = writer.appendedBytes();
        writer.sync();
        synced(start);
    }

    private void synced(long start) {
        long took = context.clock().nanos() - start;
        context.meter().synced(took);
        if (took > SLOW_SYNC_NANOS) {
            LOG.atWarn()
                    .addKeyValue("took", Duration.ofNanos(took))
                    .addKeyValue("expected-duration", Duration.ofNanos(SLOW_SYNC_NANOS))
                    .log("slow fdatasync");
        }
    }

    /**
     * Ends the current segment and begins the next. The new one gets its name only when its head is durable, so that a
     * crash leaves either no new segment or a whole head.
     */
    private void cut() throws IOException {
        OpenSegment tail = segments.get(segments.size() - 1);
        writer.flush();
        tail.file().truncate(writer.end());
        syncWritten();
        NextSegment.Prepared prepared = next.take();
        SegmentName name = new SegmentName(tail.name().sequence() + 1, lastIndex + 1);
        segments.add(new OpenSegment(name, prepared.file()));
        writer.continueIn(prepared.file(), prepared.zerosTo());
        writer.crc();
        writer.metadata(metadata);
        if (!hardState.isEmpty()) {
            writer.hardState(hardState);
        }
        syncWritten();
        context.disk().rename(prepared.path(), name.in(directory));
        long start = context.clock().nanos();
        context.disk().syncDirectory(directory);
        synced(start);
        LOG.info("created a new WAL segment {}", name);
        reserveSpace();
    }

    @Override
    public void release(long index) throws IOException {
        if (!open) {
            return;
        }
        int newer = 0;
        while (newer < segments.size() && segments.get(newer).name().index() < index) {
            newer++;
        }
        for (int i = 0; i < newer - 1; i++) {
            segments.remove(0).file().close();
        }
        replayed.release(index);
        released = index;
    }

    @Override
    public int purge(int keep) throws IOException {
        return keep == 0 ? 0 : OldSegments.delete(context.disk(), directory, released, keep);
    }

    @Override
    public long bytesWritten() {
        return writer.appendedBytes();
    }

    /** A new object takes over the files, and this one is closed from now on. */
    @Override
    public void leaveOpen(List<Entry> newest) throws IOException {
        // A mark above the commit index is of a snapshot that was never accepted.
        boolean whole = usable && open && mark.index() <= hardState.commit();
        List<Entry> behindMark = whole ? behindMark(newest) : null;
        if (behindMark == null) {
            close();
            return;
        }
        open = false;
        try {
            syncWritten();
            next.close();
        } catch (IOException | RuntimeException e) {
            closeFiles();
            throw e;
        }
        LogContent held = new LogContent(metadata, hardState, behindMark);
        LogEnd end = new LogEnd(mark, lastIndex);
        context.retained().keep(new SegmentedLog(context, directory, segments, replayed, writer.again(), held, end));
    }

    /** What an opening from the newest mark would read; null where these are not all entries from there to the last. */
    private @Nullable List<Entry> behindMark(List<Entry> newest) {
        long count = lastIndex - mark.index();
        int from = (int) (newest.size() - count);
        boolean whole = count == 0
                || (from >= 0
                        && newest.get(from).index() == mark.index() + 1
                        && newest.get(newest.size() - 1).index() == lastIndex);
        return whole ? List.copyOf(newest.subList(from, newest.size())) : null;
    }

    boolean isIn(Path other) {
        return directory.equals(other);
    }

    /** Whether it is in this directory and holds what follows this mark. */
    boolean follows(Path other, SnapshotMark from) {
        return isIn(other) && mark.index() == from.index() && mark.term() == from.term();
    }

    SnapshotMark newestMark() {
        return mark;
    }

    /** Makes durable what was saved without a sync, unless a write failed before, and lets the files go. */
    @Override
    public void close() throws IOException {
        if (!open) {
            return;
        }
        open = false;
        try {
            if (usable) {
                syncWritten();
            }
        } finally {
            closeFiles();
        }
    }

    private void closeFiles() throws IOException {
        try (replayed) {
            next.close();
        } finally {
            for (OpenSegment segment : segments) {
                segment.file().close();
            }
        }
    }
}
