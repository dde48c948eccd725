package dev.quoin.rsa.discovery;

import dev.quoin.client.Keys;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.osgi.service.remoteserviceadmin.EndpointDescription;
import org.osgi.service.remoteserviceadmin.EndpointEvent;
import org.osgi.service.remoteserviceadmin.EndpointEventListener;
import org.osgi.service.remoteserviceadmin.EndpointListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The other frameworks' endpoints, and the listeners that are notified of them, on one thread and under no lock. */
final class RemoteEndpoints {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteEndpoints.class);

    private record Listening(Object service, boolean deprecated, Subscription subscription) {}

    private final String framework;
    private final Worker worker = new Worker("quoin-rsa-listeners", this::report);
    private final Map<Object, Listening> listeners = new ConcurrentHashMap<>();
    private volatile Map<String, EndpointDescription> endpoints = Map.of();

    /** So that each value is read, and a bad one logged, once. */
    private Map<KeyValue, Optional<EndpointDescription>> parsed = Map.of();

    RemoteEndpoints(String framework) {
        this.framework = framework;
    }

    /** A restarted framework may announce an endpoint ID before its former key has expired; the newer key wins. */
    void stored(List<KeyValue> entries) {
        Map<KeyValue, Optional<EndpointDescription>> next = new HashMap<>();
        Map<String, EndpointDescription> byId = new HashMap<>();
        for (KeyValue entry : entries.stream()
                .sorted(Comparator.comparingLong(KeyValue::getCreateRevision))
                .toList()) {
            Optional<EndpointDescription> endpoint =
                    Optional.ofNullable(parsed.get(entry)).orElseGet(() -> parse(entry));
            next.put(entry, endpoint);
            endpoint.ifPresent(found -> byId.put(found.getId(), found));
        }
        byId.values().removeIf(endpoint -> framework.equals(endpoint.getFrameworkUUID()));
        parsed = next;
        endpoints = byId;
        worker.request();
    }

    private static Optional<EndpointDescription> parse(KeyValue entry) {
        try {
            return Optional.of(EndpointJson.read(entry.getValue()));
        } catch (IOException e) {
            LOG.warn("ignored the endpoint {}: {}", Keys.quoted(entry.getKey()), e.getMessage());
            return Optional.empty();
        }
    }

    /**
     * Adds a listener, or changes its scope.
     *
     * @param id identifies its service registration
     */
    void listen(Object id, EndpointEventListener listener, @Nullable Object scope) {
        listen(id, scope, new Listening(listener, false, new Subscription(listener, true)));
    }

    /** The same for a listener of version 1.0. */
    @SuppressWarnings("deprecation") // the specification requires that these are served
    void listenDeprecated(Object id, EndpointListener listener, @Nullable Object scope) {
        EndpointEventListener adapter = (event, filter) -> {
            if (event.getType() == EndpointEvent.ADDED) {
                listener.endpointAdded(event.getEndpoint(), filter);
            } else {
                listener.endpointRemoved(event.getEndpoint(), filter);
            }
        };
        listen(id, scope, new Listening(listener, true, new Subscription(adapter, false)));
    }

    private void listen(Object id, @Nullable Object scope, Listening fresh) {
        listeners.computeIfAbsent(id, absent -> fresh).subscription().scope(scope);
        worker.request();
    }

    void forget(Object id) {
        Listening gone = listeners.remove(id);
        if (gone != null) {
            gone.subscription().close();
            worker.request();
        }
    }

    /** An object that is also registered as an {@code EndpointEventListener} is called through that interface alone. */
    private void report() {
        List<Listening> all = List.copyOf(listeners.values());
        Set<Object> eventListeners = Collections.newSetFromMap(new IdentityHashMap<>());
        all.stream().filter(one -> !one.deprecated()).forEach(one -> eventListeners.add(one.service()));
        for (Listening one : all) {
            if (!one.deprecated() || !eventListeners.contains(one.service())) {
                one.subscription().report(endpoints);
            }
        }
    }

    /** Reports all endpoints as removed, since no later event will. */
    void close() throws InterruptedException {
        endpoints = Map.of();
        worker.request();
        worker.finish();
    }
}
