package dev.quoin.server.providers;

import dev.quoin.api.providers.CoreService;
import dev.quoin.server.providers.Registrations.Rank;
import dev.quoin.server.providers.Registrations.Registration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.hooks.service.ListenerHook.ListenerInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restarts the bundle of a wrapper that fetches the next provider once, in its activator, when a provider below it changes. Declarative
 * Services does the same for a component with a static reference. A wrapper that listens for the service is left to follow it.
 */
final class ActivatorWrappers {
    private static final Logger LOG = LoggerFactory.getLogger(ActivatorWrappers.class);

    /** A bundle that wraps two services, of which one uses the other, causes its own next restart. This many in a row end that. */
    private static final int RESTARTS_MAX = 3;

    private record Wrapper(Bundle bundle, CoreService service, Rank rank) {}

    private final Registrations registrations;
    private final Map<Bundle, Wrapper> due = new ConcurrentHashMap<>();
    private final Map<Bundle, Integer> restarts = new ConcurrentHashMap<>();

    ActivatorWrappers(Registrations registrations) {
        this.registrations = registrations;
    }

    /**
     * Stops the wrappers that are above a provider or use it. It runs before the provider's event is delivered, so one that is going
     * still works.
     */
    void stopFor(
            CoreService service, ServiceReference<?> provider, Map<BundleContext, Collection<ListenerInfo>> listeners) {
        List<Registration> chain = registrations.of(service);
        Registration changed = Registrations.of(service, provider).orElse(null);
        if (changed == null) {
            return;
        }
        for (Registration one : chain) {
            Bundle bundle = one.bundle();
            BundleContext context = bundle.getBundleContext();
            boolean wrapsIt = one.rank().compareTo(changed.rank()) < 0
                    && chain.stream().anyMatch(other -> other.isUsedBy(bundle));
            if (context != null
                    && bundle.getState() != Bundle.STOPPING
                    && one.rank().ranking() > 0
                    && (wrapsIt || changed.isUsedBy(bundle))
                    && !listensFor(service, listeners.getOrDefault(context, List.of()))
                    && restarts.merge(bundle, 1, Integer::sum) <= RESTARTS_MAX) {
                Wrapper wrapper = new Wrapper(bundle, service, one.rank());
                due.put(bundle, wrapper);
                // One whose activator still runs is stopped later, by startNext.
                if (bundle.getState() == Bundle.ACTIVE) {
                    stop(wrapper);
                }
            }
        }
    }

    private static boolean listensFor(CoreService service, Collection<ListenerInfo> listeners) {
        return listeners.stream()
                .map(ListenerInfo::getFilter)
                .anyMatch(filter -> filter == null || filter.contains(service.type()));
    }

    private void stop(Wrapper wrapper) {
        try {
            wrapper.bundle.stop(Bundle.STOP_TRANSIENT);
        } catch (BundleException | IllegalStateException e) {
            LOG.warn("failed to stop {}, whose next provider has changed", wrapper.rank.bundle(), e);
        }
    }

    /** Returns whether a stopped wrapper has a provider below it again. */
    boolean canStart() {
        return next().isPresent();
    }

    /** Starts the lowest such wrapper. The member waits for one that fails, by name. */
    void startNext() {
        next().ifPresent(wrapper -> {
            stop(wrapper);
            try {
                wrapper.bundle.start(Bundle.START_TRANSIENT);
            } catch (BundleException | IllegalStateException e) {
                LOG.warn("failed to start {} on its next provider", wrapper.rank.bundle(), e);
            } finally {
                due.remove(wrapper.bundle);
            }
        });
    }

    /** Returns the ranking that a wrapper had before its restart. Its activator looks for the next provider before it registers. */
    Optional<Integer> ranking(Bundle bundle, CoreService service) {
        return Optional.ofNullable(due.get(bundle))
                .filter(wrapper -> wrapper.service == service)
                .map(wrapper -> wrapper.rank.ranking());
    }

    private Optional<Wrapper> next() {
        due.keySet().removeIf(bundle -> bundle.getState() == Bundle.UNINSTALLED);
        return Stream.of(CoreService.values())
                .flatMap(service -> due.values().stream()
                        .filter(wrapper -> wrapper.service == service)
                        .filter(wrapper -> registrations.of(service).stream()
                                .anyMatch(other -> other.rank().compareTo(wrapper.rank) > 0))
                        .max(Comparator.comparing(Wrapper::rank))
                        .stream())
                .findFirst();
    }

    /** Notes that no provider changes any more. */
    void settled() {
        restarts.clear();
    }
}
