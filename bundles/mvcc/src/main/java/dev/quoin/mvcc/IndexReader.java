package dev.quoin.mvcc;

import dev.quoin.mvcc.index.IndexLoader;
import dev.quoin.mvcc.index.IndexReplay;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** Reads what a {@link SavedIndex} has written. */
final class IndexReader {

    private final ReadableByteChannel source;

    /**
     * An index that was loaded.
     *
     * @param index accepts the changes after {@code revision}
     * @param revision the main revision at which it was saved
     * @param compacted the revision to which it was compacted then, or -1
     */
    record Read(IndexReplay index, long revision, long compacted) {}

    IndexReader(ReadableByteChannel source) {
        this.source = source;
    }

    /**
     * Reads the saved index.
     *
     * @param compacted the revision to which the store is compacted
     * @throws IOException if the saved index is damaged, cannot be read, or cannot be brought up to date
     */
    Read read(long compacted) throws IOException {
        ByteBuffer head = next(SavedIndex.HEAD_BYTES);
        byte[] magic = new byte[SavedIndex.MAGIC.length];
        head.get(magic);
        if (!Arrays.equals(magic, SavedIndex.MAGIC)) {
            throw new IOException("it has another format");
        }
        long revision = head.getLong();
        long compactedThen = head.getLong();
        if (compacted < compactedThen) {
            throw new IOException("the store lacks its compaction at revision " + compactedThen);
        }
        CRC32C sum = new CRC32C();
        sum.update(head.rewind());
        IndexLoader loader = new IndexLoader();
        for (ByteBuffer block = block(sum); block.hasRemaining(); block = block(sum)) {
            loader.add(block);
        }
        if (next(1).get() != 1) {
            throw new IOException("it was saved during a compaction");
        }
        return new Read(loader.replay(), revision, compactedThen);
    }

    private ByteBuffer block(CRC32C sum) throws IOException {
        ByteBuffer head = next(SavedIndex.BLOCK_HEAD_BYTES);
        int size = head.getInt();
        // The length is checked by itself, because a damaged one could exhaust the heap.
        if (size < 0 || head.getInt() != ~size) {
            throw new IOException("the length of a block is damaged");
        }
        ByteBuffer block = next(size);
        sum.update(block.duplicate());
        if ((int) sum.getValue() != head.getInt()) {
            throw new IOException("a block has a wrong checksum");
        }
        return block;
    }

    private ByteBuffer next(int size) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(size);
        while (bytes.hasRemaining()) {
            if (source.read(bytes) < 0) {
                throw new EOFException("the index ends early");
            }
        }
        return bytes.flip();
    }
}
