package dev.quoin.server.providers;

import dev.quoin.api.providers.CoreService;
import dev.quoin.server.providers.Registrations.Rank;
import dev.quoin.server.providers.Registrations.Registration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.hooks.service.EventListenerHook;
import org.osgi.framework.hooks.service.FindHook;
import org.osgi.framework.hooks.service.ListenerHook.ListenerInfo;
import org.osgi.service.component.runtime.ServiceComponentRuntime;

/**
 * Service hooks that hide providers of the core services, so that each bundle binds to the provider that it should use. There are two rules:
 *
 * <ul>
 *   <li>A wrapper sees only the providers that rank below it. Otherwise Declarative Services would bind a wrapper to itself, or two
 *       wrappers to each other.
 *   <li>Among providers with the same service ranking, only the first by {@link Rank} is visible. Otherwise the framework would choose by
 *       the order in which they started.
 * </ul>
 *
 * @param changed runs on each service event of a provider, before any bundle receives the event
 */
record ProviderHooks(
        Registrations registrations, ServiceComponentRuntime runtime, ActivatorWrappers wrappers, Runnable changed)
        implements FindHook, EventListenerHook {

    @Override
    public void find(
            BundleContext context,
            @Nullable String name,
            @Nullable String filter,
            boolean allServices,
            Collection<ServiceReference<?>> references) {
        if (!allServices && (name == null || CoreService.ofType(name).isPresent())) {
            references.removeIf(reference -> Registrations.services(reference).stream()
                    .anyMatch(service ->
                            (name == null || name.equals(service.type())) && hides(service, reference, context)));
        }
    }

    @Override
    public void event(ServiceEvent event, Map<BundleContext, Collection<ListenerInfo>> listeners) {
        ServiceReference<?> reference = event.getServiceReference();
        List<CoreService> services = Registrations.services(reference);
        if (services.isEmpty()) {
            return;
        }
        changed.run();
        services.forEach(service -> wrappers.stopFor(service, reference, listeners));
        if (event.getType() != ServiceEvent.UNREGISTERING) {
            listeners
                    .keySet()
                    .removeIf(context -> services.stream().anyMatch(service -> hides(service, reference, context)));
        }
    }

    private boolean hides(CoreService service, ServiceReference<?> reference, BundleContext context) {
        List<Registration> all = registrations.of(service);
        Optional<Rank> found = all.stream()
                .filter(one -> one.reference().equals(reference))
                .map(Registration::rank)
                .findFirst();
        if (found.isEmpty() || found.get().own()) {
            return false;
        }
        Bundle consumer;
        try {
            consumer = context.getBundle();
        } catch (IllegalStateException stopped) {
            return false;
        }
        Rank rank = found.get();
        Rank wrapperRank = rankAsWrapper(consumer, service, all);
        if (wrapperRank == null && !Registrations.isQuoins(consumer)) {
            return false;
        }
        return (wrapperRank != null && rank.compareTo(wrapperRank) <= 0)
                || all.stream()
                        .map(Registration::rank)
                        .filter(other -> wrapperRank == null || other.compareTo(wrapperRank) > 0)
                        .anyMatch(other -> other.ranking() == rank.ranking() && other.compareTo(rank) < 0);
    }

    /**
     * Returns the rank of a bundle as a wrapper of the service, or null if it is no wrapper. If the bundle has not registered the service
     * yet, the rank comes from its declarations, because a component looks up its references before it registers its own service.
     */
    private @Nullable Rank rankAsWrapper(Bundle bundle, CoreService service, List<Registration> all) {
        int ranking = all.stream()
                .filter(one -> one.bundle().equals(bundle))
                .map(one -> one.rank().ranking())
                .findFirst()
                .or(() -> wrappers.ranking(bundle, service))
                .orElseGet(() -> runtime.getComponentDescriptionDTOs(bundle).stream()
                        .filter(component ->
                                List.of(component.serviceInterfaces).contains(service.type()))
                        .mapToInt(
                                component -> Registrations.ranking(component.properties.get(Constants.SERVICE_RANKING)))
                        .max()
                        .orElse(0));
        return ranking > 0 ? new Rank(ranking, false, Registrations.name(bundle)) : null;
    }
}
