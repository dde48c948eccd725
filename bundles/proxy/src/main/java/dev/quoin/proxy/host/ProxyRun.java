package dev.quoin.proxy.host;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.quoin.api.discovery.Discovery;
import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.ProxyReady;
import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.api.metrics.Meters;
import java.io.IOException;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One run of a proxy. It starts on a thread of its own, since that may wait for DNS, and closes what it opened in reverse. */
public final class ProxyRun implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProxyRun.class);
    private static final long START_END_MILLIS_MAX = 2_000;

    /** Opens a proxy. */
    public interface Opener {
        void open(ProxyRun run) throws ProxyException, IOException, InterruptedException;
    }

    private final ProxyHost host;
    private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();
    private final Thread starter;
    private volatile boolean closed;

    private ProxyRun(ProxyHost host, Opener opener) {
        this.host = host;
        // Felix can keep a thread that has loaded another bundle's class, and from Java 19 on an ended thread keeps its
        // task.
        // A FutureTask drops its reference to this bundle when it is done.
        starter = new Thread(new FutureTask<>(Executors.callable(() -> open(opener))), "proxy-start");
        starter.setDaemon(true);
    }

    public static ProxyRun start(ProxyHost host, Opener opener) {
        ProxyRun run = new ProxyRun(host, opener);
        run.starter.start();
        return run;
    }

    private void open(Opener opener) {
        try {
            opener.open(this);
        } catch (InterruptedException e) {
            release();
        } catch (ProxyException | IOException | RuntimeException e) {
            release();
            if (!closed) {
                host.fail(e.getMessage() == null ? e.toString() : e.getMessage());
            }
        } catch (Error e) {
            // The FutureTask would hide it.
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), e);
        }
        if (closed) {
            release();
        }
    }

    public Meters meters() {
        return host.meters();
    }

    /** Runs a discovery and waits for its result. */
    public <T> T discover(Function<Discovery, CompletableFuture<T>> query) throws ProxyException, InterruptedException {
        CompletableFuture<T> result = query.apply(host.discovery());
        try {
            return result.get();
        } catch (ExecutionException e) {
            throw new ProxyException(String.valueOf(requireNonNull(e.getCause()).getMessage()), e);
        } finally {
            result.cancel(true);
        }
    }

    /** Closes a resource when the run ends. */
    @CanIgnoreReturnValue
    public <T extends AutoCloseable> T own(T resource) {
        resources.push(resource);
        return resource;
    }

    /** Publishes a service until the run ends. */
    public <T> void publish(Class<T> type, T service, Map<String, Object> properties) {
        ServiceRegistration<T> registration =
                host.context().registerService(type, service, FrameworkUtil.asDictionary(properties));
        resources.push(registration::unregister);
    }

    /** Serves an HTTP path on some of the endpoint's listeners. */
    public void serve(String path, HttpHandler handler, String... listeners) {
        publish(HttpHandler.class, handler, Map.of(HttpHandler.PATHS, path, HttpHandler.LISTENERS, listeners));
    }

    /** For a proxy behind the endpoint: once its ports are open, the action runs and the launcher is notified. */
    public void whenListening(ProxyReady action) {
        String[] types = {ProxyReady.class.getName(), Runnable.class.getName()};
        Map<String, String> role = Map.of(ServiceRoles.PROPERTY, ServiceRoles.PROXY_READY);
        resources.push(host.context().registerService(types, action, FrameworkUtil.asDictionary(role))::unregister);
    }

    /** For a proxy with a listener of its own: tells the launcher that it serves. */
    public void serving() {
        host.serving();
    }

    @Override
    @SuppressWarnings("Interruption") // The thread is this class's own, and only waits for discovery.
    public void close() {
        closed = true;
        starter.interrupt();
        try {
            starter.join(START_END_MILLIS_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        release();
    }

    private void release() {
        for (AutoCloseable resource = resources.poll(); resource != null; resource = resources.poll()) {
            try {
                resource.close();
            } catch (Exception e) {
                LOG.warn("failed to close a part of the proxy", e);
            }
        }
    }
}
