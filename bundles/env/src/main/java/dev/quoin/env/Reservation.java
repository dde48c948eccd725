package dev.quoin.env;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;

/**
 * The disk blocks that are reserved in the unwritten end of one file. Thread-safe.
 *
 * <p>The file's owner announces each write with {@link #use} before it begins. This class changes only what lies after
 * all announced writes, and that range reads as zeros before and after every change.
 */
final class Reservation {

    static final int BLOCK_BYTES = 4096;

    /** Not the owner's channel, which an interrupted thread of a storage engine would close. */
    private final RandomAccessFile file;

    private final Object device;
    private Path path;
    private long length;
    private long usedTo;
    private long reservedTo;
    private long releases;

    /** A range that has no blocks yet. {@code releases} detects that the file was truncated while they were allocated. */
    record Gap(Path path, long from, long bytes, long releases) {}

    Reservation(Path path, Object device, long usedTo) throws IOException {
        this.file = new RandomAccessFile(path.toFile(), "rw");
        this.device = device;
        this.path = path;
        this.length = file.length();
        this.usedTo = usedTo;
        this.reservedTo = usedTo;
    }

    Object device() {
        return device;
    }

    /** Takes the file's current name, and the position from which it holds only zeros. */
    synchronized void update(Path name, long zerosFrom) {
        path = name;
        usedTo = zerosFrom;
    }

    /** Announces a write that ends at this position, and returns by how many bytes it extends the written part. */
    synchronized long use(long end) {
        long growth = Math.max(0, end - usedTo);
        usedTo += growth;
        reservedTo = Math.max(reservedTo, usedTo);
        return growth;
    }

    /** From now on the file is left alone. */
    synchronized void cancel() {
        length = 0;
        reservedTo = 0;
        releases++;
    }

    /** The bytes that {@link #release} can free. */
    synchronized long unusedBytes() {
        long firstUnusedBlock = (usedTo + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES;
        return Math.max(0, Math.min(reservedTo, length) - firstUnusedBlock);
    }

    synchronized Gap gap() {
        return new Gap(path, reservedTo, Math.max(0, length - reservedTo), releases);
    }

    /** Records that the first bytes of a gap have been allocated. */
    synchronized void allocated(Gap gap, long bytes) {
        if (gap.releases == releases) {
            reservedTo = Math.max(reservedTo, gap.from + bytes);
        }
    }

    /** Extends the reserved range by writing zeros. */
    void append(byte[] zeros) throws IOException {
        boolean empty;
        synchronized (this) {
            int bytes = (int) Math.min(zeros.length, length - reservedTo);
            if (bytes <= 0) {
                return;
            }
            file.seek(reservedTo);
            file.write(zeros, 0, bytes);
            reservedTo += bytes;
            empty = usedTo == 0;
        }
        // A file with data is synced only by its owner, who must see every failure of a sync.
        if (empty) {
            file.getFD().sync();
        }
    }

    /** Frees at least this many unused bytes, or all if there are fewer, and returns their number. The file keeps its length. */
    synchronized long release(long bytes) throws IOException {
        long wanted = Math.min(bytes, unusedBytes());
        if (wanted <= 0) {
            return 0;
        }
        long before = reservedTo;
        reservedTo = (before - wanted) / BLOCK_BYTES * BLOCK_BYTES;
        releases++;
        file.setLength(reservedTo);
        file.setLength(length);
        return before - reservedTo;
    }

    /** Frees the unused blocks. Closing a descriptor drops the process's lock on the file, so the owner must be closing too. */
    synchronized void close() throws IOException {
        try (file) {
            release(Long.MAX_VALUE);
        } finally {
            cancel();
        }
    }
}
