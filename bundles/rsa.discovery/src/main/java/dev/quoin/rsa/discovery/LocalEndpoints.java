package dev.quoin.rsa.discovery;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.ServiceFactory;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.service.remoteserviceadmin.EndpointDescription;
import org.osgi.service.remoteserviceadmin.EndpointEvent;
import org.osgi.service.remoteserviceadmin.EndpointEventListener;
import org.osgi.service.remoteserviceadmin.EndpointListener;

/**
 * This framework's endpoints by the bundle that provided them (Compendium §122.6.4). An endpoint lasts until each of its
 * providers has removed it or has stopped. To release the service removes nothing, since a provider may get it for each event.
 */
@SuppressWarnings("deprecation") // the specification requires an EndpointListener, for providers of its version 1.0
final class LocalEndpoints implements ServiceFactory<Object>, SynchronousBundleListener {
    private final EndpointEventListener target;
    private final Map<Bundle, Provider> providers = new HashMap<>();

    /** By endpoint ID; the description that was given last comes last. */
    private final Map<String, Map<Provider, EndpointDescription>> endpoints = new HashMap<>();

    /** @param target gets {@code ADDED} for a new or changed description, and {@code REMOVED} */
    LocalEndpoints(EndpointEventListener target) {
        this.target = target;
    }

    @Override
    public synchronized Object getService(Bundle bundle, @Nullable ServiceRegistration<Object> registration) {
        return providers.computeIfAbsent(bundle, absent -> new Provider());
    }

    @Override
    public void ungetService(Bundle bundle, @Nullable ServiceRegistration<Object> registration, Object service) {}

    @Override
    public synchronized void bundleChanged(BundleEvent event) {
        Provider stopped = event.getType() == BundleEvent.STOPPED ? providers.remove(event.getBundle()) : null;
        if (stopped != null) {
            stopped.active = false;
            for (String id : endpoints.keySet().toArray(String[]::new)) {
                remove(stopped, id);
            }
        }
    }

    private synchronized void add(Provider provider, EndpointDescription endpoint) {
        if (provider.active) {
            Map<Provider, EndpointDescription> given =
                    endpoints.computeIfAbsent(endpoint.getId(), absent -> new LinkedHashMap<>());
            given.remove(provider);
            given.put(provider, endpoint);
            target.endpointChanged(new EndpointEvent(EndpointEvent.ADDED, endpoint), "");
        }
    }

    private synchronized void remove(Provider provider, String id) {
        Map<Provider, EndpointDescription> given = endpoints.get(id);
        EndpointDescription removed = given == null ? null : given.remove(provider);
        if (given == null || removed == null) {
            return;
        }
        if (given.isEmpty()) {
            endpoints.remove(id);
        }
        EndpointDescription latest = given.values().stream().reduce(removed, (earlier, later) -> later);
        target.endpointChanged(
                new EndpointEvent(given.isEmpty() ? EndpointEvent.REMOVED : EndpointEvent.ADDED, latest), "");
    }

    /** The service object of one bundle, from its start to its stop. */
    private final class Provider implements EndpointEventListener, EndpointListener {
        private boolean active = true;

        @Override
        public void endpointChanged(EndpointEvent event, String filter) {
            if (event.getType() == EndpointEvent.ADDED || event.getType() == EndpointEvent.MODIFIED) {
                add(this, event.getEndpoint());
            } else if (event.getType() == EndpointEvent.REMOVED || event.getType() == EndpointEvent.MODIFIED_ENDMATCH) {
                remove(this, event.getEndpoint().getId());
            }
        }

        @Override
        public void endpointAdded(EndpointDescription endpoint, String filter) {
            add(this, endpoint);
        }

        @Override
        public void endpointRemoved(EndpointDescription endpoint, String filter) {
            remove(this, endpoint.getId());
        }
    }
}
