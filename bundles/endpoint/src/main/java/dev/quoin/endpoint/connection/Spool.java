package dev.quoin.endpoint.connection;

import dev.quoin.api.memory.MemoryBudget;
import io.netty.buffer.ByteBuf;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A temporary file for the bodies of requests that wait for memory.
 *
 * <p>Such a request is normally held back by flow control. But HAProxy stops reading a client's whole connection while it cannot
 * forward one stream. The requests that have memory then cannot arrive until those that wait for it have been read. A proxy may
 * spread the streams over several connections, so a stall on one connection makes the requests of all use the spool.
 *
 * <p>The event loops write and read the file themselves. It is never synced, so that usually only copies to and from the page cache,
 * and a queue for another thread would need the memory that is lacking. Thread-safe.
 *
 * <p>A request may hold secrets, and the file is written past the providers of the disk. So each request is encrypted with a key
 * that only its extent knows.
 *
 * <p>The spool is used for 30 s after such a stall, and whenever gRPC calls leave little memory even for waiting. The
 * file is deleted as soon as it is empty, and {@code quoin_listener_spooled_bytes_total} counts its bytes. It takes at
 * most 500 MiB, and at most a third of the free space above 256 MiB. On a tmpfs it takes at most the size of the memory
 * budget. If it has no room, the waiting gRPC calls of a stalled connection are refused after 3 s, and a request that
 * stays stalled times out.
 */
public final class Spool {
    /** How often a waiting request asks {@link #isNeeded}. */
    public static final int POLL_MILLIS = 250;

    /** A shorter request fits into a proxy's buffer. */
    public static final int REQUEST_BYTES_MIN = 8 << 10;

    /** {@link ReceiveWindows#keepOpen} can make up for this many unread bytes. */
    public static final long BYTES_MAX = 500 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(Spool.class);
    private static final int BLOCK_BYTES = 16 << 10;
    private static final int READ_BYTES = 64 << 10;

    /** More than the member's safeguards need, so that the spool raises no alarm. */
    private static final long FREE_BYTES_MIN = 256 << 20;

    private static final long NEEDED_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Path dataDirectory;
    private final long bytesMax;
    private final MemoryBudget budget;
    private final ListenerMeters meters;
    private volatile long stalledNanos = System.nanoTime() - NEEDED_NANOS;

    // Guarded by this.
    private final BitSet blocks = new BitSet();
    private @Nullable FileChannel file;
    private long capacity;
    private long failedNanos = System.nanoTime() - RETRY_NANOS;

    /** @param dataDirectory holds the file; if it does not exist, as for a proxy, the temporary directory does */
    public Spool(Path dataDirectory, long bytesMax, MemoryBudget budget, ListenerMeters meters) {
        this.dataDirectory = dataDirectory;
        this.bytesMax = bytesMax;
        this.budget = budget;
        this.meters = meters;
    }

    /** Returns a spool that never has room. */
    static Spool none(MemoryBudget budget) {
        return new Spool(Path.of(""), 0, budget, ListenerMeters.NONE);
    }

    /** Records that a request or a response holds memory and makes no progress. */
    public void transferStalled() {
        if (budget.waiting() > 0) {
            stalledNanos = System.nanoTime();
        }
    }

    /** Whether a transfer has recently stalled while requests waited, which may have been its cause. */
    public boolean isNeeded() {
        return System.nanoTime() - stalledNanos < NEEDED_NANOS;
    }

    /** Reserves room for a positive number of bytes. Returns null if there is none. */
    public synchronized @Nullable Extent reserve(long bytes) {
        if (bytes > bytesMax || System.nanoTime() - failedNanos < RETRY_NANOS) {
            return null;
        }
        try {
            FileChannel open = file == null ? open() : file;
            int count = (int) ((bytes + BLOCK_BYTES - 1) / BLOCK_BYTES);
            int first = firstGap(count);
            if ((long) (first + count) * BLOCK_BYTES > capacity) {
                closeIfEmpty();
                return null;
            }
            blocks.set(first, first + count);
            return new Extent(open, first, count, (int) bytes);
        } catch (IOException e) {
            failed(e);
            return null;
        }
    }

    private int firstGap(int count) {
        int first = blocks.nextClearBit(0);
        for (int end = blocks.nextSetBit(first); end >= 0 && end - first < count; end = blocks.nextSetBit(first)) {
            first = blocks.nextClearBit(end);
        }
        return first;
    }

    private FileChannel open() throws IOException {
        Path directory =
                Files.isDirectory(dataDirectory) ? dataDirectory : Path.of(System.getProperty("java.io.tmpdir"));
        var disk = Files.getFileStore(directory);
        // The store and the WAL need room for the same requests. A tmpfs counts against the limit on memory.
        long room = (disk.getUsableSpace() - FREE_BYTES_MIN) / 3;
        if (room <= 0) {
            throw new IOException(directory + " has less than " + (FREE_BYTES_MIN >> 20) + " MiB free");
        }
        capacity = Math.min(Math.min(bytesMax, room), disk.type().equals("tmpfs") ? budget.limit() : bytesMax);
        FileChannel opened = FileChannel.open(
                Files.createTempFile(directory, "quoin-spool-", ".tmp"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        file = opened;
        return opened;
    }

    private synchronized void release(int first, int count) {
        blocks.clear(first, first + count);
        closeIfEmpty();
    }

    private void closeIfEmpty() {
        FileChannel open = file;
        if (open != null && blocks.isEmpty()) {
            file = null;
            try {
                open.close();
            } catch (IOException e) {
                failed(e);
            }
        }
    }

    private synchronized void failed(IOException cause) {
        if (System.nanoTime() - failedNanos >= RETRY_NANOS) {
            failedNanos = System.nanoTime();
            LOG.atWarn()
                    .addKeyValue("error", cause.toString())
                    .log("cannot keep waiting requests on disk, so bursts through a proxy may be refused;"
                            + " check the disk, or give the process more memory");
        }
    }

    /** The part of the file that one request has, as a queue of bytes. Confined to the request's event loop. */
    public final class Extent {
        private final FileChannel channel;
        private final int firstBlock;
        private final int blockCount;
        private final int length;
        private final OneTimeCipher cipher = new OneTimeCipher();
        private int written;
        private int read;

        private Extent(FileChannel channel, int firstBlock, int blockCount, int length) {
            this.channel = channel;
            this.firstBlock = firstBlock;
            this.blockCount = blockCount;
            this.length = length;
        }

        /** Takes as many of the bytes as there is room for, and returns their number. */
        public int write(ByteBuf data) throws IOException {
            int count = Math.min(data.readableBytes(), length - written);
            try {
                for (int end = written + count; written < end; ) {
                    byte[] piece = new byte[Math.min(READ_BYTES, end - written)];
                    data.readBytes(piece);
                    for (ByteBuffer buffer = ByteBuffer.wrap(cipher.encrypt(piece)); buffer.hasRemaining(); ) {
                        written += channel.write(buffer, position(written));
                    }
                }
            } catch (IOException e) {
                throw counted(e);
            }
            return count;
        }

        /** Whether all that was written has been read. */
        public boolean isEmpty() {
            return read == written;
        }

        /** Returns the next bytes. */
        public byte[] read() throws IOException {
            byte[] bytes = new byte[Math.min(READ_BYTES, written - read)];
            try {
                for (ByteBuffer buffer = ByteBuffer.wrap(bytes); buffer.hasRemaining(); ) {
                    if (channel.read(buffer, position(read + buffer.position())) < 0) {
                        throw new EOFException("the spool file has been truncated");
                    }
                }
            } catch (IOException e) {
                throw counted(e);
            }
            read += bytes.length;
            return cipher.decrypt(bytes);
        }

        private long position(int offset) {
            return (long) firstBlock * BLOCK_BYTES + offset;
        }

        private IOException counted(IOException failure) {
            failed(failure);
            meters.refused(Limit.SPOOL);
            return failure;
        }

        /** Frees the room. Call it once. */
        public void close() {
            meters.spooled(written);
            release(firstBlock, blockCount);
        }
    }
}
