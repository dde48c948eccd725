package dev.quoin.operations.work;

import dev.quoin.api.operations.OperationException;
import dev.quoin.operations.bundles.ComponentState;
import dev.quoin.operations.bundles.ComponentState.Phase;
import dev.quoin.operations.bundles.ComponentStates;
import dev.quoin.operations.bundles.InstalledBundles;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.namespace.PackageNamespace;
import org.osgi.framework.wiring.BundleWiring;

/** Compares the components of one bundle with a {@link Baseline}. */
final class Regressions {
    private static final String SEE_LOG = "See the member's log for details.";

    private final Baseline before;
    private final Bundle bundle;
    private final List<ComponentState> now;

    Regressions(Baseline before, Bundle bundle, List<ComponentState> now) {
        this.before = before;
        this.bundle = bundle;
        this.now = now;
    }

    /** A problem that waiting cannot fix: a component that failed, or is gone. */
    Optional<OperationException> permanent() {
        return now.stream()
                .filter(state -> state.phase() == Phase.FAILED && !wasBroken(state))
                .findFirst()
                .map(state -> problem(state.failure(), SEE_LOG))
                .or(this::unreadable)
                .or(() -> removed(state -> true));
    }

    /**
     * A problem that may be temporary: a component that is not active yet.
     *
     * @param excused the interfaces that a component may wait for
     */
    Optional<OperationException> pending(Predicate<String> excused) {
        return now.stream()
                .flatMap(state -> pending(state, excused).stream())
                .findFirst()
                .or(() -> removed(state -> state.phase() != Phase.INACTIVE));
    }

    private Optional<OperationException> pending(ComponentState state, Predicate<String> excused) {
        boolean worked = before.working().containsKey(state.key());
        if (!worked && (!isChanged() || state.phase() == Phase.INACTIVE)) {
            return Optional.empty();
        }
        String component = "component " + state.name();
        List<String> absent = state.waits().stream().filter(excused.negate()).toList();
        return Optional.ofNullable(
                switch (state.phase()) {
                    case ACTIVATING -> problem(component + " does not activate", SEE_LOG);
                    case INACTIVE ->
                        problem(
                                component + " was active and is now disabled or lacks its configuration" + wayOut(),
                                "");
                    case WAITING ->
                        absent.isEmpty()
                                ? null
                                : problem(
                                        component + " requires " + String.join(", ", absent)
                                                + ", which no bundle provides",
                                        "Install a provider first.");
                    case WORKING, FAILED -> null;
                });
    }

    /** A component that had already failed is excused, unless its bundle is the one that was replaced. */
    private boolean wasBroken(ComponentState state) {
        return !isChanged() && before.broken().contains(state.key());
    }

    private boolean isChanged() {
        return before.changed().contains(bundle.getBundleId());
    }

    /** SCR logs a description that it cannot parse, and lists no component for it. */
    private Optional<OperationException> unreadable() {
        return isChanged() && now.size() < ComponentStates.descriptions(bundle).size()
                ? Optional.of(problem("a component description is invalid", SEE_LOG))
                : Optional.empty();
    }

    /**
     * A plugin may drop components, unless none is left, which suggests a faulty build. Then, and in Quoin's own bundles, the bundle must
     * offer as many services of a lost component's interfaces as before, and one that declares no service needs a successor.
     */
    private Optional<OperationException> removed(Predicate<ComponentState> counts) {
        String prefix = bundle.getBundleId() + "/";
        List<Map.Entry<String, List<String>>> worked = before.working().entrySet().stream()
                .filter(component -> component.getKey().startsWith(prefix))
                .toList();
        List<List<String>> then = worked.stream().map(Map.Entry::getValue).toList();
        List<List<String>> left =
                now.stream().filter(counts).map(ComponentState::services).toList();
        if (!left.isEmpty() && !InstalledBundles.isOurs(bundle)) {
            return Optional.empty();
        }
        return worked.stream()
                .filter(component -> now.stream().noneMatch(state -> state.key().equals(component.getKey())))
                .filter(component -> component.getValue().isEmpty()
                        ? count(left, List::isEmpty) < count(then, List::isEmpty)
                        : component.getValue().stream().anyMatch(type -> isLost(type, then, left)))
                .findFirst()
                .map(component -> problem(
                        "component " + component.getKey().substring(prefix.length())
                                + " was active and is gone, and nothing replaces it" + wayOut(),
                        ""));
    }

    private boolean isLost(String type, List<List<String>> then, List<List<String>> left) {
        Predicate<List<String>> provides = types -> types.contains(type);
        return !isPrivate(type)
                && Math.max(count(left, provides), count(registered(bundle).toList(), provides))
                        < count(then, provides);
    }

    /** Whether an interface belongs to the bundle and is not exported, so that no other bundle can depend on it. */
    private boolean isPrivate(String type) {
        BundleWiring wiring = bundle.adapt(BundleWiring.class);
        String name = type.substring(0, Math.max(0, type.lastIndexOf('.')));
        return wiring != null
                && (name + '.').startsWith(InstalledBundles.name(bundle) + '.')
                && wiring.getRevision().getDeclaredCapabilities(PackageNamespace.PACKAGE_NAMESPACE).stream()
                        .noneMatch(exported ->
                                name.equals(exported.getAttributes().get(PackageNamespace.PACKAGE_NAMESPACE)));
    }

    /** The interfaces of each service that a bundle has registered. */
    static Stream<List<String>> registered(Bundle bundle) {
        ServiceReference<?>[] services = bundle.getState() == Bundle.ACTIVE ? bundle.getRegisteredServices() : null;
        return services == null
                ? Stream.empty()
                : Arrays.stream(services)
                        .map(service -> List.of((String[]) service.getProperty(Constants.OBJECTCLASS)));
    }

    private static long count(List<List<String>> components, Predicate<List<String>> which) {
        return components.stream().filter(which).count();
    }

    /** Advice that is appended to the reason, because the launcher passes on only the reason. */
    private String wayOut() {
        if (before.deployed() && !InstalledBundles.isOurs(bundle)) {
            return " (if that is intended, first apply a file without the bundle)";
        }
        String name = InstalledBundles.shortName(bundle);
        return name.equals("operations")
                ? " (if that is intended, put the jar into quoin.updates and restart the member)"
                : " (if that is intended, run 'quoin bundle stop " + name + "' first, and start it afterwards)";
    }

    private OperationException problem(String text, String advice) {
        return new OperationException(InstalledBundles.name(bundle) + ": " + text, advice);
    }
}
