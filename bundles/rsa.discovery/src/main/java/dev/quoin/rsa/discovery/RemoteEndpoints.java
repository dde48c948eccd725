package dev.quoin.rsa.discovery;

import dev.quoin.client.Keys;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.osgi.service.remoteserviceadmin.EndpointDescription;
import org.osgi.service.remoteserviceadmin.EndpointEventListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The other frameworks' endpoints, and the listeners that are notified of them, on one thread and under no lock. */
final class RemoteEndpoints {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteEndpoints.class);

    private final String framework;
    private final Worker worker = new Worker("quoin-rsa-listeners", this::report);
    private final Map<EndpointEventListener, Subscription> subscriptions = new ConcurrentHashMap<>();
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
        worker.request(0);
    }

    private static Optional<EndpointDescription> parse(KeyValue entry) {
        try {
            return Optional.of(EndpointJson.read(entry.getValue()));
        } catch (IOException e) {
            LOG.warn("ignored the endpoint {}: {}", Keys.quoted(entry.getKey()), e.getMessage());
            return Optional.empty();
        }
    }

    /** Adds a listener, or changes its scope. */
    void listen(EndpointEventListener listener, @Nullable Object scope) {
        subscriptions.computeIfAbsent(listener, Subscription::new).scope(scope);
        worker.request(0);
    }

    void forget(EndpointEventListener listener) {
        subscriptions.remove(listener);
    }

    private void report() {
        subscriptions.values().forEach(subscription -> subscription.report(endpoints));
    }

    /** Reports all endpoints as removed, since no later event will. */
    void close() throws InterruptedException {
        endpoints = Map.of();
        worker.request(0);
        worker.finish();
    }
}
