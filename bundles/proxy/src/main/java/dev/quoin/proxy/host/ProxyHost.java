package dev.quoin.proxy.host;

import dev.quoin.api.discovery.Discovery;
import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.metrics.RelayedMeters;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The framework as a proxy sees it. All services are optional and may come and go. */
@Component(service = ProxyHost.class)
public final class ProxyHost {
    private static final Logger LOG = LoggerFactory.getLogger(ProxyHost.class);
    private static final int DISCOVERY_WAIT_SECONDS = 30;

    private final BundleContext context;
    private final RelayedMeters meters = new RelayedMeters();
    private final CountDownLatch discoveryBound = new CountDownLatch(1);
    private final AtomicReference<@Nullable Discovery> discovery = new AtomicReference<>();

    @Reference(target = "(quoin.role=" + ServiceRoles.FATAL + ")", cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable Consumer<String> fatal;

    @Reference(target = "(quoin.role=" + ServiceRoles.SERVING + ")", cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable Runnable serving;

    @Activate
    public ProxyHost(BundleContext context) {
        this.context = context;
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindMeters(Meters bound) {
        meters.bind(bound);
    }

    void unbindMeters(Meters bound) {
        meters.unbind(bound);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindDiscovery(Discovery bound) {
        discovery.set(bound);
        discoveryBound.countDown();
    }

    void unbindDiscovery(Discovery bound) {
        discovery.compareAndSet(bound, null);
    }

    Meters meters() {
        return meters;
    }

    BundleContext context() {
        return context;
    }

    /** Waits for the service, because its bundle may start after this one. */
    Discovery discovery() throws ProxyException, InterruptedException {
        Discovery present = discoveryBound.await(DISCOVERY_WAIT_SECONDS, TimeUnit.SECONDS) ? discovery.get() : null;
        if (present == null) {
            throw new ProxyException("discovery is configured but not installed; install the feature \"discovery\"");
        }
        return present;
    }

    void fail(String reason) {
        Consumer<String> launcher = fatal;
        if (launcher == null) {
            LOG.atError().addKeyValue("error", reason).log("failed to start the proxy");
        } else {
            launcher.accept(reason);
        }
    }

    void serving() {
        Runnable launcher = serving;
        if (launcher != null) {
            launcher.run();
        }
    }
}
