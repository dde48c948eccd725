package dev.quoin.operations.bundles;

import dev.quoin.api.operations.BundleState;
import dev.quoin.api.operations.BundleState.Condition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.osgi.framework.Bundle;

/** Describes the state of bundles for {@code quoin bundles}. */
public final class BundleStates {
    private final InstalledBundles bundles;
    private final Components components;
    private final Predicate<Bundle> updated;
    private final Predicate<Bundle> added;
    private final FailedComponents failures;

    public BundleStates(
            InstalledBundles bundles,
            Components components,
            Predicate<Bundle> updated,
            Predicate<Bundle> added,
            FailedComponents failures) {
        this.failures = failures;
        this.bundles = bundles;
        this.components = components;
        this.updated = updated;
        this.added = added;
    }

    /** The bundles of the product, plugins, those installed by command and those with a failed component; or all. */
    public List<BundleState> list(boolean all) {
        Map<String, List<String>> failed = failures.look();
        return bundles.list(true).stream()
                .filter(bundle -> all
                        || InstalledBundles.isOurs(bundle)
                        || InstalledBundles.isPlugin(bundle)
                        || added.test(bundle)
                        || failed.containsKey(InstalledBundles.name(bundle)))
                .map(bundle -> of(bundle, failed.getOrDefault(InstalledBundles.name(bundle), List.of())))
                .toList();
    }

    public BundleState of(Bundle bundle) {
        return of(bundle, failures.look().getOrDefault(InstalledBundles.name(bundle), List.of()));
    }

    private BundleState of(Bundle bundle, List<String> failed) {
        Condition condition = Condition.STOPPED;
        String reason = "";
        switch (bundle.getState()) {
            case Bundle.ACTIVE, Bundle.STARTING -> {
                // Quoin's own bundles, and a host's, have optional components that normally stay unconfigured.
                boolean plugin =
                        InstalledBundles.isPlugin(bundle) || (added.test(bundle) && !InstalledBundles.isOurs(bundle));
                Set<String> waits = plugin ? components.awaited(bundle) : components.waitsFor(bundle);
                condition = waits.isEmpty() ? Condition.RUNNING : Condition.WAITING;
                reason = waits.isEmpty() ? "" : "waiting for " + String.join(", ", waits);
            }
            case Bundle.RESOLVED ->
                condition = InstalledBundles.isFragment(bundle) ? Condition.RUNNING : Condition.STOPPED;
            case Bundle.INSTALLED -> {
                condition = Condition.UNRESOLVED;
                reason = "unresolved imports";
            }
            default -> reason = "stopping or uninstalled";
        }
        if (!failed.isEmpty()) {
            condition = Condition.WAITING;
            reason = failed.get(0) + (failed.size() == 1 ? "" : " (and " + (failed.size() - 1) + " more)");
        }
        return new BundleState(
                InstalledBundles.name(bundle),
                String.valueOf(bundle.getVersion()),
                condition,
                reason,
                updated.test(bundle));
    }
}
