package dev.quoin.operations.bundles;

import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.dto.ServiceReferenceDTO;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.osgi.service.component.runtime.dto.ReferenceDTO;
import org.osgi.service.component.runtime.dto.SatisfiedReferenceDTO;
import org.osgi.service.component.runtime.dto.UnsatisfiedReferenceDTO;
import org.osgi.util.promise.Promise;

/** Queries and controls the components of bundles through SCR, the Declarative Services runtime. */
public final class Components {
    private static final String SERVICE = "osgi.service";
    private static final int SETTLING_SECONDS_MAX = 5;
    private static final long BETWEEN_LOOKS_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final ServiceComponentRuntime runtime;

    public Components(ServiceComponentRuntime runtime) {
        this.runtime = runtime;
    }

    /**
     * The interfaces of a bundle's unsatisfied references. Those already registered are left out, since a component
     * that has just been enabled is about to bind them.
     */
    public Set<String> waitsFor(Bundle bundle) {
        Set<String> interfaces = new LinkedHashSet<>();
        for (ComponentDescriptionDTO component : runtime.getComponentDescriptionDTOs(bundle)) {
            Map<String, ReferenceDTO> references = references(component);
            for (ComponentConfigurationDTO configuration : runtime.getComponentConfigurationDTOs(component)) {
                for (UnsatisfiedReferenceDTO unsatisfied : configuration.unsatisfiedReferences) {
                    ReferenceDTO reference = references.get(unsatisfied.name);
                    String type = reference == null ? unsatisfied.name : reference.interfaceName;
                    if (!isOffered(type, unsatisfied.target, bundle)) {
                        interfaces.add(type);
                    }
                }
            }
        }
        return interfaces;
    }

    /** Names what a bundle's components wait for: the interfaces of services, and required configurations. */
    public Set<String> awaited(Bundle bundle) {
        Set<String> awaited = new LinkedHashSet<>(waitsFor(bundle));
        missingConfigurations(bundle).forEach(pid -> awaited.add("the configuration " + pid));
        return awaited;
    }

    /** The PIDs of the enabled components that lack a required configuration. SCR does not tell which of several PIDs it is. */
    public List<String> missingConfigurations(Bundle bundle) {
        return runtime.getComponentDescriptionDTOs(bundle).stream()
                .filter(component ->
                        "require".equals(component.configurationPolicy) && runtime.isComponentEnabled(component))
                .filter(component -> runtime.getComponentConfigurationDTOs(component).stream()
                        .allMatch(instance -> instance.state == ComponentConfigurationDTO.UNSATISFIED_CONFIGURATION))
                .flatMap(component -> Arrays.stream(component.configurationPid))
                .distinct()
                .toList();
    }

    /** Returns the PIDs that a bundle's components and managed services read. */
    public Set<String> configurationPids(Bundle bundle) {
        Set<String> pids = new LinkedHashSet<>();
        runtime.getComponentDescriptionDTOs(bundle)
                .forEach(component -> pids.addAll(List.of(component.configurationPid)));
        BundleDependencies.services(bundle)
                .flatMap(service -> Stream.ofNullable(service.getProperty(Constants.SERVICE_PID)))
                .forEach(pid -> pids.add(pid.toString()));
        return pids;
    }

    private static boolean isOffered(String type, @Nullable String target, Bundle bundle) {
        BundleContext context = bundle.getBundleContext();
        try {
            return context != null && context.getServiceReferences(type, target) != null;
        } catch (InvalidSyntaxException | IllegalStateException e) {
            // An invalid target filter matches no service, and a stopped bundle binds none.
            return false;
        }
    }

    /** Like {@link #waitsFor}, but waits up to {@value #SETTLING_SECONDS_MAX} s for the missing services to appear. */
    public Set<String> stillWaitsFor(Bundle bundle) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SETTLING_SECONDS_MAX);
        Set<String> interfaces = waitsFor(bundle);
        while (!interfaces.isEmpty() && System.nanoTime() < end) {
            LockSupport.parkNanos(BETWEEN_LOOKS_NANOS);
            interfaces = waitsFor(bundle);
        }
        return interfaces;
    }

    /** Interfaces that components of a bundle refer to in any way. */
    public Set<String> refersTo(Bundle bundle) {
        Set<String> interfaces = new LinkedHashSet<>();
        for (ComponentDescriptionDTO component : runtime.getComponentDescriptionDTOs(bundle)) {
            references(component).values().forEach(reference -> interfaces.add(reference.interfaceName));
        }
        return interfaces;
    }

    /** Returns the IDs of the bundles whose services this bundle's components bind statically. Stopping one of them deactivates a component. */
    public Set<Long> staticProviders(Bundle bundle) {
        Set<Long> providers = new LinkedHashSet<>();
        for (ComponentDescriptionDTO component : runtime.getComponentDescriptionDTOs(bundle)) {
            Map<String, ReferenceDTO> references = references(component);
            for (ComponentConfigurationDTO configuration : runtime.getComponentConfigurationDTOs(component)) {
                for (SatisfiedReferenceDTO satisfied : configuration.satisfiedReferences) {
                    ReferenceDTO reference = references.get(satisfied.name);
                    if (reference != null && reference.policy.equals("static")) {
                        for (ServiceReferenceDTO service : satisfied.boundServices) {
                            providers.add(service.bundle);
                        }
                    }
                }
            }
        }
        return providers;
    }

    /** Disables a component and waits until it is deactivated. Returns false if there is no such component. */
    public boolean disable(Bundle bundle, String component) {
        return change(bundle, component, false);
    }

    /** Enables a component, which activates once its references are satisfied. */
    public boolean enable(Bundle bundle, String component) {
        return change(bundle, component, true);
    }

    private boolean change(Bundle bundle, String component, boolean enabled) {
        ComponentDescriptionDTO description = runtime.getComponentDescriptionDTO(bundle, component);
        if (description == null) {
            return false;
        }
        Promise<Void> done = enabled ? runtime.enableComponent(description) : runtime.disableComponent(description);
        try {
            done.getValue();
        } catch (InvocationTargetException e) {
            throw new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return true;
    }

    /** The service interfaces that a bundle declares in its manifest, whether or not it is running. */
    public static Set<String> offers(Bundle bundle) {
        Set<String> interfaces = new LinkedHashSet<>();
        BundleRevision revision = bundle.adapt(BundleRevision.class);
        if (revision == null) {
            return interfaces;
        }
        for (var capability : revision.getDeclaredCapabilities(SERVICE)) {
            Object classes = capability.getAttributes().get(Constants.OBJECTCLASS);
            if (classes instanceof Collection<?> many) {
                many.forEach(one -> interfaces.add(String.valueOf(one)));
            } else if (classes != null) {
                interfaces.add(String.valueOf(classes));
            }
        }
        return interfaces;
    }

    /** The bundles that declare a service of this interface. */
    public static List<Bundle> offering(String type, Collection<Bundle> bundles) {
        List<Bundle> found = new ArrayList<>();
        for (Bundle bundle : bundles) {
            if (offers(bundle).contains(type)) {
                found.add(bundle);
            }
        }
        return found;
    }

    private static Map<String, ReferenceDTO> references(ComponentDescriptionDTO component) {
        Map<String, ReferenceDTO> references = new HashMap<>();
        for (ReferenceDTO reference : component.references) {
            references.put(reference.name, reference);
        }
        return references;
    }
}
