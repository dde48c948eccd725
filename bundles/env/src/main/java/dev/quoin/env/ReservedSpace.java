package dev.quoin.env;

import dev.quoin.api.env.Disk;
import dev.quoin.os.FileIdentity;
import dev.quoin.os.SystemErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Deque;
import java.util.Iterator;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The reservations of one {@link LocalDisk}, one for each open file at most. Other processes cannot use reserved space, but
 * the member can: it is released piece by piece when the member's own writes need it. Thread-safe.
 *
 * <p>A write that has failed on a full disk is repeated after a release, but a sync never is. The store cannot use the
 * released blocks if {@code --wal-dir} is on another file system. Nor can it if a process of root has filled the blocks
 * that ext4 keeps for root, unless the member runs as root.
 */
final class ReservedSpace {

    /** A reservation leaves this much of the file system free, and is smaller than asked for if necessary. */
    static final long FREE_BYTES_MIN = 64L << 20;

    /** How much is written into reserved space between two checks of the free space. */
    static final long CHECK_BYTES = 1L << 20;

    private static final Logger LOG = LoggerFactory.getLogger(ReservedSpace.class);

    /** The first allocation waits this long too, so that a tool that opens a file briefly allocates nothing. */
    private static final long INTERVAL_MILLIS = 500;

    private static final long AFTER_FAILURE_MILLIS = 10_000;

    /** The free bytes of the file system that holds an existing path. */
    interface FreeBytes {
        long at(Path path) throws IOException;
    }

    private final BlockAllocator allocator;
    private final FreeBytes free;

    /** Oldest first. The oldest is written first, so it is allocated first and released last. */
    private final Deque<Reservation> reservations = new ConcurrentLinkedDeque<>();

    private final AtomicLong uncheckedBytes = new AtomicLong();
    private final AtomicBoolean warned = new AtomicBoolean();
    private @Nullable Thread allocating;

    ReservedSpace(BlockAllocator allocator, FreeBytes free) {
        this.allocator = allocator;
        this.free = free;
    }

    /** Begins to reserve the rest of a file. Returns null on a platform that does not tell its file systems apart. */
    synchronized @Nullable Reservation add(Path file, long from) throws IOException {
        if (!FileIdentity.hasInodes(file)) {
            return null;
        }
        Reservation reservation = new Reservation(file, FileIdentity.device(file), from);
        reservations.add(reservation);
        if (allocating == null) {
            allocating = new Thread(this::allocateUntilInterrupted, "quoin-reserve-space");
            allocating.setDaemon(true);
            allocating.start();
        }
        return reservation;
    }

    /** Ends a reservation, and with the last one the thread. */
    synchronized void remove(Reservation reservation) {
        reservations.remove(reservation);
        if (reservations.isEmpty() && allocating != null) {
            allocating.interrupt();
            allocating = null;
        }
        try {
            reservation.close();
        } catch (IOException e) {
            LOG.warn("failed to release the reserved space of a file that is being closed", e);
        }
    }

    private void allocateUntilInterrupted() {
        try {
            while (true) {
                Thread.sleep(INTERVAL_MILLIS);
                for (Reservation reservation : reservations) {
                    allocate(reservation);
                }
            }
        } catch (InterruptedException lastFileClosed) {
            Thread.currentThread().interrupt();
        }
    }

    private void allocate(Reservation reservation) throws InterruptedException {
        Reservation.Gap gap = reservation.gap();
        try {
            long room = gap.bytes() == 0 ? 0 : free.at(gap.path()) - FREE_BYTES_MIN;
            if (room >= CHECK_BYTES) {
                allocator.allocate(reservation, gap, Math.min(room, gap.bytes()));
                warned.set(false);
            }
        } catch (IOException | RuntimeException e) {
            // A file that was renamed or closed meanwhile is no failure.
            if (Files.exists(gap.path()) && reservations.contains(reservation)) {
                if (!warned.getAndSet(true)) {
                    LOG.warn("failed to reserve disk space for {}; retrying", gap.path(), e);
                }
                Thread.sleep(AFTER_FAILURE_MILLIS);
            }
        }
    }

    /** The free bytes of a path's file system, and those that can be released there. */
    long usableBytes(Path path) throws IOException {
        Path existing = nearestExisting(path);
        long bytes = 0;
        if (!reservations.isEmpty()) {
            Object device = FileIdentity.device(existing);
            for (Reservation reservation : reservations) {
                bytes += reservation.device().equals(device) ? reservation.unusedBytes() : 0;
            }
        }
        long unreserved = free.at(existing);
        // A file system without a limit reports Long.MAX_VALUE.
        return Math.max(unreserved, unreserved + bytes);
    }

    /** See {@link Disk#withReservedSpace}. It releases little at first, because whatever filled the disk may take the rest. */
    void write(Path path, long bytes, Disk.Write write) throws IOException {
        for (long wanted = bytes + Reservation.BLOCK_BYTES; ; wanted *= 2) {
            try {
                write.run();
                return;
            } catch (IOException failure) {
                if (!releaseAfter(failure, path, bytes, wanted)) {
                    throw failure;
                }
            }
        }
    }

    private boolean releaseAfter(IOException failure, Path path, long bytes, long wanted) {
        try {
            // The system's message may be in another language; the JDK reports a failed write as a plain IOException.
            boolean full = SystemErrors.isDiskFull(failure)
                    || (failure.getClass() == IOException.class && free.at(nearestExisting(path)) < bytes);
            return full && !reservations.isEmpty() && release(FileIdentity.device(nearestExisting(path)), wanted);
        } catch (IOException e) {
            failure.addSuppressed(e);
            return false;
        }
    }

    /**
     * Announces a write into a file with a reservation. On a nearly full disk this releases twice what is written, for a
     * storage engine that stores the same data without {@link Disk#withReservedSpace}.
     */
    void use(Reservation reservation, long end) {
        if (uncheckedBytes.addAndGet(reservation.use(end)) < CHECK_BYTES) {
            return;
        }
        long written = uncheckedBytes.getAndSet(0);
        try {
            if (free.at(nearestExisting(reservation.gap().path())) < FREE_BYTES_MIN / 2) {
                release(reservation.device(), 2 * written);
            }
        } catch (IOException e) {
            LOG.warn("failed to release reserved disk space", e);
        }
    }

    /** Returns whether anything was released. */
    private boolean release(Object device, long bytes) throws IOException {
        long released = 0;
        for (Iterator<Reservation> newestFirst = reservations.descendingIterator(); newestFirst.hasNext(); ) {
            Reservation reservation = newestFirst.next();
            released += reservation.device().equals(device) ? reservation.release(bytes - released) : 0;
        }
        if (released > 0 && !warned.getAndSet(true)) {
            LOG.warn("the disk is running out of space, so the member uses what it has reserved; free some space");
        }
        return released > 0;
    }

    private static Path nearestExisting(Path path) {
        Path existing = path.toAbsolutePath();
        for (Path parent = existing.getParent(); parent != null && !Files.exists(existing); ) {
            existing = parent;
            parent = existing.getParent();
        }
        return existing;
    }
}
