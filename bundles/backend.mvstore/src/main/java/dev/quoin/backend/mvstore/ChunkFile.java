package dev.quoin.backend.mvstore;

import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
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

    private static final int BLOCK_BYTES = 4096;
    private static final int HEADER_BLOCKS = 2;

    private final File file;
    private final DiskCalls calls;
    private final RandomAccessFile writer;
    private final ReadHandles readers;
    private volatile @Nullable IOException failure;
    private volatile boolean opening = true;
    private @Nullable Collection<SFChunk> chosen;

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
     * {@code MVStore.compact} would also take old chunks that are full. It takes no more than fits into a gap or into half of the
     * free disk, because a write that fails ends the store.
     */
    boolean rewriteSparseChunks(int bytesMax, int livePercentMax) {
        long room = calls.usableBytes(file) / 2;
        if (room < bytesMax) {
            room = Math.max(
                    room, Arrays.stream(widestGapsBefore(chunksInOrder())).max().orElse(0) / 5 * 4);
        }
        return rewriteChunks((int) Math.min(bytesMax, room), livePercentMax);
    }

    /**
     * Acts like {@link #rewriteSparseChunks} for the last chunks of the file, as far as their pages fit into one gap before them. MVStore
     * writes into the first gap that fits, and cuts off a free end. It takes more than {@code bytesMax} only for a single chunk.
     */
    boolean rewriteLastChunks(int bytesMax) {
        List<SFChunk> chunks = chunksInOrder();
        long[] widestGapBefore = widestGapsBefore(chunks);
        int first = chunks.size();
        for (long bytes = 0; first > 0; first--) {
            SFChunk chunk = chunks.get(first - 1);
            long live = (long) ((double) chunk.len * BLOCK_BYTES * chunk.maxLenLive / Math.max(1, chunk.maxLen));
            // The pages' parents are written too.
            if ((bytes + live) * 5 / 4 > widestGapBefore[first - 1] || (bytes > 0 && bytes + live > bytesMax)) {
                break;
            }
            bytes += live;
        }
        chosen = chunks.subList(first, chunks.size());
        try {
            return rewriteChunks(Integer.MAX_VALUE, 100);
        } finally {
            chosen = null;
        }
    }

    private List<SFChunk> chunksInOrder() {
        List<SFChunk> chunks = new ArrayList<>(getChunks().values());
        chunks.sort(Comparator.comparingLong(chunk -> chunk.block));
        return chunks;
    }

    /** Returns for each chunk the bytes of the widest gap anywhere before it. */
    private static long[] widestGapsBefore(List<SFChunk> inOrder) {
        long[] gaps = new long[inOrder.size()];
        long widest = 0;
        long end = HEADER_BLOCKS;
        for (int i = 0; i < gaps.length; i++) {
            SFChunk chunk = inOrder.get(i);
            widest = Math.max(widest, (chunk.block - end) * BLOCK_BYTES);
            gaps[i] = widest;
            end = chunk.block + chunk.len;
        }
        return gaps;
    }

    @Override
    public Collection<SFChunk> getRewriteCandidates() {
        return chosen == null ? super.getRewriteCandidates() : chosen;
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
