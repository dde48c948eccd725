package dev.quoin.wal;

import dev.quoin.api.env.DiskFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Rewrites the end of a segment, so that the next fsync includes data that a failed fsync has not written.
 *
 * <p>After a failed fsync, the kernel keeps the unwritten pages in its page cache but marks them as clean. Reads return their data, also
 * in a later process, but no later fsync writes them. A power loss would then leave a gap in the log, and the entries that were
 * acknowledged after the gap would be lost. Writing the same bytes again marks the pages as dirty.
 *
 * <p>The writer syncs at least every {@link SegmentWriter#UNSYNCED_BYTES_MAX} bytes, so only that many bytes need to be rewritten.
 */
final class LostWrites {

    private static final int PART_BYTES = 1 << 20;

    private LostWrites() {}

    /** Reads the last bytes before {@code end} and writes them back unchanged. The caller must then sync the file. */
    static void writeAgain(DiskFile file, long end) throws IOException {
        long start = Math.max(0, end - SegmentWriter.UNSYNCED_BYTES_MAX)
                / SegmentWriter.PAGE_BYTES
                * SegmentWriter.PAGE_BYTES;
        ByteBuffer part = ByteBuffer.allocateDirect((int) Math.min(end - start, PART_BYTES));
        for (long done = start; done < end; done += part.limit()) {
            part.clear().limit((int) Math.min(part.capacity(), end - done));
            while (part.hasRemaining()) {
                if (file.read(part, done + part.position()) < 0) {
                    throw new EOFException("the file became shorter while it was open");
                }
            }
            file.write(part.flip(), done);
        }
    }
}
