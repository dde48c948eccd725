package dev.quoin.encryption;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One change of an encrypted file. An <i>offset</i> counts the bytes of the stored file, and a <i>position</i> those of its content.
 *
 * @param offset where the frame is stored
 * @param position where its content belongs; for a frame without content, the content's new size
 * @param length the number of bytes of content
 * @param synced the offset up to which the file was durable when the frame was written
 */
record Frame(long offset, long position, int length, long synced) {

    static final int HEAD_BYTES = 16;
    static final int OVERHEAD = HEAD_BYTES + RecordCipher.OVERHEAD;
    static final int CONTENT_BYTES_MAX = 16 << 10;
    static final long POSITION_MAX = (1L << 47) - 1;
    static final int SECTOR_BYTES = 512;

    /** The distance to {@code synced} that stands for any greater one. */
    private static final long UNKNOWN = 0xFFFF_FFFFL;

    private static final int FIELD_BYTES = HEAD_BYTES - Integer.BYTES;

    /** Decodes a frame's head, and returns null if the bytes are none. */
    static @Nullable Frame decode(ByteBuffer bytes, int at, long offset) {
        long range = bytes.getLong(at + 2 * Integer.BYTES);
        int length = (int) (range & 0xFFFF);
        long unsynced = Integer.toUnsignedLong(bytes.getInt(at + Integer.BYTES));
        if (range < 0 || length > CONTENT_BYTES_MAX || unsynced > offset) {
            return null;
        }
        Frame frame = new Frame(offset, range >>> Short.SIZE, length, unsynced == UNKNOWN ? 0 : offset - unsynced);
        return sum(frame.place()) == bytes.getInt(at) ? frame : null;
    }

    /** Appends the whole frame to a heap buffer. */
    void encode(RecordCipher cipher, byte[] content, ByteBuffer target) {
        byte[] place = place();
        target.putInt(sum(place)).put(place, Long.BYTES, FIELD_BYTES);
        cipher.encrypt(place, content, length, target.array(), target.arrayOffset() + target.position());
        target.position(target.position() + length + RecordCipher.OVERHEAD);
    }

    /** Decrypts the frame that begins at an index of {@code stored}, and returns whether it is authentic. */
    boolean decrypt(RecordCipher cipher, byte[] stored, int at, byte[] content) {
        return cipher.decrypt(place(), stored, at + HEAD_BYTES, length + RecordCipher.OVERHEAD, content);
    }

    /** The offset and the fields of the head. */
    private byte[] place() {
        return ByteBuffer.allocate(Long.BYTES + FIELD_BYTES)
                .putLong(offset)
                .putInt((int) Math.min(offset - synced, UNKNOWN))
                .putLong(position << Short.SIZE | length)
                .array();
    }

    private static int sum(byte[] place) {
        CRC32C crc = new CRC32C();
        crc.update(place, 0, place.length);
        return (int) crc.getValue();
    }

    boolean setsSize() {
        return length == 0;
    }

    int storedBytes() {
        return length + OVERHEAD;
    }

    /** Returns the offset of the next frame. */
    long end() {
        return offset + storedBytes();
    }
}
