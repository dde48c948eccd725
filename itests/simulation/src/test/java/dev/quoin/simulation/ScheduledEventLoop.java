package dev.quoin.simulation;

import io.netty.util.concurrent.AbstractEventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.concurrent.TimeUnit;

/** The event loop of a client's connection, as events of the scheduler. It has no timers, and ends with its process. */
final class ScheduledEventLoop extends AbstractEventExecutor {
    private final Scheduler scheduler;
    private final MemberProcess process;

    ScheduledEventLoop(Scheduler scheduler, MemberProcess process) {
        this.scheduler = scheduler;
        this.process = process;
    }

    @Override
    public void execute(Runnable task) {
        scheduler.at(scheduler.now(), process, ThreadExecutorMap.apply(task, this));
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        return equals(ThreadExecutorMap.currentExecutor());
    }

    @Override
    public boolean isShuttingDown() {
        return !process.alive();
    }

    @Override
    public boolean isShutdown() {
        return !process.alive();
    }

    @Override
    public boolean isTerminated() {
        return !process.alive();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return !process.alive();
    }

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Future<?> terminationFuture() {
        throw new UnsupportedOperationException();
    }

    @Override
    @SuppressWarnings("deprecation") // abstract in the superclass
    public void shutdown() {
        throw new UnsupportedOperationException();
    }
}
