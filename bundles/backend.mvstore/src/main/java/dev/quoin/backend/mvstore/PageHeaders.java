package dev.quoin.backend.mvstore;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.SFChunk;

/**
 * Checks the two fields of a page's header by which H2 allocates: the number of keys, and the flag for compression, which a
 * length follows. No page of this engine is compressed.
 *
 * <pre>
 * length int, check short, page number varint, map varint, keys varint, type byte
 * </pre>
 */
final class PageHeaders {
    private static final int BLOCK_BYTES = 4096;

    private PageHeaders() {}

    /** Throws MVStore's exception for a corrupt file. {@code bytes} were read from {@code chunk}, at {@code position} of the file. */
    static void check(SFChunk chunk, long position, byte[] bytes) {
        long offset = position - chunk.block * BLOCK_BYTES;
        if (offset > 0 && !plausible(ByteBuffer.wrap(bytes)) && offset < tableOfContents(chunk)) {
            throw DataUtils.newMVStoreException(
                    DataUtils.ERROR_FILE_CORRUPT, "the page at {0} has a damaged header", position);
        }
    }

    private static boolean plausible(ByteBuffer page) {
        try {
            int length = page.getInt();
            page.getShort();
            DataUtils.readVarInt(page);
            DataUtils.readVarInt(page);
            int keys = DataUtils.readVarInt(page);
            return keys >= 0 && keys <= length && (page.get() & DataUtils.PAGE_COMPRESSED) == 0;
        } catch (BufferUnderflowException e) {
            return false;
        }
    }

    /** The offset at which the pages of a chunk end. */
    private static long tableOfContents(SFChunk chunk) {
        return DataUtils.readHexLong(DataUtils.parseMap(chunk.asString()), "toc", 0);
    }
}
