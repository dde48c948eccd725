package dev.quoin.server.loop;

import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import java.util.function.Consumer;

/**
 * Makes everything of a member that runs by itself, so that a simulation can run whole members on one thread with its own
 * time. Nothing in this bundle makes a thread otherwise, but what opens and closes a member in a framework.
 */
public interface MemberExecutors {

    /**
     * An executor, not started.
     *
     * @param afterBurst run on the executor after each run of tasks, and once at start
     */
    SerialExecutor serial(String name, Runnable afterBurst);

    /** A pool, started. */
    Pool pool(String name, int threads, int waitingMax);

    /** A timer, started. */
    Timer timer(String name);

    /** Runs tasks that may take long, several at once. */
    interface Pool extends AutoCloseable {

        /** Hands a task over; false where the pool is closed or too many wait. What it throws is only logged. */
        boolean execute(Runnable task);

        /** The same for a task that answers a request: if it throws, {@code failed} answers, so that the client does not wait. */
        default boolean execute(Runnable task, Consumer<MemberException> failed) {
            return execute(() -> {
                try {
                    task.run();
                } catch (RuntimeException | Error e) {
                    failed.accept(new MemberException(
                            EtcdError.Code.INTERNAL, "etcdserver: request failed; see the member's log"));
                    throw e;
                }
            });
        }

        /** Lets what was handed over come to its end, for a bounded time. */
        @Override
        void close();
    }

    /** Runs short tasks at their time, one at a time; what one throws is logged and ends no other. */
    interface Timer extends AutoCloseable {

        /** Runs a task every so many milliseconds, first after one interval; runs that were missed are not made up for. */
        void every(long millis, Runnable task);

        /** Runs a task once, so many milliseconds from now. */
        void after(long millis, Runnable task);

        /** Forgets what is to come and lets what runs come to its end, for a bounded time. */
        @Override
        void close();
    }
}
