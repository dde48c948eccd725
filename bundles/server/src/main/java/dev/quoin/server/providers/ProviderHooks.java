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
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.hooks.service.EventListenerHook;
import org.osgi.framework.hooks.service.FindHook;
import org.osgi.framework.hooks.service.ListenerHook.ListenerInfo;

/**
 * Service hooks that hide providers of the core services, so that each bundle binds to the provider that it should use. There are two rules:
 *
 * <ul>
 *   <li>A wrapper sees only the providers that rank below it. Otherwise Declarative Services would bind a wrapper to itself, or two
 *       wrappers to each other. {@link WrapperRanks} says what that means for several wrappers in one bundle.
 *   <li>Among providers with the same service ranking, only the first by {@link Rank} is visible. Otherwise the framework would choose by
 *       the order in which they started.
 * </ul>
 *
 * @param changed runs on each service event of a provider, before any bundle receives the event
 */
record ProviderHooks(Registrations registrations, WrapperRanks ranks, ActivatorWrappers wrappers, Runnable changed)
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
                            (name == null || name.equals(service.type())) && hides(service, reference, context, true)));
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
                    .removeIf(context ->
                            services.stream().anyMatch(service -> hides(service, reference, context, false)));
        }
    }

    private boolean hides(CoreService service, ServiceReference<?> reference, BundleContext context, boolean searches) {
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
        Rank wrapperRank = (searches ? ranks.searching(consumer, service, all) : ranks.lowest(consumer, service, all))
                .orElse(null);
        if (wrapperRank == null && !Registrations.isQuoins(consumer)) {
            return false;
        }
        return (wrapperRank != null && rank.compareTo(wrapperRank) <= 0)
                || all.stream()
                        .map(Registration::rank)
                        .filter(other -> wrapperRank == null || other.compareTo(wrapperRank) > 0)
                        .anyMatch(other -> other.ranking() == rank.ranking() && other.compareTo(rank) < 0);
    }
}
