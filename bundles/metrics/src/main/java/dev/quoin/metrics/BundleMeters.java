package dev.quoin.metrics;

import dev.quoin.api.metrics.Counter;
import dev.quoin.api.metrics.Histogram;
import dev.quoin.api.metrics.Meters;
import java.util.function.DoubleSupplier;
import org.osgi.service.component.ComponentContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;

/**
 * One bundle's meters. Its suppliers are no longer read once it has released them. Its counters and histograms go on
 * until it is uninstalled.
 */
@Component(service = Meters.class, scope = ServiceScope.BUNDLE)
public final class BundleMeters implements Meters {
    private final Registry registry;
    private final User user;
    private boolean released;

    @Activate
    public BundleMeters(@Reference ScrapedMeters all, ComponentContext context) {
        this(all.registry, new User(context.getUsingBundle()));
    }

    BundleMeters(Registry registry, User user) {
        this.registry = registry;
        this.user = user;
        registry.removeAbandoned();
    }

    @Deactivate
    synchronized void release() {
        released = true;
        registry.removeReadings(this);
    }

    @Override
    public Counter counter(String name, String help, String... labels) {
        return registry.counter(user, name, help, labels);
    }

    @Override
    public void counter(String name, String help, DoubleSupplier value, String... labels) {
        read(name, help, Kind.COUNTER, value, labels);
    }

    @Override
    public void gauge(String name, String help, DoubleSupplier value, String... labels) {
        read(name, help, Kind.GAUGE, value, labels);
    }

    @Override
    public Histogram histogram(String name, String help, double[] bounds, String... labels) {
        return registry.histogram(user, name, help, bounds, labels);
    }

    private synchronized void read(String name, String help, Kind kind, DoubleSupplier value, String... labels) {
        if (!released) {
            registry.read(name, help, kind, new Reading(value, this), labels);
        }
    }
}
