package dev.quoin.server.proposal;

import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.server.concurrent.MemberExecutors;
import dev.quoin.server.read.ReadFailures;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The two small pools for work that must not run on an event loop: reads of many keys, and maintenance. Their queues are
 * bounded; what overflows is answered as too many requests. Their threads are never interrupted.
 */
public final class Workers implements AutoCloseable {

    private static final int READERS = 2;

    /** More than the calls that the memory budget admits, at about 4 KiB each: only a bundle that calls the member directly meets it. */
    private static final int READS_WAITING_MAX =
            (int) Math.max(10_000, Math.min(1 << 20, MemoryBudget.PROCESS.limit() >> 12));

    private static final int MAINTAINERS = 4;
    private static final int MAINTENANCE_WAITING_MAX = 100;

    private final MemberExecutors.Pool readers;
    private final MemberExecutors.Pool maintainers;
    private volatile boolean closed;

    public Workers(MemberExecutors executors) {
        readers = executors.pool("quoin-read", READERS, READS_WAITING_MAX);
        maintainers = executors.pool("quoin-maintenance", MAINTAINERS, MAINTENANCE_WAITING_MAX);
    }

    /** Runs a large read, and completes the reply with its result. */
    public <T> void read(Reply<T> reply, Callable<T> work) {
        submit(readers, reply, () -> run(reply, work));
    }

    /** Runs a large read that completes the reply itself. */
    public void read(Reply<?> reply, Runnable work) {
        submit(readers, reply, work);
    }

    /** Runs a large read, and calls {@code failed} if it throws; false if the queue is full. */
    public boolean read(Runnable work, Consumer<MemberException> failed) {
        return readers.execute(work, failed);
    }

    /** Runs a maintenance task, and completes the reply with its result. */
    public <T> void maintain(Reply<T> reply, Callable<T> work) {
        submit(maintainers, reply, () -> run(reply, work));
    }

    /** Runs a maintenance task that completes the reply itself. */
    public void maintain(Reply<?> reply, Runnable work) {
        submit(maintainers, reply, work);
    }

    /** Runs a maintenance task, and calls {@code failed} if it throws; false if the queue is full. */
    public boolean maintain(Runnable work, Consumer<MemberException> failed) {
        return maintainers.execute(work, failed);
    }

    /** Runs a background task; false if the queue is full. */
    public boolean maintain(Runnable work) {
        return maintainers.execute(work);
    }

    /** Runs a maintenance task. The future is canceled if the queue is full or the pool is closed. */
    public <T> CompletableFuture<T> compute(Callable<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Runnable task = () -> {
            try {
                result.complete(work.call());
            } catch (Exception e) {
                result.completeExceptionally(e);
            }
        };
        if (!maintainers.execute(task, result::completeExceptionally)) {
            result.cancel(false);
        }
        return result;
    }

    /** Waits a bounded time for running tasks to finish. */
    @Override
    public void close() {
        closed = true;
        readers.close();
        maintainers.close();
    }

    private void submit(MemberExecutors.Pool pool, Reply<?> reply, Runnable work) {
        if (!pool.execute(work, reply::failed)) {
            reply.failed(new MemberException(closed ? EtcdError.STOPPED : EtcdError.TOO_MANY_REQUESTS));
        }
    }

    private static <T> void run(Reply<T> reply, Callable<T> work) {
        T response;
        try {
            response = work.call();
        } catch (Exception e) {
            reply.failed(ReadFailures.of(e));
            return;
        }
        reply.done(response);
    }
}
