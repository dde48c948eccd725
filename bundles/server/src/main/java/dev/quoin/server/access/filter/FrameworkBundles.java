package dev.quoin.server.access.filter;

import dev.quoin.api.filter.RequestFilter;
import dev.quoin.api.operations.Absence;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;

/**
 * Reads the state of the bundles of filters, or of authenticators, from the framework, from SCR and from the bundle {@code operations}.
 *
 * <p>A filter forbids, so it is expected for as long as its bundle is installed. An authenticator permits, so it is expected only
 * while its bundle is meant to run and it has its configuration.
 *
 * <p>A container's {@code update} and {@code refresh} leave a bundle persistently started, and its {@code stop} does not. Quoin's
 * own commands stop a bundle transiently in both cases, so {@link Absence} tells them apart.
 */
public final class FrameworkBundles implements PluginBundles {
    /** The bundles whose filter was idle when it left. It outlasts this object, which goes with any core service. */
    private static final Set<Bundle> LEFT_IDLE =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private final Class<?> serviceType;
    private final boolean untilUninstalled;
    private final BundleContext context;
    private final BooleanSupplier bundlesStarted;

    /** @param bundlesStarted false while the launcher starts or refreshes bundles, {@code operations} possibly among them */
    public FrameworkBundles(BundleContext context, Class<?> serviceType, BooleanSupplier bundlesStarted) {
        this.serviceType = serviceType;
        this.untilUninstalled = serviceType == RequestFilter.class;
        this.context = context;
        this.bundlesStarted = bundlesStarted;
    }

    /** Passes on the name of each bundle that may have brought a plugin to a running member. Returns what ends that. */
    Runnable followArrivals(Consumer<String> arrived) {
        SynchronousBundleListener listener = event -> {
            int type = event.getType();
            // Quoin's own commands start what they install, or take it back.
            boolean byContainer = (type == BundleEvent.INSTALLED || type == BundleEvent.UPDATED) && !updating();
            if ((byContainer || type == BundleEvent.STARTED) && mayHavePlugin(event.getBundle())) {
                arrived.accept(name(event.getBundle()));
            }
        };
        context.addBundleListener(listener);
        return () -> context.removeBundleListener(listener);
    }

    @Override
    public String name(long bundleId) {
        Bundle bundle = context.getBundle(bundleId);
        return bundle == null ? "bundle-" + bundleId : name(bundle);
    }

    private static String name(Bundle bundle) {
        String name = bundle.getSymbolicName();
        return name == null ? "bundle-" + bundle.getBundleId() : name;
    }

    @Override
    public boolean isActive(String bundle) {
        return named(bundle).anyMatch(found -> found.getState() == Bundle.ACTIVE);
    }

    @Override
    public boolean updating() {
        return !bundlesStarted.getAsBoolean()
                || use(Absence.class, Absence::replacing).orElse(false);
    }

    @Override
    public void left(String bundle, boolean idle) {
        if (untilUninstalled) {
            named(bundle).forEach(idle ? LEFT_IDLE::add : LEFT_IDLE::remove);
        }
    }

    @Override
    public Status status(String bundle, Set<Long> bound) {
        if (context.getBundle(Constants.SYSTEM_BUNDLE_ID).getState() == Bundle.STOPPING) {
            return Status.CHANGING;
        }
        // A container may have two versions side by side; the one that has come further counts.
        return named(bundle)
                .map(found -> status(found, bound))
                .max(Enum::compareTo)
                .orElse(Status.REMOVED);
    }

    private Status status(Bundle bundle, Set<Long> bound) {
        int state = bundle.getState();
        if (state == Bundle.ACTIVE) {
            return unbound(bundle, bound).values().stream().max(Enum::compareTo).orElse(Status.RUNNING);
        } else if (state == Bundle.STARTING || state == Bundle.STOPPING) {
            return Status.CHANGING;
        } else if (untilUninstalled && state != Bundle.UNINSTALLED) {
            return Status.INACTIVE;
        } else if (state == Bundle.UNINSTALLED || isStoppedByCommand(bundle)) {
            return Status.REMOVED;
        }
        return isPersistentlyStarted(bundle) ? Status.CHANGING : Status.STOPPED;
    }

    private boolean isStoppedByCommand(Bundle bundle) {
        return use(Absence.class, Absence::stopped).orElse(List.of()).contains(name(bundle));
    }

    private static boolean isPersistentlyStarted(Bundle bundle) {
        try {
            BundleStartLevel level = bundle.adapt(BundleStartLevel.class);
            return level != null && level.isPersistentlyStarted();
        } catch (IllegalArgumentException | IllegalStateException uninstalled) {
            return false;
        }
    }

    @Override
    public Map<PluginId, Selection> declared(Set<Long> bound) {
        Map<PluginId, Selection> plugins = new HashMap<>();
        for (Bundle bundle : context.getBundles()) {
            if (bundle.getState() == Bundle.ACTIVE) {
                for (ComponentDescriptionDTO component : unbound(bundle, bound).keySet()) {
                    plugins.put(new PluginId(name(bundle), component.name), Selection.of(component.properties));
                }
            } else if (mayHavePlugin(bundle) && isAwaited(bundle, status(name(bundle), bound))) {
                plugins.put(new PluginId(name(bundle), ""), Selection.ALL);
            }
        }
        return plugins;
    }

    private static boolean isAwaited(Bundle bundle, Status status) {
        return status == Status.CHANGING || (status == Status.INACTIVE && !LEFT_IDLE.contains(bundle));
    }

    /**
     * Judges by the manifest, because SCR knows only the components of active bundles. A manifest that was written by hand has no
     * capability, so a bundle also counts as a filter's if it needs the filters' package and runs code of its own.
     */
    private boolean mayHavePlugin(Bundle bundle) {
        BundleRevision revision = bundle.adapt(BundleRevision.class);
        if (revision == null || bundle.equals(context.getBundle())) {
            return false;
        }
        Dictionary<String, String> headers = bundle.getHeaders("");
        boolean runsCode = headers.get("Service-Component") != null || headers.get(Constants.BUNDLE_ACTIVATOR) != null;
        return hasCapability(revision) || (untilUninstalled && runsCode && needsPackage(revision));
    }

    private boolean hasCapability(BundleRevision revision) {
        return revision.getDeclaredCapabilities("osgi.service").stream()
                .map(capability -> capability.getAttributes().get(Constants.OBJECTCLASS))
                .anyMatch(types -> types instanceof Collection<?> all
                        ? all.contains(serviceType.getName())
                        : serviceType.getName().equals(types));
    }

    private boolean needsPackage(BundleRevision revision) {
        String term = "(" + BundleRevision.PACKAGE_NAMESPACE + "=" + serviceType.getPackageName() + ")";
        return revision.getDeclaredRequirements(BundleRevision.PACKAGE_NAMESPACE).stream()
                .map(BundleRequirement::getDirectives)
                .filter(directives -> directives
                        .getOrDefault(Constants.RESOLUTION_DIRECTIVE, Constants.RESOLUTION_MANDATORY)
                        .equals(Constants.RESOLUTION_MANDATORY))
                .anyMatch(directives ->
                        directives.getOrDefault(Constants.FILTER_DIRECTIVE, "").contains(term));
    }

    /** The bundle's components of the service type that are enabled and expected but not bound, each with the reason. */
    private Map<ComponentDescriptionDTO, Status> unbound(Bundle bundle, Set<Long> bound) {
        return use(ServiceComponentRuntime.class, runtime -> {
                    Map<ComponentDescriptionDTO, Status> unbound = new HashMap<>();
                    for (ComponentDescriptionDTO component : runtime.getComponentDescriptionDTOs(bundle)) {
                        if (component.factory == null
                                && Arrays.asList(component.serviceInterfaces).contains(serviceType.getName())
                                && runtime.isComponentEnabled(component)) {
                            unbound.put(
                                    component,
                                    status(component, runtime.getComponentConfigurationDTOs(component), bound));
                        }
                    }
                    unbound.values().removeIf(status -> status == Status.RUNNING);
                    return unbound;
                })
                .orElse(Map.of());
    }

    private Status status(
            ComponentDescriptionDTO component, Collection<ComponentConfigurationDTO> instances, Set<Long> bound) {
        List<Long> configured = instances.stream()
                .filter(instance -> instance.state != ComponentConfigurationDTO.UNSATISFIED_CONFIGURATION)
                .map(instance -> instance.id)
                .toList();
        if (configured.isEmpty() && untilUninstalled) {
            return Selection.of(component.properties).idle() ? Status.RUNNING : Status.UNCONFIGURED;
        }
        return bound.containsAll(configured) ? Status.RUNNING : Status.WAITING;
    }

    private Stream<Bundle> named(String name) {
        return Arrays.stream(context.getBundles()).filter(bundle -> name(bundle).equals(name));
    }

    private <S, R> Optional<R> use(Class<S> type, Function<S, R> question) {
        ServiceReference<S> reference = context.getServiceReference(type);
        S service = reference == null ? null : context.getService(reference);
        if (service == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(question.apply(service));
        } finally {
            context.ungetService(reference);
        }
    }
}
