package dev.quoin.rsa.discovery;

import dev.quoin.client.Keys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Filter;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.remoteserviceadmin.EndpointDescription;
import org.osgi.service.remoteserviceadmin.EndpointEvent;
import org.osgi.service.remoteserviceadmin.EndpointEventListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The endpoints that have been reported to one listener. All events of an endpoint name the same filter: Aries keeps
 * its imports by filter.
 */
final class Subscription {
    private static final Logger LOG = LoggerFactory.getLogger(Subscription.class);

    private record Scope(String text, Filter filter) {}

    private record Announced(EndpointDescription endpoint, String filter) {}

    private final EndpointEventListener listener;
    private final Map<String, Announced> announced = new HashMap<>();
    private volatile List<Scope> scopes = List.of();

    Subscription(EndpointEventListener listener) {
        this.listener = listener;
    }

    /** @param property a filter, or an array or a collection of them */
    void scope(@Nullable Object property) {
        Collection<?> texts = property instanceof Collection<?> many
                ? many
                : property instanceof String[] array
                        ? List.of(array)
                        : property == null ? List.of() : List.of(property);
        List<Scope> next = new ArrayList<>();
        for (Object text : texts) {
            try {
                next.add(new Scope(text.toString(), FrameworkUtil.createFilter(text.toString())));
            } catch (InvalidSyntaxException e) {
                LOG.warn("ignored a listener's scope {}: it is not a filter", Keys.quoted(Keys.of(text.toString())));
            }
        }
        scopes = next;
    }

    /** Sends the events that lead to these endpoints, by ID. One thread at a time. */
    void report(Map<String, EndpointDescription> endpoints) {
        for (Announced former : List.copyOf(announced.values())) {
            EndpointDescription now = endpoints.get(former.endpoint().getId());
            if (now == null
                    || !Objects.equals(now.getFrameworkUUID(), former.endpoint().getFrameworkUUID())) {
                announced.remove(former.endpoint().getId());
                send(EndpointEvent.REMOVED, former.endpoint(), former.filter());
            }
        }
        endpoints.forEach((id, endpoint) -> {
            Announced former = announced.get(id);
            String match = firstMatch(endpoint);
            if (former == null) {
                if (match != null) {
                    announced.put(id, new Announced(endpoint, match));
                    send(EndpointEvent.ADDED, endpoint, match);
                }
            } else if (match == null) {
                announced.remove(id);
                send(EndpointEvent.MODIFIED_ENDMATCH, endpoint, former.filter());
            } else if (!sameProperties(former.endpoint(), endpoint)) {
                announced.put(id, new Announced(endpoint, former.filter()));
                send(EndpointEvent.MODIFIED, endpoint, former.filter());
            }
        });
    }

    /** Descriptions are equal if their IDs are. */
    private static boolean sameProperties(EndpointDescription one, EndpointDescription other) {
        Map<String, Object> others = other.getProperties();
        return one.getProperties().size() == others.size()
                && one.getProperties().entrySet().stream()
                        .allMatch(entry -> Objects.deepEquals(entry.getValue(), others.get(entry.getKey())));
    }

    private @Nullable String firstMatch(EndpointDescription endpoint) {
        return scopes.stream()
                .filter(scope -> scope.filter().matches(endpoint.getProperties()))
                .map(Scope::text)
                .findFirst()
                .orElse(null);
    }

    private void send(int type, EndpointDescription endpoint, String filter) {
        try {
            listener.endpointChanged(new EndpointEvent(type, endpoint), filter);
        } catch (RuntimeException | LinkageError e) {
            LOG.warn("a listener failed on the endpoint {}", Keys.quoted(Keys.of(endpoint.getId())), e);
        }
    }
}
