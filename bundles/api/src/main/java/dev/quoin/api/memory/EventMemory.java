package dev.quoin.api.memory;

import dev.quoin.api.memory.Charge.Work;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Charges the events that one watch stream has not sent yet. It measures how fast the client reads and chooses the stream's
 * {@link Work} from that, so that a prompt client does not queue behind slow ones.
 *
 * <p>A batch that is refused is dropped, and read again later. The stream waits for a reservation of that batch's size, which is
 * kept until the batch comes again: otherwise other streams could take the memory meanwhile, every time. This class is thread-safe.
 */
public final class EventMemory implements AutoCloseable {
    /** A stream may hold this much without a charge, so that small events flow whatever the budget holds. */
    private static final long UNCOUNTED_BYTES_MAX = 4 << 10;

    /** A client is slow if it blocks its stream for this long beyond the time that 1 MB/s would take. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long NANOS_PER_BYTE = 1_000;

    /** A slow client counts as prompt again when it has read this much without delay. */
    private static final long RECOVERY_BYTES = 2 << 20;

    /** The batch for a reservation may never come, because its watcher was canceled or its revisions were compacted. */
    private static final long RESERVATION_MILLIS = 5_000;

    /** The most that is reserved beyond the refused batch, after a reservation has proved too small. */
    private static final long SPARE_BYTES_MAX = 1 << 20;

    /** Runs tasks on the stream's own thread. */
    @FunctionalInterface
    public interface Scheduler {
        /** Runs a task after a delay, which may be 0, and never within this call. Any thread may call it. */
        void after(long millis, Runnable task);
    }

    private final Charge events;
    private final LongUnaryOperator cost;
    private final Scheduler scheduler;
    private final LongSupplier nanoTime;

    private long heldBytes;
    private long bytesSinceReady;
    private boolean blocked;
    private long blockedSince;

    /** Positive while the client counts as slow. */
    private long bytesToRecover;

    /** Whether the stream has been up to date since its client was last slow. */
    private boolean keptUp;

    /** The largest batch that was refused since the last reservation was asked for; 0 if none. */
    private long refusedBytes;

    private long spareBytes;
    private @Nullable Reservation reservation;
    private boolean closed;

    private static final class Reservation {
        final Charge charge;
        final Work work;
        final long batchBytes;
        long bytesLeft;
        boolean granted;

        Reservation(Charge charge, Work work, long batchBytes, long spareBytes) {
            this.charge = charge;
            this.work = work;
            this.batchBytes = batchBytes;
            this.bytesLeft = batchBytes + spareBytes;
        }
    }

    /**
     * Creates the accounting for one watch stream. The caller must close it when the stream ends.
     *
     * @param call the charge of the stream's call
     * @param cost maps the size of events to the number of bytes to charge for them
     * @param nanoTime a monotonic clock, in nanoseconds
     */
    public EventMemory(Charge call, LongUnaryOperator cost, Scheduler scheduler, LongSupplier nanoTime) {
        this.events = call.child(Charge.Kind.RESPONSE);
        this.cost = cost;
        this.scheduler = scheduler;
        this.nanoTime = nanoTime;
    }

    /**
     * Tries to charge a batch of events, and returns whether it fits. If it does not, call {@link #reserveOrWait} once
     * the stream has sent its pending events.
     *
     * @param current whether the batch has only events of the store's newest revision
     */
    public synchronized boolean tryAdd(long bytes, boolean current) {
        keptUp |= current;
        boolean uncounted = bytes == 0 || heldBytes + bytes <= UNCOUNTED_BYTES_MAX;
        if (!(takeReserved(bytes) || uncounted || take(bytes))) {
            refusedBytes = Math.max(refusedBytes, bytes);
            if (reservation != null && reservation.granted) {
                spareBytes = Math.min(SPARE_BYTES_MAX, bytes + spareBytes);
                release(reservation);
            }
            return false;
        }
        heldBytes += bytes;
        bytesSinceReady += bytes;
        return true;
    }

    private boolean take(long bytes) {
        Work before = events.work();
        events.classify(work(bytes));
        boolean fits = events.trySet(charge(heldBytes + bytes));
        if (!fits) {
            events.classify(before);
        }
        return fits;
    }

    private boolean takeReserved(long bytes) {
        Reservation reserved = reservation;
        if (reserved == null || !reserved.granted || bytes > reserved.bytesLeft) {
            return false;
        }
        events.classify(reserved.work);
        events.set(charge(heldBytes + bytes));
        reserved.bytesLeft -= bytes;
        // A much smaller batch is another watcher's, and the one that was refused is still to come.
        if (2 * bytes >= reserved.batchBytes) {
            spareBytes = 0;
            release(reserved);
        }
        return true;
    }

    private Work work(long bytes) {
        boolean small = bytes <= MemoryBudget.SMALL_BYTES;
        if (blocked || (bytesToRecover > 0 && !(small && keptUp))) {
            return Work.SLOW_WATCH;
        }
        return keptUp || small ? Work.WATCH : Work.CATCH_UP;
    }

    private long charge(long bytes) {
        return bytes <= UNCOUNTED_BYTES_MAX ? 0 : cost.applyAsLong(bytes);
    }

    /**
     * Records the state of the stream after it has written what it could.
     *
     * @param unsentBytes the bytes of the events that it still holds
     * @param ready whether the connection can accept more data
     */
    public synchronized void flushed(long unsentBytes, boolean ready) {
        heldBytes = unsentBytes;
        if (charge(heldBytes) != events.bytes()) {
            events.set(charge(heldBytes));
        }
        if (ready) {
            boolean slow =
                    blocked && nanoTime.getAsLong() - blockedSince > GRACE_NANOS + NANOS_PER_BYTE * bytesSinceReady;
            bytesToRecover = slow ? RECOVERY_BYTES : Math.max(0, bytesToRecover - bytesSinceReady);
            keptUp &= !slow;
            bytesSinceReady = 0;
        } else if (!blocked) {
            blockedSince = nanoTime.getAsLong();
        }
        blocked = !ready;
    }

    /**
     * Reserves the memory for the batch that was refused. Returns true if the stream may ask for its batches again now.
     * Otherwise {@code resume} runs on the scheduler when it may, once for all calls that were made during the wait.
     */
    public synchronized boolean reserveOrWait(Runnable resume) {
        if (reservation != null) {
            return reservation.granted;
        }
        if (refusedBytes == 0 || closed) {
            return true;
        }
        Reservation wanted =
                new Reservation(events.sibling(Charge.Kind.RESPONSE), work(refusedBytes), refusedBytes, spareBytes);
        reservation = wanted;
        refusedBytes = 0;
        events.classify(wanted.work);
        // A revision cannot be divided, so one that could never fit waits for the most that can.
        long bytes =
                Math.min(charge(wanted.bytesLeft), events.budget().admission.bytesMax(Charge.Kind.RESPONSE));
        Runnable later = () -> {
            granted(wanted);
            resume.run();
        };
        if (bytes == 0 || wanted.charge.addOrWait(bytes, () -> scheduler.after(0, later))) {
            granted(wanted);
        }
        return wanted.granted;
    }

    private synchronized void granted(Reservation reserved) {
        reserved.granted = true;
        // All refused batches are offered again now.
        refusedBytes = 0;
        scheduler.after(RESERVATION_MILLIS, () -> release(reserved));
    }

    private synchronized void release(Reservation reserved) {
        if (reservation == reserved) {
            reservation = null;
            reserved.charge.close();
        }
    }

    /** Releases the memory of the stream's events, and any reservation. */
    @Override
    public synchronized void close() {
        closed = true;
        events.close();
        if (reservation != null) {
            release(reservation);
        }
    }
}
