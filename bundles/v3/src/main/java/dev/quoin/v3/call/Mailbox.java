package dev.quoin.v3.call;

import dev.quoin.common.errors.SafeCaller;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tasks for one event loop, in order. However many arrive while the loop is busy, it is woken once.
 *
 * <p>Bounded by its users: each call and each stream has at most one task in it.
 */
public final class Mailbox {

    private static final Logger LOG = LoggerFactory.getLogger(Mailbox.class);

    private record Node(Runnable task, @Nullable Node next) {}

    private final Executor executor;

    /** Newest first. The thread that adds a task to an empty list wakes the loop. */
    private final AtomicReference<@Nullable Node> tasks = new AtomicReference<>();

    public Mailbox(Executor executor) {
        this.executor = executor;
    }

    /**
     * Queues a task on the loop, from any thread. If the loop has ended, the task is dropped, because its connection is
     * closed too.
     */
    public void put(Runnable task) {
        Node node;
        do {
            node = new Node(task, tasks.get());
        } while (!tasks.compareAndSet(node.next(), node));
        if (node.next() == null) {
            try {
                executor.execute(this::drain);
            } catch (RejectedExecutionException e) {
                tasks.set(null);
            }
        }
    }

    private void drain() {
        Node newest = tasks.getAndSet(null);
        Node oldest = null;
        while (newest != null) {
            oldest = new Node(newest.task(), oldest);
            newest = newest.next();
        }
        for (Node node = oldest; node != null; node = node.next()) {
            runLogged(node.task());
        }
    }

    /** Logs what a task throws. Otherwise the tasks of other calls behind it would be lost, or its timer would be canceled. */
    static void runLogged(Runnable task) {
        SafeCaller.run(task::run, e -> LOG.atError().setCause(e).log("a task of a gRPC call failed"));
    }
}
