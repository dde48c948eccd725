package dev.quoin.encryption;

import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Says which frame holds each position of a file's content. It takes under three bytes for each frame of a file that is written in
 * order: 2 MB for a WAL segment of the smallest writes, and 160 kB for each GiB of a checkpoint. One thread at a time.
 */
final class FrameIndex {

    private static final int RUN_FRAMES_MAX = 256;

    /** Frames that follow one another both in the file and in its content. */
    private static final class Run {
        final long offset;
        final long position;
        char[] lengths = new char[1];
        int count;
        long endOffset;
        long endPosition;

        /** The frame that was found last, and its position, because most reads are sequential. */
        int found;

        long foundPosition;

        Run(Frame first) {
            offset = first.offset();
            position = first.position();
            foundPosition = position;
        }

        boolean takes(Frame frame) {
            return count < RUN_FRAMES_MAX && frame.offset() == endOffset && frame.position() == endPosition;
        }

        void add(Frame frame) {
            if (count == lengths.length) {
                lengths = Arrays.copyOf(lengths, 2 * count);
            }
            lengths[count++] = (char) frame.length();
            endOffset = frame.end();
            endPosition = frame.position() + frame.length();
        }

        Place find(long wanted, long visibleTo) {
            if (wanted < foundPosition) {
                found = 0;
                foundPosition = position;
            }
            while (foundPosition + lengths[found] <= wanted) {
                foundPosition += lengths[found++];
            }
            long frameOffset = offset + (foundPosition - position) + (long) found * Frame.OVERHEAD;
            long end = Math.min(visibleTo, foundPosition + lengths[found]);
            return new Place(Kind.FRAME, end, frameOffset, foundPosition, lengths[found]);
        }
    }

    /** A range that no later frame has replaced. Its run is null if the frames are lost. */
    private static final class Extent {
        final @Nullable Run run;
        long end;

        Extent(@Nullable Run run, long end) {
            this.run = run;
            this.end = end;
        }
    }

    enum Kind {
        FRAME,
        HOLE,
        LOST
    }

    /** What the content consists of from a position up to {@code end}. The other components describe the frame, if there is one. */
    record Place(Kind kind, long end, long offset, long position, int length) {}

    private final NavigableMap<Long, Extent> extents = new TreeMap<>();
    private @Nullable Extent last;
    private long size;

    long size() {
        return size;
    }

    /** Returns the position from which the content is only a hole. */
    long storedTo() {
        return last == null ? 0 : last.end;
    }

    void apply(Frame frame) {
        if (frame.setsSize()) {
            resize(frame.position());
            return;
        }
        long end = frame.position() + frame.length();
        if (last != null && last.end == frame.position() && last.run != null && last.run.takes(frame)) {
            last.run.add(frame);
            last.end = end;
            size = Math.max(size, end);
        } else {
            Run run = new Run(frame);
            run.add(frame);
            put(frame.position(), new Extent(run, end));
        }
    }

    void resize(long to) {
        clear(to, Long.MAX_VALUE);
        size = to;
    }

    /** Records that this many bytes after {@link #storedTo} cannot be read. */
    void lose(long bytes) {
        if (bytes > 0) {
            put(storedTo(), new Extent(null, storedTo() + bytes));
        }
    }

    private void put(long position, Extent extent) {
        clear(position, extent.end);
        extents.put(position, extent);
        last = extents.lastEntry().getValue();
        size = Math.max(size, extent.end);
    }

    private void clear(long from, long to) {
        split(from);
        split(to);
        extents.subMap(from, to).clear();
        last = extents.isEmpty() ? null : extents.lastEntry().getValue();
    }

    private void split(long position) {
        Map.Entry<Long, Extent> before = extents.lowerEntry(position);
        if (before != null && before.getValue().end > position) {
            Extent extent = before.getValue();
            extents.put(position, new Extent(extent.run, extent.end));
            extent.end = position;
        }
    }

    /** Looks up a position that is less than the size. */
    Place find(long position) {
        Map.Entry<Long, Extent> entry = extents.floorEntry(position);
        if (entry == null || entry.getValue().end <= position) {
            Long next = extents.higherKey(position);
            return new Place(Kind.HOLE, next == null ? size : next, 0, 0, 0);
        }
        Extent extent = entry.getValue();
        return extent.run == null ? new Place(Kind.LOST, extent.end, 0, 0, 0) : extent.run.find(position, extent.end);
    }
}
