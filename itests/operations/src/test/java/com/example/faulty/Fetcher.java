package com.example.faulty;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/** Fetches and releases the service of {@link Faulty} again and again. */
public final class Fetcher {
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

    public Fetcher(BundleContext context) {
        var unused = thread.scheduleWithFixedDelay(() -> fetch(context), 0, 10, TimeUnit.MILLISECONDS);
    }

    private static void fetch(BundleContext context) {
        ServiceReference<?> service = context.getServiceReference(Cloneable.class);
        if (service != null && context.getService(service) != null) {
            context.ungetService(service);
        }
    }

    public void deactivate() {
        thread.shutdown();
    }
}
