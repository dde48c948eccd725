package dev.quoin.encryption;

import dev.quoin.api.env.DiskFile;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads single frames of a stored file. One thread at a time. */
final class FrameReader {

    /** How many zeros end the search for a frame. The WAL looks as far for records after a lost sector. */
    private static final int REACH_BYTES = 1 << 20;

    /** After a frame of this size, the next head is read by itself. */
    private static final int LARGE_FRAME_BYTES = 8 << 10;

    /**
     * The result of a search.
     *
     * @param end the frame's offset, or else the end of the last byte that is not zero
     */
    record Found(@Nullable Frame frame, long end) {}

    private final Window window;
    private final RecordCipher cipher;
    private byte[] content = {};

    /** The frame that {@link #content} is of. */
    private @Nullable Frame decrypted;

    FrameReader(DiskFile file, RecordCipher cipher) {
        this.window = new Window(file);
        this.cipher = cipher;
    }

    /** Drops what is buffered, because the file may have changed. */
    void forget() {
        window.forget();
        decrypted = null;
    }

    /**
     * Returns the frame that the head at an offset describes, or null if there is no intact head.
     *
     * @param previous the frame before it, by which the size of the read is chosen
     */
    @Nullable
    Frame head(long offset, @Nullable Frame previous) throws IOException {
        boolean small = previous != null && previous.length() < LARGE_FRAME_BYTES;
        return head(offset, small ? Window.BYTES_MAX : 0);
    }

    private @Nullable Frame head(long offset, long ahead) throws IOException {
        return window.load(offset, Frame.HEAD_BYTES, ahead) < Frame.HEAD_BYTES
                ? null
                : Frame.decode(window.buffer(), window.index(offset), offset);
    }

    boolean isAuthentic(Frame frame) throws IOException {
        decrypted = null;
        if (window.load(frame.offset(), frame.storedBytes(), 0) < frame.storedBytes()) {
            return false;
        }
        if (content.length < frame.length()) {
            content = new byte[frame.length()];
        }
        if (frame.decrypt(cipher, window.bytes(), window.index(frame.offset()), content)) {
            decrypted = frame;
        }
        return decrypted != null;
    }

    /**
     * Returns the content of an indexed frame, which is valid until the next call, or null if the frame is damaged.
     *
     * @param framesEnd the end of the frames; the bytes after it may still change, and are not buffered
     */
    byte @Nullable [] content(FrameIndex.Place place, long framesEnd) throws IOException {
        if (decrypted != null && decrypted.offset() == place.offset()) {
            return content;
        }
        window.load(place.offset(), place.length() + Frame.OVERHEAD, framesEnd - place.offset());
        Frame frame = head(place.offset(), 0);
        boolean expected = frame != null && frame.position() == place.position() && frame.length() == place.length();
        return frame != null && expected && isAuthentic(frame) ? content : null;
    }

    /**
     * Returns whether a crash can have left this range: the file ends within it, or one of its sectors was not written. Frames are
     * only written over zeros, so such a sector is zero from the range's start on.
     */
    boolean looksTorn(long offset, int bytes) throws IOException {
        long end = offset + bytes;
        long sectorsEnd = (end + Frame.SECTOR_BYTES - 1) / Frame.SECTOR_BYTES * Frame.SECTOR_BYTES;
        long loadedTo = offset + window.load(offset, (int) (sectorsEnd - offset), Window.BYTES_MAX);
        if (loadedTo < end) {
            return true;
        }
        long at = offset;
        while (at < end) {
            int part = (int) Math.min(Frame.SECTOR_BYTES - at % Frame.SECTOR_BYTES, loadedTo - at);
            if (window.leadingZeros(at, part) == part) {
                return true;
            }
            at += part;
        }
        return false;
    }

    /**
     * Searches for the first authentic frame after a broken one.
     *
     * @param synced the offset before which zeros do not end the search
     */
    Found after(long broken, long synced) throws IOException {
        long dataEnd = broken;
        long at = broken + 1;
        while (at - dataEnd < REACH_BYTES || at <= synced) {
            int loaded = window.load(at, Frame.SECTOR_BYTES, Window.BYTES_MAX);
            if (loaded < Frame.OVERHEAD) {
                break;
            }
            int zeros = window.leadingZeros(at, loaded);
            if (zeros >= Frame.HEAD_BYTES) {
                at += zeros - Frame.HEAD_BYTES + 1;
                continue;
            }
            Frame frame = head(at, 0);
            if (frame != null && isAuthentic(frame)) {
                return new Found(frame, at);
            }
            dataEnd = at + zeros + 1;
            at++;
        }
        return new Found(null, dataEnd);
    }
}
