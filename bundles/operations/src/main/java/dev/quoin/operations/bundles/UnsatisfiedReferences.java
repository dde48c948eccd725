package dev.quoin.operations.bundles;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.osgi.framework.Bundle;

/**
 * Finds the bundles that the member or its clients need and that are not running. It follows the unsatisfied references
 * of {@code server}, and of the bundles through which clients reach the member.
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

    /** @param missingEngine supplies the name of the store's engine if that is not installed, else the empty string */
    public UnsatisfiedReferences(InstalledBundles bundles, Components components, Supplier<String> missingEngine) {
        this.missingEngine = missingEngine;
        this.bundles = bundles;
        this.components = components;
    }

    /** The names of the missing bundles. An engine or interface that no bundle declares is listed by its own name. */
    public List<String> find() {
        List<Bundle> all = bundles.list(true);
        Set<String> missing = new LinkedHashSet<>();
        String engine = missingEngine.get();
        if (!engine.isEmpty()) {
            missing.add(ENGINE + engine);
        }
        Set<String> required = bundles.providers().required();
        all.stream()
                .filter(bundle -> bundle.getState() != Bundle.ACTIVE)
                .map(InstalledBundles::name)
                .filter(required::contains)
                .forEach(missing::add);
        for (Bundle bundle : bundles.list(false)) {
            if (InstalledBundles.name(bundle).equals(SERVER) || isDoor(bundle)) {
                look(bundle, all, new LinkedHashSet<>(), missing);
            }
        }
        return new ArrayList<>(missing);
    }

    /** Whether clients reach the member through a bundle. The backup service of {@code archive} is optional. */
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

    /** For an active provider whose service is missing, also checks the providers of its optional references. */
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
