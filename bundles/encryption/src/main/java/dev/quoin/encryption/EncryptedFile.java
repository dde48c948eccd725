package dev.quoin.encryption;

import dev.quoin.api.env.DiskFile;
import dev.quoin.api.forwarding.ForwardingDiskFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that stores each change as a new {@link Frame} after the others. So a torn write cannot harm what was synced before it, and bytes
 * that are overwritten get a new key stream. Thread-safe. A file may be open several times, but is changed through one instance at a time.
 */
final class EncryptedFile extends ForwardingDiskFile {

    private static final Logger LOG = LoggerFactory.getLogger(EncryptedFile.class);

    private static final int WRITE_BYTES_MAX = 8 * (Frame.CONTENT_BYTES_MAX + Frame.OVERHEAD);

    /** As in the WAL, zeros ahead pay only for small writes. */
    private static final int SMALL_WRITE_BYTES = 32 << 10;

    private static final int ZEROS_AHEAD_BYTES = 256 << 10;

    private final DiskFile file;
    private final Path path;
    private final boolean writable;
    private final RecordCipher cipher;
    private final FrameLog frames;
    private byte[] content = {};
    private ByteBuffer stored = ByteBuffer.allocate(0);

    /** Whether this instance knows all frames, and only zeros follow them. */
    private boolean appending;

    /**
     * Whether a failed sync may have given up the unsynced frames, as any frames of an earlier process may have been. The kernel then
     * still has them, but stores them only if they are written again.
     */
    private boolean doubtful;

    /** The end of the zeros that were written after the frames, or 0 if the caller has asked for none. */
    private long zerosTo;

    /** Counts the times that all frames were dropped, after which a running sync says nothing about the new ones. */
    private int generation;

    EncryptedFile(DiskFile file, Path path, DataKey key, boolean writable) {
        this.file = file;
        this.path = path;
        this.writable = writable;
        this.cipher = new RecordCipher(key);
        this.frames = new FrameLog(file, cipher, new Damage(path));
    }

    @Override
    protected DiskFile delegate() {
        return file;
    }

    @Override
    public synchronized long size() throws IOException {
        return appending ? frames.index().size() : frames.size();
    }

    @Override
    public synchronized int read(ByteBuffer target, long position) throws IOException {
        if (!appending) {
            frames.scan();
        }
        return frames.read(target, position);
    }

    @Override
    public synchronized void write(ByteBuffer source, long position) throws IOException {
        long end = checked(checked(position) + source.remaining());
        beginAppending();
        long storedTo = frames.index().storedTo();
        if (position >= storedTo && end > position && end <= frames.index().size() && isZero(source)) {
            // The WAL writes zeros into its hole, because a sync is faster if the blocks exist.
            writeZerosTo(frames.end() + (end - storedTo));
        } else if (source.hasRemaining() && (end > storedTo || !isStored(source, position))) {
            append(source.slice(), position);
        }
        source.position(source.limit());
    }

    private long checked(long position) throws IOException {
        if (position < 0 || position > Frame.POSITION_MAX) {
            throw new IOException(path + ": an encrypted file has no position " + position);
        }
        return position;
    }

    private static boolean isZero(ByteBuffer source) {
        for (int at = source.position(); at < source.limit(); at += Window.BYTES_MAX) {
            ByteBuffer zeros = Window.zeros(source.limit() - at);
            if (!zeros.equals(source.slice(at, zeros.remaining()))) {
                return false;
            }
        }
        return true;
    }

    /** The WAL writes its end again at each start. {@link #doubtful} does that for it, and the file need not grow. */
    private boolean isStored(ByteBuffer source, long position) throws IOException {
        ByteBuffer present = ByteBuffer.allocate(Math.min(source.remaining(), Window.BYTES_MAX));
        for (int done = 0; done < source.remaining(); done += present.limit()) {
            frames.read(
                    present.clear().limit(Math.min(present.capacity(), source.remaining() - done)), position + done);
            if (!present.flip().equals(source.slice(source.position() + done, present.limit()))) {
                return false;
            }
        }
        return true;
    }

    /** Appends the frames of some content, or one that sets the size if there is no content. */
    private void append(ByteBuffer source, long position) throws IOException {
        prepareBuffers(source.remaining());
        List<Frame> buffered = new ArrayList<>();
        do {
            long at = position + source.position();
            // A crash loses a long write from a sector's border on, which is what the WAL expects of a disk.
            int length = source.remaining() <= Frame.CONTENT_BYTES_MAX
                    ? source.remaining()
                    : Frame.CONTENT_BYTES_MAX - (int) (at % Frame.SECTOR_BYTES);
            if (stored.remaining() < length + Frame.OVERHEAD) {
                flush(buffered);
            }
            Frame frame = new Frame(frames.end() + stored.position(), at, length, frames.synced());
            source.get(content, 0, length);
            frame.encode(cipher, content, stored);
            buffered.add(frame);
        } while (source.hasRemaining());
        flush(buffered);
        // Frames are longer than their content, so the caller's zeros end too early.
        if (zerosTo > 0 && frames.end() > zerosTo && source.limit() > 0 && source.limit() < SMALL_WRITE_BYTES) {
            writeZerosTo(frames.end() + ZEROS_AHEAD_BYTES);
        }
    }

    private void prepareBuffers(int contentBytes) {
        int needed = (int) Math.min((long) contentBytes + Frame.OVERHEAD, WRITE_BYTES_MAX);
        if (stored.capacity() < needed) {
            stored = ByteBuffer.allocate(Math.min(2 * needed, WRITE_BYTES_MAX));
            content = new byte[Math.min(stored.capacity(), Frame.CONTENT_BYTES_MAX)];
        }
        stored.clear();
    }

    private void flush(List<Frame> buffered) throws IOException {
        // A write that fails may leave a part of a frame.
        appending = false;
        file.write(stored.flip(), frames.end());
        appending = true;
        buffered.forEach(frames::add);
        buffered.clear();
        stored.clear();
    }

    private void writeZerosTo(long offset) throws IOException {
        zerosTo = Math.max(zerosTo, frames.end());
        while (zerosTo < offset) {
            ByteBuffer zeros = Window.zeros(offset - zerosTo);
            int length = zeros.remaining();
            file.write(zeros, zerosTo);
            zerosTo += length;
        }
    }

    /** Cuts off what follows the frames, durably, because it would otherwise show through the next torn write. */
    private void beginAppending() throws IOException {
        if (appending) {
            return;
        }
        frames.scan();
        doubtful |= frames.synced() < frames.end();
        if (file.size() > frames.end()) {
            cutAt(frames.end());
            file.sync();
        }
        appending = true;
    }

    private void cutAt(long offset) throws IOException {
        zerosTo = 0;
        file.truncate(offset);
    }

    @Override
    public synchronized void allocate(long size) throws IOException {
        beginAppending();
        if (checked(size) > frames.index().size()) {
            append(ByteBuffer.allocate(0), size);
            file.allocate(frames.end() + (size - frames.index().storedTo()));
        }
    }

    @Override
    public synchronized boolean reserve(Path name, long from) throws IOException {
        beginAppending();
        return file.reserve(name, frames.end());
    }

    @Override
    public synchronized void truncate(long size) throws IOException {
        if (size == 0) {
            // This frees the space, and needs none.
            appending = false;
            generation++;
            cutAt(Header.BYTES);
            frames.clear();
            file.sync();
            return;
        }
        beginAppending();
        if (checked(size) < frames.index().size()) {
            append(ByteBuffer.allocate(0), size);
        }
        cutAt(frames.end());
    }

    @Override
    public void sync() throws IOException {
        if (!writable) {
            file.sync();
            return;
        }
        long written;
        int ofGeneration;
        synchronized (this) {
            beginAppending();
            if (doubtful) {
                writeUnsyncedAgain();
                doubtful = false;
            }
            written = frames.end();
            ofGeneration = generation;
        }
        boolean done = false;
        try {
            file.sync();
            done = true;
        } finally {
            synchronized (this) {
                doubtful |= !done;
                if (done && generation == ofGeneration) {
                    frames.synced(written);
                }
            }
        }
    }

    private void writeUnsyncedAgain() throws IOException {
        ByteBuffer part = ByteBuffer.allocate((int) Math.min(frames.end() - frames.synced(), Window.BYTES_MAX));
        for (long at = frames.synced(); at < frames.end(); at += part.limit()) {
            part.clear().limit((int) Math.min(part.capacity(), frames.end() - at));
            if (Window.readFully(file, part, at) < part.limit()) {
                throw new EOFException(path + ": the file became shorter while it was open");
            }
            file.write(part.flip(), at);
        }
    }

    /** A last frame records that all others are synced, so that no damage to them is taken for a torn write. */
    @Override
    public synchronized void close() throws IOException {
        try {
            if (appending && frames.end() > Header.BYTES && frames.synced() == frames.end()) {
                append(ByteBuffer.allocate(0), frames.index().size());
            }
        } catch (IOException e) {
            LOG.debug("failed to write the last frame of {}, which is complete without it", path, e);
        } finally {
            appending = false;
            file.close();
        }
    }
}
