package dev.quoin.operations.bundles;

import dev.quoin.common.datadir.EngineNames;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.namespace.PackageNamespace;
import org.osgi.framework.wiring.BundleWiring;

/** Finds the dependencies between bundles, by service and by package. */
public final class BundleDependencies {
    private static final String ENGINE = "dev.quoin.api.backend.BackendFactory";
    private static final String ENGINE_NAME = "backend";

    private final InstalledBundles bundles;
    private final Components components;

    public BundleDependencies(InstalledBundles bundles, Components components) {
        this.bundles = bundles;
        this.components = components;
    }

    /**
     * Returns whether stopping this bundle also stops the member.
     *
     * @param engine the active storage engine, or the empty string
     */
    public boolean isRequiredByMember(Bundle target, String engine) {
        if (InstalledBundles.name(target).equals(UnsatisfiedReferences.SERVER)
                || offersEngine(target, engine)
                || bundles.providers().isUsed(target)) {
            return true;
        }
        List<Bundle> ours = bundles.list(false);
        Set<Long> stopping = new HashSet<>(Set.of(target.getBundleId()));
        boolean grown = true;
        while (grown) {
            grown = false;
            for (Bundle bundle : ours) {
                if (!stopping.contains(bundle.getBundleId())
                        && components.staticProviders(bundle).stream().anyMatch(stopping::contains)) {
                    if (InstalledBundles.name(bundle).equals(UnsatisfiedReferences.SERVER)) {
                        return true;
                    }
                    grown |= stopping.add(bundle.getBundleId());
                }
            }
        }
        return false;
    }

    /** Whether a bundle provides the storage engine of this name. */
    public static boolean offersEngine(Bundle target, String engine) {
        ServiceReference<?>[] services = target.getRegisteredServices();
        return services != null
                && Arrays.stream(services)
                        .filter(service -> List.of((String[]) service.getProperty("objectClass"))
                                .contains(ENGINE))
                        .anyMatch(service -> engine.equals(service.getProperty(ENGINE_NAME)));
    }

    /** Whether other bundles import this bundle's packages, so that replacing it refreshes them too. */
    public static boolean exportsToOthers(Bundle target) {
        BundleWiring wiring = target.adapt(BundleWiring.class);
        if (wiring == null) {
            return false;
        }
        return wiring.getProvidedWires(PackageNamespace.PACKAGE_NAMESPACE).stream()
                .anyMatch(wire -> !wire.getRequirer().getBundle().equals(target));
    }

    /** Returns the services that a bundle has registered. */
    static Stream<ServiceReference<?>> services(Bundle bundle) {
        ServiceReference<?>[] services = bundle.getState() == Bundle.ACTIVE ? bundle.getRegisteredServices() : null;
        return services == null ? Stream.empty() : Arrays.stream(services);
    }

    /** Returns a bundle, the bundles that are wired to it, and the plugins that use the services of plugins among those. */
    public static Set<Bundle> withDependents(Bundle bundle) {
        Set<Bundle> found = new HashSet<>();
        addWithDependents(bundle, found);
        return found;
    }

    private static void addWithDependents(Bundle bundle, Set<Bundle> found) {
        if (!found.add(bundle)) {
            return;
        }
        Stream.ofNullable(bundle.adapt(BundleWiring.class))
                .flatMap(wiring -> Stream.ofNullable(wiring.getProvidedWires(null)))
                .flatMap(List::stream)
                .forEach(wire -> addWithDependents(wire.getRequirer().getBundle(), found));
        if (!InstalledBundles.isOurs(bundle)) {
            services(bundle)
                    .flatMap(service -> Stream.ofNullable(service.getUsingBundles()))
                    .flatMap(Arrays::stream)
                    .filter(InstalledBundles::isPlugin)
                    .forEach(user -> addWithDependents(user, found));
        }
    }

    /** Returns whether a bundle may provide one of these engines. The empty name stands for an unknown engine. */
    public static boolean mayOfferEngine(Bundle bundle, List<String> engines) {
        if (engines.contains("")) {
            return InstalledBundles.manifest(bundle).imports().contains("dev.quoin.api.backend");
        }
        return services(bundle)
                .filter(service -> List.of((String[]) service.getProperty(Constants.OBJECTCLASS))
                        .contains(ENGINE))
                .anyMatch(service -> !(service.getProperty(ENGINE_NAME) instanceof String name)
                        || engines.stream().anyMatch(engine -> EngineNames.same(engine, name)));
    }
}
