package dev.quoin.endpoint;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.metrics.Meters;
import dev.quoin.calls.CallScope;
import dev.quoin.calls.ReadinessGate;
import dev.quoin.calls.ServiceTable;
import dev.quoin.common.netty.Gate;
import dev.quoin.endpoint.connection.Drain;
import dev.quoin.endpoint.connection.ListenerMeters;
import dev.quoin.endpoint.grpc.CallMeters;
import dev.quoin.endpoint.grpc.Metering;
import dev.quoin.endpoint.http.PathTable;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the listeners in line with changing settings, services, handlers and meters. Opening and closing block, so they
 * run in order on one worker thread, which starts with the first settings.
 */
final class LiveEndpoint implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LiveEndpoint.class);
    private static final int CLOSE_SECONDS_MAX = 5;
    private static final int RETRY_SECONDS = 10;

    private final PathTable paths;
    private final Metering metering;
    private final Runnable leadershipTransfer;
    private final Readiness readiness;
    private final FailureReport failure;
    private final ServiceTable services;
    private final ListenerContext context;
    private @Nullable ScheduledThreadPoolExecutor worker;
    private @Nullable EndpointSettings settings;
    private @Nullable Meters meters;
    private @Nullable Future<?> closingPeers;
    private int members;
    private volatile boolean open;
    private volatile boolean failed;
    /** Only the worker thread writes it. */
    private volatile @Nullable Endpoint endpoint;

    /**
     * @param peers the gate that incoming peer connections pass
     * @param leadershipTransfer runs before open ports close; otherwise the followers would elect a new leader, and the
     *     proposals that they had forwarded to this one would be lost
     * @param clients the gate that client requests pass
     * @param sockets may keep the sockets listening after {@link #close}
     * @param readiness is notified when all ports are open, and before they close
     * @param failure is notified if the ports cannot be opened
     */
    LiveEndpoint(
            Gate peers,
            PeerProtection protection,
            Metering metering,
            Runnable leadershipTransfer,
            ReadinessGate clients,
            KeptSockets sockets,
            Readiness readiness,
            FailureReport failure) {
        this.readiness = readiness;
        this.failure = failure;
        this.leadershipTransfer = leadershipTransfer;
        this.metering = metering;
        this.services = new ServiceTable(clients, metering::register);
        this.paths = new PathTable(clients);
        this.context = new ListenerContext(paths, services, metering, peers, protection, sockets, MemoryBudget.PROCESS);
    }

    /**
     * Whether a member may start: the ports are open, or opening them failed without ending the process, as in a Karaf
     * container.
     */
    boolean settled() {
        return open || (failed && !failure.isFatal());
    }

    ServiceTable services() {
        return services;
    }

    /** Reopens the listeners if the settings have changed. */
    void configure(EndpointConfig config) {
        try {
            listen(EndpointSettings.read(config));
        } catch (EndpointException | RuntimeException e) {
            fail(String.valueOf(e.getMessage()));
        }
    }

    synchronized void listen(EndpointSettings next) {
        if (Objects.equals(settings, next)) {
            return;
        }
        settings = next;
        applyMeters();
        if (worker == null) {
            worker = new ScheduledThreadPoolExecutor(1, new DefaultThreadFactory("endpoint-open", true));
            worker.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        }
        worker.execute(() -> reopen(next));
    }

    /** Opens the peer ports too, which a proxy does not need. A member may come before its predecessor has gone. */
    synchronized void servePeers() {
        members++;
        if (closingPeers != null) {
            closingPeers.cancel(false);
        }
        EndpointSettings current = settings;
        if (worker != null && current != null) {
            worker.execute(() -> openPeers(current));
        }
    }

    /** Closes the peer ports after a delay, unless a member is there by then. */
    synchronized void servePeersNoMore(Duration delay) {
        if (--members == 0 && worker != null) {
            closingPeers = worker.schedule(this::closePeers, delay.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private synchronized boolean hasMember() {
        return members > 0;
    }

    private void closePeers() {
        if (endpoint != null) {
            endpoint.closePeers();
        }
    }

    private void openPeers(EndpointSettings current) {
        try {
            if (endpoint != null) {
                endpoint.openPeers();
            }
        } catch (EndpointException | RuntimeException e) {
            // All listeners are open, or none is. This attempt reports the failure, and is repeated.
            reopen(current);
        }
    }

    synchronized void addHandler(
            HttpHandler handler,
            CallScope scope,
            @Nullable Object handlerPaths,
            @Nullable Object listeners,
            int ranking) {
        paths.add(handler, scope, strings(handlerPaths), Set.copyOf(strings(listeners)), ranking);
        if (meters != null) {
            paths.observe(meters);
        }
    }

    void removeHandler(HttpHandler handler, Supplier<String> absence) {
        paths.remove(handler, absence);
    }

    synchronized void measure(Meters next) {
        meters = next;
        applyMeters();
    }

    synchronized void measureNoMore(Meters gone) {
        if (meters == gone) {
            meters = null;
            applyMeters();
        }
    }

    /** Completes when the open ports have been read once more. */
    CompletableFuture<Void> whenRead() {
        Endpoint open = endpoint;
        return open == null ? CompletableFuture.completedFuture(null) : open.whenRead();
    }

    /** Makes the connected clients connect again. Does not wait. */
    synchronized void reconnectClients() {
        if (worker != null) {
            worker.execute(() -> {
                if (endpoint != null) {
                    endpoint.reconnectClients();
                }
            });
        }
    }

    /** Lets the clients' requests finish before the process stops. The client ports stay closed afterwards. */
    void drain() {
        Future<?> drained;
        synchronized (this) {
            if (worker == null) {
                return;
            }
            drained = worker.submit(() -> {
                int unfinished = endpoint == null ? 0 : endpoint.drain();
                if (unfinished > 0) {
                    LOG.atWarn().addKeyValue("requests", unfinished).log("stopping with unfinished client requests");
                }
            });
        }
        try {
            drained.get(Drain.SECONDS_MAX + 1, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("failed to wait for the client requests in flight", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        ExecutorService closing;
        synchronized (this) {
            closing = worker;
            worker = null;
            settings = null;
        }
        if (closing == null) {
            return;
        }
        leadershipTransfer.run();
        closing.execute(this::closeEndpoint);
        closing.shutdown();
        try {
            if (!closing.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
                LOG.warn("the listeners have not closed within {} s", CLOSE_SECONDS_MAX);
                closing.shutdownNow();
            }
        } catch (InterruptedException e) {
            closing.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }

    private void reopen(EndpointSettings next) {
        if (endpoint != null) {
            leadershipTransfer.run();
        }
        closeEndpoint();
        try {
            endpoint = Endpoint.open(next, context, hasMember());
            open = true;
            readiness.portsOpened();
        } catch (EndpointException e) {
            LOG.atError().addKeyValue("error", e.getMessage()).log("failed to open the listeners");
            fail(String.valueOf(e.getMessage()));
            retryLater(next);
        } catch (RuntimeException | LinkageError e) {
            LOG.error("failed to open the listeners", e);
            fail(e.toString());
        }
    }

    /** In a container no failure ends the process, and a busy port may become free. */
    private synchronized void retryLater(EndpointSettings same) {
        if (worker != null) {
            var unused = worker.schedule(() -> retry(same), RETRY_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void retry(EndpointSettings same) {
        if (endpoint == null && isCurrent(same)) {
            reopen(same);
        }
    }

    private synchronized boolean isCurrent(EndpointSettings some) {
        return some.equals(settings);
    }

    private void fail(String reason) {
        failed = true;
        failure.tell(reason);
    }

    private void closeEndpoint() {
        if (endpoint != null) {
            open = false;
            readiness.portsClose();
            endpoint.close();
            endpoint = null;
        }
    }

    private void applyMeters() {
        if (meters == null || settings == null) {
            metering.use(null);
            return;
        }
        metering.use(new CallMeters(meters, settings.extensive(), System::nanoTime));
        ListenerMeters.register(meters);
        services.getServices().forEach(metering::register);
        paths.observe(meters);
    }

    /** A service property that may be one string, an array or absent. */
    private static List<String> strings(@Nullable Object property) {
        if (property instanceof String one) {
            return List.of(one);
        }
        return property instanceof String[] many ? List.of(many) : List.of();
    }
}
