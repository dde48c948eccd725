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
 * Hides providers so that the best one that a bundle finds is the one that it should use. A wrapper finds only those after its
 * own: Declarative Services would otherwise bind it to itself, or two wrappers to each other. Of providers with equal
 * rankings only the first is found, because the framework would choose by the order of their starts.
 *
 * @param changed is told of each change of a provider, before any bundle is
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
        Bundle user;
        try {
            user = context.getBundle();
        } catch (IllegalStateException stopped) {
            return false;
        }
        Rank rank = found.get();
        Rank ceiling = rankOf(user, service, all);
        if (ceiling == null && !Registrations.isQuoins(user)) {
            return false;
        }
        return (ceiling != null && rank.compareTo(ceiling) <= 0)
                || all.stream()
                        .map(Registration::rank)
                        .filter(other -> ceiling == null || other.compareTo(ceiling) > 0)
                        .anyMatch(other -> other.ranking() == rank.ranking() && other.compareTo(rank) < 0);
    }

    /** Returns the rank of a bundle that may wrap a service, else null. A component looks for services before it registers its own. */
    private @Nullable Rank rankOf(Bundle bundle, CoreService service, List<Registration> all) {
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
