package dev.quoin.server.access.filter;

import dev.quoin.api.filter.RequestFilter;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The service properties that decide which requests a filter sees, and when.
 *
 * @param methods empty for all
 */
public record Selection(int ranking, Set<String> methods, boolean skipsEssential, boolean idle) {
    /** For a filter whose properties are not known yet. */
    public static final Selection ALL = of(Map.of());

    static Selection of(Map<String, ?> properties) {
        return new Selection(
                properties.get("service.ranking") instanceof Integer ranking ? ranking : 0,
                strings(properties.get(RequestFilter.METHODS)),
                Boolean.parseBoolean(String.valueOf(properties.get(RequestFilter.SKIP_ESSENTIAL))),
                Boolean.parseBoolean(String.valueOf(properties.get(RequestFilter.IDLE))));
    }

    /** Whether the filter sees the request unless it is idle. */
    boolean includes(ClientRequest request) {
        return (methods.isEmpty() || methods.contains(request.method())) && !(skipsEssential && request.isEssential());
    }

    private static Set<String> strings(@Nullable Object property) {
        Stream<?> values = property instanceof Object[] array
                ? Arrays.stream(array)
                : property instanceof Collection<?> collection ? collection.stream() : Stream.ofNullable(property);
        return Set.copyOf(values.map(String::valueOf).toList());
    }
}
