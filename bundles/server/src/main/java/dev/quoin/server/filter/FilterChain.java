package dev.quoin.server.filter;

import dev.quoin.api.filter.RequestFilter;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.server.loop.MemberExecutors;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The registered filters, in the order of their ranking. It outlasts restarts of the member. Any thread. */
public final class FilterChain {
    private static final Logger LOG = LoggerFactory.getLogger(FilterChain.class);
    private static final Comparator<Link> ORDER =
            Comparator.comparingInt(Link::ranking).reversed().thenComparingLong(Link::id);

    private final MemberExecutors executors;
    private volatile List<Link> links = List.of();

    /** @param methods empty for all */
    private record Link(long id, int ranking, Set<String> methods, boolean skipsEssential, FilterRunner runner) {
        boolean sees(ClientRequest request) {
            return (methods.isEmpty() || methods.contains(request.method()))
                    && !(skipsEssential && request.isEssential());
        }
    }

    public FilterChain(MemberExecutors executors) {
        this.executors = executors;
    }

    /** Adds a filter with the properties of its service, or takes the changed properties of a known one. */
    public synchronized void put(RequestFilter filter, Map<String, ?> properties) {
        long id = id(properties);
        Link known = find(id);
        Link link = new Link(
                id,
                properties.get("service.ranking") instanceof Integer ranking ? ranking : 0,
                strings(properties.get(RequestFilter.METHODS)),
                Boolean.parseBoolean(String.valueOf(properties.get(RequestFilter.SKIP_ESSENTIAL))),
                known == null ? new FilterRunner(filter, executors) : known.runner);
        links = Stream.concat(without(id), Stream.of(link)).sorted(ORDER).toList();
    }

    /** Removes a filter. Requests queued for it pass on to the next; its running calls get a bounded time to finish. */
    public void remove(Map<String, ?> properties) {
        Link gone;
        synchronized (this) {
            gone = find(id(properties));
            links = without(id(properties)).toList();
        }
        if (gone != null) {
            gone.runner.close();
        }
    }

    public boolean isEmpty() {
        return links.isEmpty();
    }

    /** Runs {@code serve} if no filter refuses the request, and fails the reply otherwise. Does not block. */
    public void check(ClientRequest request, Reply<?> reply, Runnable serve) {
        ask(links.iterator(), request, reply, serve);
    }

    private static void ask(Iterator<Link> rest, ClientRequest request, Reply<?> reply, Runnable serve) {
        while (rest.hasNext()) {
            Link link = rest.next();
            if (link.sees(request)) {
                link.runner.submit(request, reply, () -> ask(rest, request, reply, serve));
                return;
            }
        }
        try {
            serve.run();
        } catch (RuntimeException | Error e) {
            // This may be a filter's thread, where the API bundle that made the call cannot catch the exception.
            LOG.atError().addKeyValue("method", request.method()).setCause(e).log("failed to serve a request");
            reply.failed(
                    new MemberException(EtcdError.Code.INTERNAL, "etcdserver: request failed; see the member's log"));
        }
    }

    private @Nullable Link find(long id) {
        return links.stream().filter(link -> link.id == id).findAny().orElse(null);
    }

    private Stream<Link> without(long id) {
        return links.stream().filter(link -> link.id != id);
    }

    private static long id(Map<String, ?> properties) {
        return (Long) Objects.requireNonNull(properties.get("service.id"));
    }

    private static Set<String> strings(@Nullable Object property) {
        Stream<?> values = property instanceof Object[] array
                ? Arrays.stream(array)
                : property instanceof Collection<?> collection ? collection.stream() : Stream.ofNullable(property);
        return Set.copyOf(values.map(String::valueOf).toList());
    }
}
