package dev.quoin.server.providers;

import dev.quoin.api.providers.CoreService;
import dev.quoin.server.providers.Registrations.Rank;
import dev.quoin.server.providers.Registrations.Registration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;

/**
 * Finds the rank below which a wrapper sees providers. Any thread.
 *
 * <p>A service hook learns only which bundle asks. So a bundle with several wrappers of one service has the rank of the lowest, and none of
 * them can bind itself or one above it. {@link Rebinder} then restarts each of the upper ones, and while it does, the bundle's searches have
 * that component's rank.
 */
final class WrapperRanks {
    private final ServiceComponentRuntime runtime;
    private final ActivatorWrappers wrappers;
    private volatile @Nullable ComponentDescriptionDTO starting;

    WrapperRanks(ServiceComponentRuntime runtime, ActivatorWrappers wrappers) {
        this.runtime = runtime;
        this.wrappers = wrappers;
    }

    /** Names the component that is being enabled, or none. */
    void starting(@Nullable ComponentDescriptionDTO component) {
        starting = component;
    }

    /** Returns the rank of a bundle's lowest wrapper of the service, if it has one. */
    Optional<Rank> lowest(Bundle bundle, CoreService service, List<Registration> all) {
        return ranks(bundle, service, all).stream().reduce((upper, lower) -> lower);
    }

    /** Returns the rank with which a bundle searches for providers now. */
    Optional<Rank> searching(Bundle bundle, CoreService service, List<Registration> all) {
        return Optional.ofNullable(starting)
                .filter(component -> component.bundle.id == bundle.getBundleId())
                .flatMap(component -> ofUpper(bundle, component, service, all))
                .or(() -> lowest(bundle, service, all));
    }

    /** Returns a component's rank, if it provides the service and ranks above another wrapper of its bundle. */
    Optional<Rank> ofUpper(
            Bundle bundle, ComponentDescriptionDTO component, CoreService service, List<Registration> all) {
        List<Rank> ranks = ranks(bundle, service, all);
        return ranks.stream()
                .limit(Math.max(0, ranks.size() - 1))
                .filter(rank -> rank.component().equals(component.name))
                .findFirst();
    }

    /**
     * Returns the ranks of a bundle's wrappers, the best first. The declarations count too, because a wrapper looks for the next provider
     * before it registers its own service. All that an activator registers counts as one wrapper.
     */
    private List<Rank> ranks(Bundle bundle, CoreService service, List<Registration> all) {
        Map<String, Integer> byComponent = new HashMap<>();
        for (Registration one : all) {
            if (one.bundle().equals(bundle)) {
                byComponent.putIfAbsent(one.rank().component(), one.rank().ranking());
            }
        }
        wrappers.ranking(bundle, service).ifPresent(ranking -> byComponent.putIfAbsent("", ranking));
        for (ComponentDescriptionDTO component : runtime.getComponentDescriptionDTOs(bundle)) {
            if (List.of(component.serviceInterfaces).contains(service.type())) {
                byComponent.putIfAbsent(
                        component.name, Registrations.ranking(component.properties.get(Constants.SERVICE_RANKING)));
            }
        }
        return byComponent.entrySet().stream()
                .filter(one -> one.getValue() > 0)
                .map(one -> new Rank(one.getValue(), false, Registrations.name(bundle), one.getKey()))
                .sorted()
                .toList();
    }
}
