package dev.quoin.rsa.discovery;

import dev.quoin.client.Keys;
import dev.quoin.common.errors.SafeCaller;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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
 * The endpoints that have been reported to one listener (Compendium §122.6.5). An event names the first filter of the scope
 * that matches. A removal is repeated for each other filter that an event of the endpoint has named: Aries keeps its imports by
 * filter, and other listeners ignore the removal of an endpoint that they do not have.
 */
final class Subscription {
    private static final Logger LOG = LoggerFactory.getLogger(Subscription.class);

    private record Scope(String text, Filter filter) {}

    private record Announced(EndpointDescription endpoint, Set<String> filters) {}

    private final EndpointEventListener listener;
    private final boolean takesModifications;
    private final Map<String, Announced> announced = new HashMap<>();
    private List<Scope> scopes = List.of();

    /** The filters that have left the scope since the last report. The listener may have dropped their endpoints. */
    private final Set<String> withdrawn = new HashSet<>();

    private volatile boolean closed;

    /** @param takesModifications false for an {@code EndpointListener}, which gets a removal and an addition instead */
    Subscription(EndpointEventListener listener, boolean takesModifications) {
        this.listener = listener;
        this.takesModifications = takesModifications;
    }

    /** @param property a filter, or an array or a collection of them */
    synchronized void scope(@Nullable Object property) {
        Collection<?> texts = property instanceof Collection<?> many
                ? many
                : property instanceof Object[] array
                        ? Arrays.asList(array)
                        : property == null ? List.of() : List.of(property);
        List<Scope> next = new ArrayList<>();
        for (Object element : texts) {
            String text = String.valueOf(element);
            try {
                next.add(new Scope(text, FrameworkUtil.createFilter(text)));
            } catch (InvalidSyntaxException e) {
                LOG.warn("ignored a listener's scope {}: it is not a filter", Keys.quoted(Keys.of(text)));
            }
        }
        Set<String> gone = new HashSet<>();
        scopes.forEach(scope -> gone.add(scope.text()));
        next.forEach(scope -> gone.remove(scope.text()));
        withdrawn.addAll(gone);
        scopes = next;
    }

    /** Sends no further event. */
    void close() {
        closed = true;
    }

    /** Sends the events that lead to these endpoints, by ID. One thread at a time. */
    void report(Map<String, EndpointDescription> endpoints) {
        List<Scope> scope;
        Set<String> dropped;
        synchronized (this) {
            scope = scopes;
            dropped = Set.copyOf(withdrawn);
            withdrawn.clear();
        }
        for (Announced former : List.copyOf(announced.values())) {
            EndpointDescription before = former.endpoint();
            EndpointDescription now = endpoints.get(before.getId());
            if (now == null || !Objects.equals(now.getFrameworkUUID(), before.getFrameworkUUID())) {
                remove(EndpointEvent.REMOVED, before, former, scope);
            } else if (firstMatch(scope, now) == null) {
                remove(EndpointEvent.MODIFIED_ENDMATCH, takesModifications ? now : before, former, scope);
            } else if (!takesModifications && !sameProperties(before, now)) {
                remove(EndpointEvent.REMOVED, before, former, scope);
            }
        }
        endpoints.forEach((id, endpoint) -> {
            String match = firstMatch(scope, endpoint);
            if (match == null) {
                return;
            }
            Announced former = announced.get(id);
            Set<String> filters = former == null ? new LinkedHashSet<>() : former.filters();
            boolean added = former == null || filters.stream().anyMatch(dropped::contains);
            boolean modified = former != null && !sameProperties(former.endpoint(), endpoint);
            if (added || modified) {
                filters.add(match);
                announced.put(id, new Announced(endpoint, filters));
            }
            if (added) {
                send(EndpointEvent.ADDED, endpoint, match);
            }
            if (modified) {
                send(EndpointEvent.MODIFIED, endpoint, match);
            }
        });
    }

    private void remove(int type, EndpointDescription endpoint, Announced former, List<Scope> scope) {
        announced.remove(endpoint.getId());
        Set<String> filters = new LinkedHashSet<>();
        String match = firstMatch(scope, former.endpoint());
        if (match != null) {
            filters.add(match);
        }
        filters.addAll(former.filters());
        filters.forEach(filter -> send(type, endpoint, filter));
    }

    /** Descriptions are equal if their IDs are. */
    private static boolean sameProperties(EndpointDescription one, EndpointDescription other) {
        Map<String, Object> others = other.getProperties();
        return one.getProperties().size() == others.size()
                && one.getProperties().entrySet().stream()
                        .allMatch(entry -> Objects.deepEquals(entry.getValue(), others.get(entry.getKey())));
    }

    private static @Nullable String firstMatch(List<Scope> scopes, EndpointDescription endpoint) {
        return scopes.stream()
                .filter(scope -> scope.filter().matches(endpoint.getProperties()))
                .map(Scope::text)
                .findFirst()
                .orElse(null);
    }

    private void send(int type, EndpointDescription endpoint, String filter) {
        if (!closed) {
            SafeCaller.run(
                    () -> listener.endpointChanged(new EndpointEvent(type, endpoint), filter),
                    e -> LOG.warn("a listener failed on the endpoint {}", Keys.quoted(Keys.of(endpoint.getId())), e));
        }
    }
}
