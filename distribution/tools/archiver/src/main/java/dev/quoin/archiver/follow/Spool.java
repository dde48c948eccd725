package dev.quoin.archiver.follow;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import dev.quoin.archiver.encryption.PublicKey;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.RefusedException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * Queues an archiver's requests to its store, and runs them in order on another thread, so that the log is read on while the store
 * fails or hangs. The queue does not outlive the archiver. Any thread.
 *
 * <p>It may exceed its limit of bytes by one segment and one merged segment. A new archiver reads no log until the store has answered.
 */
final class Spool implements AutoCloseable {
    /** An outage adds two tasks a minute, so this is enough for ten days. */
    private static final int TASKS_MAX = 30_000;

    /** A file waits on the heap only if the spool stays below this size with it. */
    private static final int HEAP_BYTES_MAX = 2 << 20;

    private final Destination destination;
    private final ExecutorService thread;
    private final long bytesMax;
    private final Failures.Retry storing;
    private final Deque<Queued> queue = new ArrayDeque<>();
    private long bytes;
    private boolean draining;
    private boolean closed;
    private @Nullable Throwable fatal;

    /** Belongs to the draining thread. It is opened anew after a failure, which reads the credentials again. */
    private @Nullable ArchiveStore store;

    /** Requests to the store that can be repeated after a failure. */
    @FunctionalInterface
    interface Task {
        void run(ArchiveStore store) throws IOException;

        /** Returns the room that the task takes while it waits. */
        default long bytes() {
            return 0;
        }

        /** Frees that room. */
        default void release() {}
    }

    private record Queued(Task task, Failures.Retry retry, boolean repeated) {}

    /** @param thread is shut down by {@link #close} */
    Spool(Destination destination, ExecutorService thread, long bytesMax, Failures failures) {
        this.destination = destination;
        this.thread = thread;
        this.bytesMax = bytesMax;
        storing = failures.retry("", Duration.ofSeconds(1), Duration.ofSeconds(15));
    }

    /** Queues a file whose content is on the heap. */
    void put(ArchiveFile file, @Nullable PublicKey key, ByteString content) throws IOException {
        if (content.isEmpty() || bytes() + content.size() <= HEAP_BYTES_MAX) {
            add(Upload.onHeap(file, key, content));
        } else {
            putThroughFile(file, key, content::writeTo);
        }
    }

    void putThroughFile(ArchiveFile file, @Nullable PublicKey key, Upload.Content content) throws IOException {
        add(Upload.onDisk(file, key, content, destination.newSpoolFile()));
    }

    /** Queues a task that is repeated until it succeeds. The tasks after it wait for that. */
    void add(Task task) {
        enqueue(new Queued(task, storing, true));
    }

    /** Queues a task that is attempted once, and reports its result to the given activity. */
    void attempt(Task task, Failures.Retry activity) {
        enqueue(new Queued(task, activity, false));
    }

    private synchronized void enqueue(Queued next) {
        queue.add(next);
        bytes += next.task().bytes();
        if (storing.due()) {
            start();
        }
    }

    /** Repeats a failed task if that is due, and throws if a task has met a failure that no retry can fix. */
    synchronized void advance() throws RefusedException {
        if (storing.due()) {
            start();
        }
        throwIfFatal();
    }

    private synchronized void throwIfFatal() throws RefusedException {
        if (fatal != null) {
            Throwables.throwIfInstanceOf(fatal, RefusedException.class);
            Throwables.throwIfInstanceOf(fatal, Error.class);
            throw new RefusedException("the spool has failed: " + fatal);
        }
    }

    private synchronized void start() {
        if (!draining && !closed && fatal == null && !queue.isEmpty()) {
            draining = true;
            thread.execute(this::drain);
        }
    }

    private void drain() {
        try {
            Queued task = next(true);
            while (task != null) {
                boolean ended = run(task) || !task.repeated();
                if (ended) {
                    removeFirst();
                }
                task = next(ended);
            }
        } catch (RefusedException | RuntimeException | Error e) {
            synchronized (this) {
                fatal = e;
                endDraining();
            }
        }
    }

    /** Returns the next task, or ends the draining under the same lock, so that no new task is overlooked. */
    private synchronized @Nullable Queued next(boolean proceed) {
        if (proceed && !closed && !queue.isEmpty()) {
            return queue.getFirst();
        }
        endDraining();
        return null;
    }

    private synchronized void endDraining() {
        draining = false;
        notifyAll();
        if (closed) {
            closeStore();
        }
    }

    private synchronized void removeFirst() {
        Queued first = queue.poll();
        if (first != null) {
            bytes -= first.task().bytes();
            first.task().release();
        }
    }

    /** Returns whether the task has succeeded. */
    private boolean run(Queued queued) throws RefusedException {
        try {
            if (store == null) {
                store = destination.open();
            }
            queued.task().run(store);
            queued.retry().succeeded();
            return true;
        } catch (IOException | RuntimeException e) {
            // The store has been opened before, so credentials that are refused now may be in the middle of a rotation.
            if (store != null && e instanceof RefusedException refusal) {
                throw refusal;
            }
            queued.retry().failed(e);
            closeStore();
            return false;
        }
    }

    private void closeStore() {
        ArchiveStore open = store;
        store = null;
        if (open != null) {
            open.close();
        }
    }

    synchronized long bytes() {
        return bytes;
    }

    synchronized boolean isEmpty() {
        return queue.isEmpty();
    }

    synchronized boolean isFull() {
        return bytes >= bytesMax || queue.size() >= TASKS_MAX;
    }

    boolean failing() {
        return storing.failing();
    }

    /** Attempts the waiting tasks without further delay, and returns whether all of them have ended. */
    synchronized boolean finish() throws RefusedException, InterruptedException {
        start();
        while (draining) {
            wait();
        }
        throwIfFatal();
        return queue.isEmpty();
    }

    /** Drops the waiting tasks, and deletes their files. */
    @Override
    public synchronized void close() {
        closed = true;
        thread.shutdownNow();
        while (!queue.isEmpty()) {
            removeFirst();
        }
        if (!draining) {
            closeStore();
        }
    }
}
