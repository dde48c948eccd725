package dev.quoin.operations.bundles;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.osgi.framework.Bundle;

/**
 * What the member and its clients lack: found from the bundle that holds the member along what each component waits for, and among
 * those that clients reach it through.
 */
public final class UnsatisfiedReferences {
    /** The bundle that holds the member. */
    public static final String SERVER = InstalledBundles.PREFIX + "server";

    /** Precedes the name of a storage engine that no installed bundle holds. */
    static final String ENGINE = "storage engine ";

    private static final String ENDPOINT = InstalledBundles.PREFIX + "endpoint";
    private static final String ARCHIVE = InstalledBundles.PREFIX + "archive";
    private static final String GRPC_SERVICE = "io.grpc.BindableService";

    private final InstalledBundles bundles;
    private final Components components;
    private final Supplier<String> missingEngine;

    /** {@code missingEngine} names the engine that the store needs and that is not installed, or is empty. */
    public UnsatisfiedReferences(InstalledBundles bundles, Components components, Supplier<String> missingEngine) {
        this.missingEngine = missingEngine;
        this.bundles = bundles;
        this.components = components;
    }

    /** Names of bundles that do not run and that the member needs; of an engine or of interfaces, where no bundle offers them. */
    public List<String> find() {
        List<Bundle> all = bundles.list(true);
        Set<String> missing = new LinkedHashSet<>();
        String engine = missingEngine.get();
        if (!engine.isEmpty()) {
            missing.add(ENGINE + engine);
        }
        for (Bundle bundle : bundles.list(false)) {
            if (InstalledBundles.name(bundle).equals(SERVER) || isDoor(bundle)) {
                look(bundle, all, new LinkedHashSet<>(), missing);
            }
        }
        return new ArrayList<>(missing);
    }

    /** Whether clients reach the member through a bundle. None misses the service that archivers read. */
    private static boolean isDoor(Bundle bundle) {
        return InstalledBundles.name(bundle).equals(ENDPOINT)
                || (Components.offers(bundle).contains(GRPC_SERVICE)
                        && !InstalledBundles.name(bundle).equals(ARCHIVE));
    }

    private void look(Bundle bundle, Collection<Bundle> all, Set<Bundle> seen, Set<String> missing) {
        if (!seen.add(bundle)) {
            return;
        }
        if (bundle.getState() != Bundle.ACTIVE) {
            missing.add(InstalledBundles.name(bundle));
            return;
        }
        for (String type : components.waitsFor(bundle)) {
            List<Bundle> providers = Components.offering(type, all);
            if (type.startsWith(InstalledBundles.name(bundle) + '.') || providers.contains(bundle)) {
                continue;
            }
            if (providers.isEmpty()) {
                missing.add(type);
            } else if (providers.stream().allMatch(provider -> provider.getState() == Bundle.ACTIVE)) {
                providers.forEach(provider -> lookBehind(provider, all, seen, missing));
            } else {
                providers.forEach(provider -> look(provider, all, seen, missing));
            }
        }
    }

    /** One that runs and still does not offer its service: it lacks something that it refers to in another way. */
    private void lookBehind(Bundle provider, Collection<Bundle> all, Set<Bundle> seen, Set<String> missing) {
        int before = missing.size();
        look(provider, all, seen, missing);
        if (missing.size() > before) {
            return;
        }
        for (String type : components.refersTo(provider)) {
            for (Bundle further : Components.offering(type, all)) {
                if (further.getState() != Bundle.ACTIVE) {
                    missing.add(InstalledBundles.name(further));
                }
            }
        }
    }
}
