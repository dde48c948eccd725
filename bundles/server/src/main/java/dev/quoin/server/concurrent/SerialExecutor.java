package dev.quoin.server.concurrent;

import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs tasks one at a time in the order of submission, and a fixed {@code afterBurst} task whenever the queue has
 * become empty. Any thread may call it.
 */
public interface SerialExecutor extends AutoCloseable {

    /**
     * Runs {@code afterBurst} once, and then the tasks, including those submitted earlier. Called once.
     *
     * @param onFailure gets the exception of a task, which also ends the executor
     */
    void start(Consumer<Throwable> onFailure);

    /** Queues a task. A closed executor drops it silently. */
    void submit(Runnable task);

    /** Whether the queue is empty. */
    boolean quiet();

    /** Runs a task on the executor and waits for its result. A caller on the executor runs it directly. */
    <T> T ask(Supplier<T> question);

    /**
     * Runs the queued tasks and ends the executor. Waits for that for a bounded time, unless the caller is on the
     * executor.
     */
    @Override
    void close();

    /** After {@link #close}: whether the executor has ended. False if a task is still blocked. */
    default boolean ended() {
        return true;
    }
}
