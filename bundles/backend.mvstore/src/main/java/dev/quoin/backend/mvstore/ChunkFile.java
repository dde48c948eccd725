package dev.quoin.backend.mvstore;

import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.util.Map;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.SFChunk;
import org.h2.mvstore.SingleFileStore;
import org.jspecify.annotations.Nullable;

/**
 * MVStore's file, by calls that no interrupt reaches, and without commits of MVStore's own.
 *
 * <p>A write that fails is not reported to MVStore, which would close itself, and what was committed before could no
 * longer be read. From then on nothing is written any more, and {@link #failure()} says why.
 */
final class ChunkFile extends SingleFileStore {

    /** The end of a chunk, without which MVStore does not accept it. It lies within one sector. */
    private static final int FOOTER_BYTES = 128;

    private final File file;
    private final DiskCalls calls;
    private final RandomAccessFile writer;
    private final ReadHandles readers;
    private volatile @Nullable IOException failure;
    private volatile boolean opening = true;

    private ChunkFile(File file, DiskCalls calls, RandomAccessFile writer, Map<String, Object> settings) {
        super(settings);
        this.file = file;
        this.calls = calls;
        this.writer = writer;
        this.readers = new ReadHandles(file);
    }

    static ChunkFile open(File file, DiskCalls calls, Map<String, Object> settings) throws IOException {
        RandomAccessFile writer = new RandomAccessFile(file, "rw");
        ChunkFile opened = new ChunkFile(file, calls, writer, settings);
        opened.init(file.getPath(), false);
        opened.setSize(writer.length());
        return opened;
    }

    /** From now on a failed read fails only its reader. */
    void opened() {
        opening = false;
    }

    /** Why nothing is written any more, or null. */
    @Nullable
    IOException failure() {
        return failure;
    }

    @Override
    public ByteBuffer readFully(@Nullable SFChunk chunk, long position, int length) {
        try {
            byte[] bytes = readers.read(position, length);
            if (chunk != null) {
                PageHeaders.check(chunk, position, bytes);
            }
            readCount.incrementAndGet();
            readBytes.addAndGet(length);
            return ByteBuffer.wrap(bytes);
        } catch (IOException e) {
            // While it opens a file, MVStore skips a chunk that it cannot read, and would write over it.
            if (opening && failure == null && !(e instanceof EOFException)) {
                failure = e;
            }
            throw DataUtils.newMVStoreException(
                    DataUtils.ERROR_READING_FAILED, "cannot read {0} bytes at {1} of {2}", length, position, file, e);
        }
    }

    @Override
    protected void writeFully(@Nullable SFChunk chunk, long position, ByteBuffer source) {
        int length = source.remaining();
        setSize(Math.max(size(), position + length));
        if (failure == null) {
            try {
                int offset = source.arrayOffset() + source.position();
                int body = chunk == null ? length : length - FOOTER_BYTES;
                calls.write(writer, position, source.array(), offset, body);
                if (body < length) {
                    // MVStore checks only a chunk's header and footer, so the rest must be on the disk first.
                    calls.sync(writer);
                    calls.write(writer, position + body, source.array(), offset + body, FOOTER_BYTES);
                }
            } catch (IOException e) {
                failure = e;
            }
        }
        source.position(source.limit());
        writeCount.incrementAndGet();
        writeBytes.addAndGet(length);
    }

    @Override
    public void truncate(long length) {
        if (failure == null) {
            try {
                calls.truncate(writer, length);
                setSize(Math.min(size(), length));
            } catch (IOException e) {
                failure = e;
            }
        }
    }

    @Override
    public void sync() {
        if (failure == null) {
            try {
                calls.sync(writer);
            } catch (IOException e) {
                failure = e;
            }
        }
    }

    /** Bytes written since the file was opened. */
    long bytesWritten() {
        return writeBytes.get();
    }

    /**
     * Marks the live pages of sparse chunks as changed, so that the next commit moves them; false if there are none.
     * {@code MVStore.compact} would also take old chunks that are full.
     */
    boolean rewriteSparseChunks(int bytesMax, int livePercentMax) {
        return rewriteChunks(bytesMax, livePercentMax);
    }

    /** MVStore would commit in the middle of a large batch. */
    @Override
    public boolean shouldSaveNow(int unsavedMemory, int autoCommitMemory) {
        return false;
    }

    /** Once MVStore is closed. */
    @Override
    public void close() {
        try {
            readers.close();
            writer.close();
        } catch (IOException e) {
            if (failure == null) {
                failure = e;
            }
        }
    }
}
