package dev.quoin.server.concurrent;

import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.common.errors.SafeCaller;
import java.util.function.Consumer;

/**
 * Creates all executors, pools and timers of a member, so that a simulation can run whole members on one thread in
 * virtual time. The only other threads of this bundle are those that open and close a member.
 */
public interface MemberExecutors {

    /**
     * An executor that is not started yet.
     *
     * @param afterBurst runs on the executor after each burst of tasks, and once at its start
     */
    SerialExecutor serial(String name, Runnable afterBurst);

    /** A pool, started. */
    Pool pool(String name, int threads, int waitingMax);

    /** A timer, started. */
    Timer timer(String name);

    /** Runs tasks that may take long, several at once. */
    interface Pool extends AutoCloseable {

        /** Queues a task; false if the pool is closed or its queue is full. An exception of the task is only logged. */
        boolean execute(Runnable task);

        /** Queues a task that answers a request. If the task throws, {@code failed} gets an error for the client. */
        default boolean execute(Runnable task, Consumer<MemberException> failed) {
            Runnable report = () -> failed.accept(
                    new MemberException(EtcdError.Code.INTERNAL, "etcdserver: request failed; see the member's log"));
            return execute(() -> SafeCaller.cleanUpOnFailure(task, report));
        }

        /** Waits for the queued tasks, for a bounded time. */
        @Override
        void close();
    }

    /** Runs short tasks at their time, one at a time. An exception of a task is logged, and cancels no task. */
    interface Timer extends AutoCloseable {

        /** Runs a task every {@code millis}, first within one interval. Missed runs are skipped. */
        void every(long millis, Runnable task);

        /** Runs a task once, after {@code millis}. */
        void after(long millis, Runnable task);

        /** Runs a task now, on the timer's thread. */
        default void now(Runnable task) {
            after(0, task);
        }

        /** Cancels the scheduled tasks, and waits for a running one for a bounded time. */
        @Override
        void close();
    }
}
