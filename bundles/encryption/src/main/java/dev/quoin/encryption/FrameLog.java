package dev.quoin.encryption;

import dev.quoin.api.env.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The frames of one open file, and the content that they add up to. One thread at a time.
 *
 * <p>The frames end at the first that a crash has torn. A broken frame is torn only if it {@link FrameReader#looksTorn looks so}, and no
 * later frame says that it had been synced. Any other is damage, and the frames after it still count.
 */
final class FrameLog {

    private final DiskFile file;
    private final FrameReader reader;
    private final Damage damage;
    private final FrameIndex index = new FrameIndex();
    private long end = Header.BYTES;
    private long synced = Header.BYTES;
    private boolean scanned;

    FrameLog(DiskFile file, RecordCipher cipher, Damage damage) {
        this.file = file;
        this.reader = new FrameReader(file, cipher);
        this.damage = damage;
    }

    FrameIndex index() {
        return index;
    }

    /** Returns the offset of the next frame. */
    long end() {
        return end;
    }

    /** Returns the offset up to which the file is known to be durable. */
    long synced() {
        return synced;
    }

    void synced(long offset) {
        synced = Math.max(synced, offset);
    }

    /** Takes a frame that has been written at the end. */
    void add(Frame frame) {
        index.apply(frame);
        end = frame.end();
    }

    /** Forgets all frames, which the file no longer has. */
    void clear() {
        index.resize(0);
        reader.forget();
        end = Header.BYTES;
        synced = Header.BYTES;
        scanned = true;
    }

    /** Returns the size of the content. A file that was synced and closed says it in its last frame, and needs no scan. */
    long size() throws IOException {
        Frame last = scanned ? null : lastSize();
        if (last != null && last.synced() == last.offset()) {
            return last.position();
        }
        scan();
        return index.size();
    }

    private @Nullable Frame lastSize() throws IOException {
        long offset = file.size() - Frame.OVERHEAD;
        Frame frame = offset < Header.BYTES ? null : reader.head(offset, null);
        boolean found = frame != null && frame.setsSize() && reader.isAuthentic(frame);
        reader.forget();
        return found ? frame : null;
    }

    /** Takes the frames that have been written through other open files. The first call also decides what a broken frame is. */
    void scan() throws IOException {
        if (file.size() < end) {
            clear();
        }
        if (scanned && !hasHeadAtEnd()) {
            return;
        }
        try {
            findSynced();
            Frame frame = null;
            do {
                frame = next(frame);
                if (frame != null) {
                    add(frame);
                }
            } while (frame != null);
            synced = Math.min(synced, end);
            scanned = true;
        } finally {
            reader.forget();
        }
    }

    /** Does not use the reader, so that its buffered frames stay. */
    private boolean hasHeadAtEnd() throws IOException {
        ByteBuffer head = ByteBuffer.allocate(Frame.HEAD_BYTES);
        return Window.readFully(file, head, end) == Frame.HEAD_BYTES && Frame.decode(head, 0, end) != null;
    }

    private void findSynced() throws IOException {
        Frame last = scanned ? null : lastSize();
        if (last != null) {
            synced(last.synced());
            if (last.synced() == last.offset()) {
                return;
            }
        }
        Frame frame = null;
        do {
            long offset = frame == null ? end : frame.end();
            frame = reader.head(offset, frame);
            if (frame == null && !scanned) {
                frame = reader.after(offset, synced).frame();
            }
            if (frame != null) {
                synced(frame.synced());
            }
        } while (frame != null);
        reader.forget();
    }

    /** Returns the next frame that counts, or null at the end. */
    private @Nullable Frame next(@Nullable Frame previous) throws IOException {
        Frame frame = reader.head(end, previous);
        if (frame != null && counts(frame)) {
            return frame;
        }
        if (scanned
                || (end >= synced && reader.looksTorn(end, frame == null ? Frame.HEAD_BYTES : frame.storedBytes()))) {
            return null;
        }
        FrameReader.Found found = reader.after(end, synced);
        // A thread that writes the file may have been in the middle of this frame.
        reader.forget();
        frame = reader.head(end, null);
        if (frame != null && counts(frame)) {
            return frame;
        }
        damage.found(end);
        long lost = found.end() - end - Frame.OVERHEAD;
        index.lose(found.frame() == null ? Math.max(lost, Long.BYTES) : lost);
        return found.frame();
    }

    /** A frame that only appends hides no other, so it is authenticated when it is read. */
    private boolean counts(Frame frame) throws IOException {
        boolean appends = !frame.setsSize() && frame.position() == index.storedTo();
        return (appends && (frame.end() <= synced || !reader.looksTorn(frame.offset(), frame.storedBytes())))
                || reader.isAuthentic(frame);
    }

    /** Reads as {@link DiskFile#read} does, and fills the buffer unless the content ends. */
    int read(ByteBuffer target, long position) throws IOException {
        if (position >= index.size()) {
            return -1;
        }
        int count = (int) Math.min(target.remaining(), index.size() - position);
        int done = 0;
        while (done < count) {
            long at = position + done;
            FrameIndex.Place place = index.find(at);
            int part = (int) Math.min(Math.min(count - done, Window.BYTES_MAX), place.end() - at);
            byte[] content = place.kind() == FrameIndex.Kind.FRAME ? reader.content(place, end) : null;
            if (content != null) {
                target.put(content, (int) (at - place.position()), part);
            } else if (place.kind() == FrameIndex.Kind.HOLE) {
                target.put(Window.zeros(part));
            } else {
                if (place.kind() == FrameIndex.Kind.FRAME) {
                    damage.found(place.offset());
                }
                Damage.fill(target, part);
            }
            done += part;
        }
        return count;
    }
}
