package dev.quoin.backend.buffer;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.NoSpaceException;
import dev.quoin.backend.directory.SharedSnapshot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The monitor between transactions and the writer thread. A transaction holds the lock from begin to end, so that a
 * batch is only ever sealed between two of them; the engine is never called under it. Only in {@link #spill} does a
 * transaction release the lock, and {@code spilling} then keeps others from writing or sealing its batch.
 *
 * <p>Invariant: appliedCount <= sealedCount, and their difference is the number of sealed batches in the view.
 */
public final class BatchQueue {

    /** How long an idle engine keeps the same snapshot, and with it the files that its cleaner has emptied. */
    private static final long SNAPSHOT_AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private static final long REST_MILLIS_MAX = 100;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition work = lock.newCondition();
    private final Condition progress = lock.newCondition();

    private final Deque<WriteBuffer> sealed = new ArrayDeque<>();
    private final Deque<WriterWork.BoundaryTask> tasks = new ArrayDeque<>();
    private final List<Pin> pins = new ArrayList<>();
    private WriteBuffer current = new WriteBuffer();

    /** When the writer's last wait ends without a signal. A busy writer needs none: it looks at the open batch before it waits. */
    private long wakeNanos = System.nanoTime();

    private long sealedBytes;
    private long sealedCount;
    private long appliedCount;
    private long syncedCount;
    private long syncWanted;

    /** The number of the batch after which the engine is to reclaim space: it must have the deletions first. */
    private long reclaimAfter = Long.MAX_VALUE;

    private boolean spilling;
    private boolean closing;
    private boolean ended;

    private volatile Batching batching;
    private volatile long storeBytes;
    private volatile View view;
    private volatile @Nullable BackendException failure;

    public BatchQueue(Batching batching, SharedSnapshot engine) {
        this.batching = batching;
        this.view = new View(current, sealed, engine);
    }

    public View view() {
        return view;
    }

    @Nullable
    public BackendException failure() {
        return failure;
    }

    public void batching(Batching changed) {
        batching = changed;
    }

    /** Records the store's size in use, by which a batch counts as small. */
    void measured(long bytesInUse) {
        storeBytes = bytesInUse;
    }

    /** Begins a transaction on the batch that is returned; {@link #leave()} ends it. */
    public WriteBuffer enter() throws BackendException {
        lockOutsideTransaction();
        boolean entered = false;
        try {
            await(this::hasRoom);
            checkUsable();
            if (current.isEmpty()) {
                current.begin(System.nanoTime());
            }
            entered = true;
            return current;
        } finally {
            if (!entered) {
                lock.unlock();
            }
        }
    }

    private boolean hasRoom() {
        return !spilling && sealed.size() < Batching.PENDING_BATCHES_MAX && sealedBytes < Batching.pendingBytesMax();
    }

    /** Seals the appended records of the open batch, and returns the buffer in which the open transaction continues. */
    WriteBuffer spill() throws BackendException {
        spilling = true;
        await(() -> sealed.size() <= 1);
        if (closing) {
            fail(new BackendException("the store was closed during a transaction"));
        }
        checkUsable();
        seal(current.column(), current.withoutColumn());
        return current;
    }

    /** Waits, with the lock released, until a condition holds or the queue is no longer usable. */
    private void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean() && failure == null && !closing) {
            progress.awaitUninterruptibly();
        }
    }

    void leave() {
        try {
            current.endTransaction();
            if (spilling || batching.full(current)) {
                spilling = false;
                seal(current, new WriteBuffer());
                progress.signalAll();
            } else if (!current.isEmpty() && batching.dueNanos(current, storeBytes) - wakeNanos < 0) {
                work.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Ends the open transaction without publishing it. The failure keeps its batch from the engine. */
    void abort(BackendException cause) {
        fail(cause);
        lock.unlock();
    }

    public boolean inTransaction() {
        return lock.isHeldByCurrentThread();
    }

    /** Whether the queue is usable, and no transaction is open or has to wait. It waits only briefly, as the disk may hang. */
    public boolean rests() {
        boolean entered = false;
        try {
            entered = lock.tryLock(REST_MILLIS_MAX, TimeUnit.MILLISECONDS);
            return entered && hasRoom() && failure == null && !closing;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            if (entered) {
                lock.unlock();
            }
        }
    }

    /** Waits until all ended transactions are applied to the engine, and synced if {@code synced} is set. */
    public void flush(boolean synced) throws BackendException {
        lockOutsideTransaction();
        try {
            long number = sealAll();
            if (synced && syncedCount < number) {
                syncWanted = Math.max(syncWanted, number);
                work.signal();
            }
            while (appliedCount < number || (synced && syncedCount < number)) {
                checkUsable();
                progress.awaitUninterruptibly();
            }
        } finally {
            lock.unlock();
        }
    }

    /** A snapshot with exactly the transactions that have ended so far, which the caller must release. */
    public SharedSnapshot pin() throws BackendException {
        lockOutsideTransaction();
        try {
            long number = sealAll();
            if (appliedCount == number) {
                return view.engine().share();
            }
            Pin pin = new Pin(number);
            pins.add(pin);
            try {
                while (pin.snapshot == null) {
                    checkUsable();
                    progress.awaitUninterruptibly();
                }
                return pin.snapshot;
            } finally {
                pins.remove(pin);
            }
        } finally {
            lock.unlock();
        }
    }

    private long sealAll() throws BackendException {
        await(() -> !spilling);
        checkUsable();
        if (!current.isEmpty()) {
            seal(current, new WriteBuffer());
        }
        return sealedCount;
    }

    private void seal(WriteBuffer batch, WriteBuffer next) {
        sealed.addFirst(batch);
        sealedBytes += batch.bytes();
        sealedCount++;
        current = next;
        view = new View(current, sealed, view.engine());
        work.signal();
    }

    public void wantReclaim() {
        locked(() -> {
            reclaimAfter = sealedCount + (current.isEmpty() ? 0 : 1);
            work.signal();
        });
    }

    /** Has the writer thread run a task between two batches, also after a failure; false if that thread has ended. */
    boolean atBoundary(WriterWork.BoundaryTask task) {
        lock.lock();
        try {
            if (ended) {
                return false;
            }
            tasks.addLast(task);
            work.signal();
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Lets the writer thread apply the remaining batches, and then end. */
    public void close() {
        lockOutsideTransaction();
        try {
            closing = true;
            work.signal();
            progress.signalAll();
        } finally {
            lock.unlock();
        }
    }

    // ---- the writer thread's side

    /** Waits for the next thing to do. Only {@link WriterWork.Stop} once the queue is closed and empty. */
    public WriterWork next() {
        lock.lock();
        try {
            while (true) {
                WriterWork ready = ready();
                if (ready != null) {
                    ended = ready instanceof WriterWork.Stop;
                    return ready;
                }
                boolean idle = current.isEmpty() || spilling || failure != null;
                long now = System.nanoTime();
                wakeNanos = idle ? now + SNAPSHOT_AGE_NANOS_MAX : batching.dueNanos(current, storeBytes);
                long waitNanos = wakeNanos - now;
                if (waitNanos <= 0) {
                    seal(current, new WriteBuffer());
                    continue;
                }
                try {
                    boolean signalled = work.awaitNanos(waitNanos) > 0;
                    if (!signalled && current.isEmpty() && failure == null) {
                        return new WriterWork.Refresh();
                    }
                } catch (InterruptedException e) {
                    // No other code has this thread. The interrupt status is clear again, as the engine requires.
                }
            }
        } finally {
            lock.unlock();
        }
    }

    private @Nullable WriterWork ready() {
        if (!tasks.isEmpty()) {
            return new WriterWork.Run(tasks.removeFirst());
        }
        if (failure != null) {
            return closing ? new WriterWork.Stop() : null;
        }
        if (syncWanted > syncedCount && appliedCount >= syncWanted) {
            // Before further batches, which could otherwise delay the sync for ever.
            return new WriterWork.Sync(appliedCount);
        }
        if (!sealed.isEmpty()) {
            return new WriterWork.Apply(sealed.getLast());
        }
        if (closing && !spilling && !current.isEmpty()) {
            seal(current, new WriteBuffer());
            return new WriterWork.Apply(sealed.getLast());
        }
        if (closing) {
            return new WriterWork.Stop();
        }
        if (appliedCount >= reclaimAfter) {
            reclaimAfter = Long.MAX_VALUE;
            return new WriterWork.Reclaim();
        }
        return null;
    }

    /** Records that the oldest sealed batch is applied; {@code engine} is the snapshot after it. */
    void applied(SharedSnapshot engine) {
        locked(() -> {
            sealedBytes -= sealed.removeLast().bytes();
            appliedCount++;
            refreshed(engine);
            for (Iterator<Pin> i = pins.iterator(); i.hasNext(); ) {
                Pin pin = i.next();
                if (pin.number == appliedCount) {
                    pin.snapshot = engine.share();
                    i.remove();
                }
            }
            progress.signalAll();
        });
    }

    /** Replaces the engine's snapshot with a newer one. */
    void refreshed(SharedSnapshot engine) {
        locked(() -> {
            SharedSnapshot old = view.engine();
            view = new View(current, sealed, engine);
            old.release();
        });
    }

    void synced(long number) {
        locked(() -> {
            syncedCount = number;
            progress.signalAll();
        });
    }

    /** Nothing is written from now on; what is in memory can still be read. The first failure stays. */
    public void fail(BackendException cause) {
        locked(() -> {
            if (failure == null) {
                failure = cause;
            }
            progress.signalAll();
            work.signal();
        });
    }

    private void locked(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }

    private void lockOutsideTransaction() {
        if (lock.isHeldByCurrentThread()) {
            throw new IllegalStateException("this thread has a transaction open already");
        }
        lock.lock();
    }

    private void checkUsable() throws BackendException {
        BackendException cause = failure;
        if (cause != null) {
            String message = "the store has failed: " + cause.getMessage();
            throw cause instanceof NoSpaceException
                    ? new NoSpaceException(message, cause)
                    : new BackendException(message, cause);
        }
        if (closing) {
            throw new BackendException("the store is closed");
        }
    }

    /** A call of {@link #pin} that waits for the snapshot after batch {@code number}. */
    private static final class Pin {
        final long number;

        @Nullable
        SharedSnapshot snapshot;

        Pin(long number) {
            this.number = number;
        }
    }
}
