package dev.quoin.backend.xodus;

import jetbrains.exodus.ExodusException;

/**
 * Reads the records of Xodus's log through one buffer, for one thread at a time. A record at a random address takes one read of
 * about its size. While records lie near each other, each read is twice as long as the one before.
 *
 * <p>Xodus writes the values of a batch in descending order of their keys, so this class reads ahead in both directions.
 * Committed bytes never change, so the buffer stays valid from one snapshot to the next.
 *
 * <p>A read has at most 64 KiB.
 */
final class LogBuffer {

    private static final int RANDOM_BYTES_MIN = 512;

    /** The JDK allocates native memory for each longer read. */
    private static final int RANDOM_BYTES_MAX = 8 << 10;

    private static final int READ_BYTES_MAX = 64 << 10;
    private static final int NEAR_BYTES = 32 << 10;

    private final LogFileReader files;
    private final long fileBytes;
    private byte[] buffer = {};
    private long bufferStart;
    private long bufferEnd;
    private int readBytes = RANDOM_BYTES_MIN;

    /** A slowly falling maximum of the recent records' sizes. */
    private int expectedBytes = RANDOM_BYTES_MIN;

    private long record;
    private long recordEnd;
    private long position;

    LogBuffer(LogFileReader files, long fileBytes) {
        this.files = files;
        this.fileBytes = fileBytes;
    }

    /**
     * Moves to the start of a record.
     *
     * @param committed the address up to which the log may be read
     */
    void seek(long address, long committed) {
        long previous = record;
        long file = address - address % fileBytes;
        record = address;
        position = address;
        recordEnd = Math.min(file + fileBytes, committed);
        require(1);
        if (address >= bufferStart && address < bufferEnd) {
            return;
        }
        boolean near = Math.abs(address - previous) <= NEAR_BYTES;
        readBytes = near ? Math.min(READ_BYTES_MAX, Math.max(expectedBytes, 2 * readBytes)) : expectedBytes;
        fill(near && address < previous ? Math.max(file, Math.min(address, previous - readBytes)) : address);
    }

    /** Declares that the current record ends after this many further bytes. */
    void limit(long length) {
        require(length);
        recordEnd = position + length;
        long recent = Math.max(recordEnd - record, expectedBytes - expectedBytes / 64);
        expectedBytes = (int) Math.max(RANDOM_BYTES_MIN, Math.min(RANDOM_BYTES_MAX, recent));
    }

    /** Returns whether all of the current record has been read or skipped. */
    boolean atLimit() {
        return position == recordEnd;
    }

    int nextByte() {
        require(1);
        if (position >= bufferEnd) {
            fill(position);
        }
        return buffer[(int) (position++ - bufferStart)] & 0xff;
    }

    /** Reads a number in groups of seven bits, the lowest first. The last byte has its highest bit set. */
    long nextNumber() {
        long number = 0;
        for (int shift = 0; shift < Long.SIZE - 1; shift += 7) {
            int next = nextByte();
            number |= (next & 0x7fL) << shift;
            if (next >= 0x80) {
                return number;
            }
        }
        throw malformed(record);
    }

    byte[] nextBytes(long length) {
        return copy(skip(length), (int) length);
    }

    /** Skips bytes of the current record, and returns their address. */
    long skip(long length) {
        require(length);
        position += length;
        return position - length;
    }

    /** Returns bytes of any record. Those that are not buffered are read straight into the result. */
    byte[] copy(long address, int length) {
        byte[] bytes = new byte[length];
        int done = 0;
        if (address >= bufferStart && address < bufferEnd) {
            done = (int) Math.min(length, bufferEnd - address);
            System.arraycopy(buffer, (int) (address - bufferStart), bytes, 0, done);
        }
        while (done < length) {
            done += read(address + done, bytes, done, Math.min(READ_BYTES_MAX, length - done));
        }
        return bytes;
    }

    /** Fills the buffer from an address on, so that it includes {@link #position}. */
    private void fill(long from) {
        int length = (int) Math.min(readBytes, recordEnd - from);
        if (buffer.length < length) {
            buffer = new byte[length <= RANDOM_BYTES_MAX ? RANDOM_BYTES_MAX : READ_BYTES_MAX];
        }
        bufferStart = from;
        bufferEnd = from;
        while (bufferEnd <= position) {
            int done = (int) (bufferEnd - from);
            bufferEnd += read(bufferEnd, buffer, done, length - done);
        }
    }

    private int read(long address, byte[] into, int offset, int length) {
        long inFile = address % fileBytes;
        return files.readCommitted(address - inFile, inFile, into, offset, length);
    }

    private void require(long length) {
        if (length > recordEnd - position) {
            throw malformed(record);
        }
    }

    static ExodusException malformed(long address) {
        return new ExodusException("the record at address " + address + " of the log is malformed");
    }
}
