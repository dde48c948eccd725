package dev.quoin.v3.inprocess;

import io.grpc.Channel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the in-process channel as an OSGi service while the member serves, and unregisters it while the member still
 * answers.
 *
 * <p>Registration runs on a separate thread. The registering thread activates the components that wait for the channel, and
 * they may call the member at once, which would deadlock on one of the member's own threads.
 */
final class ChannelOffer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ChannelOffer.class);
    private static final int WITHDRAW_SECONDS_MAX = 5;
    private static final int IDLE_SECONDS = 1;
    /** Capacity of the worker's queue. Each start and each stop of the member adds one task. */
    private static final int TASKS_MAX = 1024;

    private final Supplier<InProcessApi> opener;
    private final Function<Channel, Runnable> registry;
    private final ThreadPoolExecutor worker;
    private boolean wanted;
    private boolean open;
    private boolean closed;
    /** Only the worker thread uses this field. */
    private @Nullable InProcessApi api;

    private @Nullable Runnable withdrawal;

    /** @param registry registers a channel as a service, and returns the action that unregisters it */
    ChannelOffer(Supplier<InProcessApi> opener, Function<Channel, Runnable> registry) {
        this.opener = opener;
        this.registry = registry;
        worker = new ThreadPoolExecutor(
                1,
                1,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(TASKS_MAX),
                new DefaultThreadFactory("v3-channel-offer", true));
        worker.allowCoreThreadTimeOut(true);
    }

    /** Signals that the gRPC services are bound, so that the channel may be registered. */
    synchronized void open() {
        open = true;
        offerIfDue();
    }

    /** Registers the channel asynchronously, once {@link #open} has been called. Does nothing after {@link #close}. */
    synchronized void begin() {
        wanted = true;
        offerIfDue();
    }

    private void offerIfDue() {
        if (wanted && open && !closed) {
            worker.execute(this::offer);
        }
    }

    private void offer() {
        if (api == null) {
            InProcessApi opened = opener.get();
            api = opened;
            withdrawal = registry.apply(opened);
        }
    }

    /** Unregisters the channel, and returns when its users have released it. Does nothing after {@link #close}. */
    void end() {
        Future<?> done;
        synchronized (this) {
            wanted = false;
            if (closed) {
                return;
            }
            done = worker.submit(this::withdraw);
        }
        await(done);
    }

    private static void await(Future<?> done) {
        try {
            done.get(WITHDRAW_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            LOG.warn("timed out waiting for bundles to release the in-process channel");
        } catch (ExecutionException e) {
            LOG.warn("failed to close the in-process channel", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void withdraw() {
        if (withdrawal != null) {
            withdrawal.run();
            withdrawal = null;
        }
        if (api != null) {
            api.close();
            api = null;
        }
    }

    @Override
    public void close() {
        end();
        synchronized (this) {
            closed = true;
        }
        worker.shutdown();
        try {
            if (!worker.awaitTermination(WITHDRAW_SECONDS_MAX, TimeUnit.SECONDS)) {
                LOG.warn("the in-process channel has not ended within {} s", WITHDRAW_SECONDS_MAX);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
