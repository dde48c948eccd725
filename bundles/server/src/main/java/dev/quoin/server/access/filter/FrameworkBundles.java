package dev.quoin.server.access.filter;

import dev.quoin.api.operations.Absence;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;

/**
 * Reads the state of the bundles of filters, or of authenticators, from the framework, from SCR and from the bundle {@code operations}.
 *
 * <p>A container's {@code update} and {@code refresh} leave a bundle persistently started, and its {@code stop} does not. Quoin's
 * own commands stop a bundle transiently in both cases, so {@link Absence} tells them apart.
 */
public final class FrameworkBundles implements PluginBundles {
    private final String serviceType;
    private final BundleContext context;
    private final BooleanSupplier bundlesStarted;

    /** @param bundlesStarted false while the launcher starts or refreshes bundles, {@code operations} possibly among them */
    public FrameworkBundles(BundleContext context, Class<?> serviceType, BooleanSupplier bundlesStarted) {
        this.serviceType = serviceType.getName();
        this.context = context;
        this.bundlesStarted = bundlesStarted;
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
            return unbound(bundle, bound).isEmpty() ? Status.RUNNING : Status.WAITING;
        } else if (state == Bundle.STARTING || state == Bundle.STOPPING) {
            return Status.CHANGING;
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
        Map<PluginId, Selection> filters = new HashMap<>();
        for (Bundle bundle : context.getBundles()) {
            if (bundle.getState() == Bundle.ACTIVE) {
                unbound(bundle, bound)
                        .forEach(component -> filters.put(
                                new PluginId(name(bundle), component.name), Selection.of(component.properties)));
            } else if (hasCapability(bundle) && status(bundle, bound) == Status.CHANGING) {
                filters.put(new PluginId(name(bundle), ""), Selection.ALL);
            }
        }
        return filters;
    }

    private boolean hasCapability(Bundle bundle) {
        BundleRevision revision = bundle.adapt(BundleRevision.class);
        return revision != null
                && revision.getDeclaredCapabilities("osgi.service").stream()
                        .map(capability -> capability.getAttributes().get(Constants.OBJECTCLASS))
                        .anyMatch(types -> types instanceof Collection<?> all
                                ? all.contains(serviceType)
                                : serviceType.equals(types));
    }

    /** The bundle's components of the service type that are enabled, have their configuration, and are not bound. */
    private List<ComponentDescriptionDTO> unbound(Bundle bundle, Set<Long> bound) {
        return use(
                        ServiceComponentRuntime.class,
                        runtime -> runtime.getComponentDescriptionDTOs(bundle).stream()
                                .filter(component -> component.factory == null
                                        && Arrays.asList(component.serviceInterfaces)
                                                .contains(serviceType)
                                        && runtime.isComponentEnabled(component)
                                        && runtime.getComponentConfigurationDTOs(component).stream()
                                                .anyMatch(instance -> isAwaited(instance, bound)))
                                .toList())
                .orElse(List.of());
    }

    private static boolean isAwaited(ComponentConfigurationDTO instance, Set<Long> bound) {
        return instance.state != ComponentConfigurationDTO.UNSATISFIED_CONFIGURATION && !bound.contains(instance.id);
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
