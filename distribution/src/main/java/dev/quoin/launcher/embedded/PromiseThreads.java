package dev.quoin.launcher.embedded;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.SynchronousBundleListener;

/**
 * Ends the default thread pools of OSGi's promise library with the member. Declarative Services uses them whenever a
 * component is enabled or disabled. The library's own thread factory adds a shutdown hook to the JVM, which would keep
 * all classes of the member for ever. Thread-safe.
 */
public final class PromiseThreads implements SynchronousBundleListener, AutoCloseable {
    private static final String LIBRARY = "org.osgi.util.promise";

    private final List<ThreadPoolExecutor> pools = new CopyOnWriteArrayList<>();

    @Override
    public void bundleChanged(BundleEvent event) {
        if (event.getType() != BundleEvent.STARTED
                || !LIBRARY.equals(event.getBundle().getSymbolicName())) {
            return;
        }
        try {
            Class<?> type = event.getBundle().loadClass(LIBRARY + ".PromiseFactory");
            Object defaults = type.getConstructor(Executor.class).newInstance((Executor) null);
            for (String getter : List.of("executor", "scheduledExecutor")) {
                ThreadPoolExecutor pool =
                        (ThreadPoolExecutor) type.getMethod(getter).invoke(defaults);
                pool.setThreadFactory(
                        Thread.ofPlatform().name("quoin-promise-", 0).daemon().factory());
                pools.add(pool);
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot find the thread pools of " + LIBRARY, e);
        }
    }

    @Override
    public void close() {
        pools.forEach(ThreadPoolExecutor::shutdownNow);
    }
}
