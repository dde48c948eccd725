package dev.quoin.operations.bundles;

import dev.quoin.api.trial.Secrets;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.operations.bundles.ComponentState.Phase;
import io.grpc.BindableService;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.wiring.BundleWiring;
import org.osgi.service.component.ComponentConstants;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;

/**
 * Reads the states of a bundle's components from SCR. It adds the failures that SCR only logs: a component description that
 * is missing, an implementation class that does not load, and a gRPC service that the endpoint cannot bind.
 */
public final class ComponentStates {
    private static final int CAUSE_CHARS_MAX = 500;
    private static final String CAUSED_BY = "Caused by: ";

    private final ServiceComponentRuntime runtime;
    private final BundleContext context;

    public ComponentStates(ServiceComponentRuntime runtime, BundleContext context) {
        this.runtime = runtime;
        this.context = context;
    }

    /** Activates nothing. Empty for a bundle that is not active. */
    public List<ComponentState> read(Bundle bundle) {
        return read(bundle, Set.of());
    }

    /** As {@link #read}, after fetching the services of delayed components once: only then do they fail. */
    public List<ComponentState> probe(Bundle bundle) {
        Set<Object> active = new HashSet<>();
        for (ComponentDescriptionDTO component : runtime.getComponentDescriptionDTOs(bundle)) {
            runtime.getComponentConfigurationDTOs(component).stream()
                    .filter(configuration -> configuration.state == ComponentConfigurationDTO.ACTIVE)
                    .forEach(configuration -> active.add(configuration.id));
        }
        Set<Object> refused = new HashSet<>();
        ServiceReference<?>[] services = bundle.getState() == Bundle.ACTIVE ? bundle.getRegisteredServices() : null;
        for (ServiceReference<?> service : services == null ? new ServiceReference<?>[0] : services) {
            Object id = service.getProperty(ComponentConstants.COMPONENT_ID);
            if (id != null && !active.contains(id)) {
                if (context.getService(service) == null) {
                    refused.add(id);
                } else {
                    context.ungetService(service);
                }
            }
        }
        return read(bundle, refused);
    }

    /** @param refused ids of the configurations whose service could not be fetched */
    private List<ComponentState> read(Bundle bundle, Set<Object> refused) {
        BundleWiring wiring = bundle.adapt(BundleWiring.class);
        if (wiring == null || bundle.getState() != Bundle.ACTIVE) {
            return List.of();
        }
        List<ComponentState> states = new ArrayList<>();
        for (String path : descriptions(bundle)) {
            if (isMissing(wiring, path)) {
                states.add(new ComponentState(
                        bundle, path, Phase.FAILED, List.of(), Set.of(), "its description is not in the jar"));
            }
        }
        for (ComponentDescriptionDTO component : runtime.getComponentDescriptionDTOs(bundle)) {
            states.add(runtime.getComponentConfigurationDTOs(component).stream()
                    .filter(configuration -> runtime.isComponentEnabled(component))
                    .map(configuration -> state(wiring, component, configuration, refused.contains(configuration.id)))
                    .min(Comparator.comparing(ComponentState::phase))
                    .orElseGet(() -> state(bundle, component, Phase.INACTIVE, Set.of(), "")));
        }
        // If the bundle was replaced meanwhile, its classes failed to load and the result is meaningless.
        return wiring.isCurrent() && bundle.getState() == Bundle.ACTIVE ? states : List.of();
    }

    /** The paths without wildcards in the header {@code Service-Component}. */
    public static List<String> descriptions(Bundle bundle) {
        String header = bundle.getHeaders("").get(ComponentConstants.SERVICE_COMPONENT);
        return Arrays.stream((header == null ? "" : header).split("[, ]+", -1))
                .filter(path -> !path.isEmpty() && !path.contains("*"))
                .toList();
    }

    private static boolean isMissing(BundleWiring wiring, String path) {
        if (wiring.getBundle().getEntry(path) != null) {
            return false;
        }
        int name = path.lastIndexOf('/') + 1;
        List<?> inFragments = wiring.findEntries("/" + path.substring(0, name), path.substring(name), 0);
        return inFragments == null || inFragments.isEmpty();
    }

    private ComponentState state(
            BundleWiring wiring,
            ComponentDescriptionDTO component,
            ComponentConfigurationDTO configuration,
            boolean refused) {
        Set<String> waits = new TreeSet<>();
        String cause = "";
        Phase phase = Phase.INACTIVE;
        switch (configuration.state) {
            case ComponentConfigurationDTO.ACTIVE -> {
                phase = Phase.WORKING;
                cause = bindFailure(wiring.getBundle(), component, configuration.id);
            }
            case ComponentConfigurationDTO.FAILED_ACTIVATION -> cause = rootCause(configuration.failure);
            case ComponentConfigurationDTO.SATISFIED -> {
                phase = component.immediate || refused ? Phase.ACTIVATING : Phase.WORKING;
                cause = loadFailure(wiring, component.implementationClass);
            }
            case ComponentConfigurationDTO.UNSATISFIED_REFERENCE -> {
                phase = Phase.WAITING;
                Arrays.stream(configuration.unsatisfiedReferences)
                        .flatMap(unsatisfied -> Arrays.stream(component.references)
                                .filter(reference -> reference.name.equals(unsatisfied.name)))
                        .forEach(reference -> waits.add(reference.interfaceName));
            }
            default -> {}
        }
        return state(wiring.getBundle(), component, cause.isEmpty() ? phase : Phase.FAILED, waits, cause);
    }

    private static ComponentState state(
            Bundle bundle, ComponentDescriptionDTO component, Phase phase, Set<String> waits, String cause) {
        return new ComponentState(bundle, component.name, phase, List.of(component.serviceInterfaces), waits, cause);
    }

    /** Builds the definition of an active component's gRPC service, as the endpoint did. */
    private String bindFailure(Bundle bundle, ComponentDescriptionDTO component, Long id) {
        ServiceReference<?>[] services = List.of(component.serviceInterfaces).contains(BindableService.class.getName())
                ? bundle.getRegisteredServices()
                : null;
        for (ServiceReference<?> service : services == null ? new ServiceReference<?>[0] : services) {
            if (id.equals(service.getProperty(ComponentConstants.COMPONENT_ID))) {
                try {
                    return SafeCaller.call(
                            () -> {
                                if (context.getService(service) instanceof BindableService grpc) {
                                    var unused = grpc.bindService();
                                }
                                return "";
                            },
                            e -> rootCause(e.toString()));
                } finally {
                    context.ungetService(service);
                }
            }
        }
        return "";
    }

    /** Loads and links the class as SCR does, without initializing it. */
    private static String loadFailure(BundleWiring wiring, String name) {
        ClassLoader loader = wiring.getClassLoader();
        try {
            if (loader != null) {
                var unused = loader.loadClass(name).getConstructors();
            }
            return "";
        } catch (ClassNotFoundException | LinkageError e) {
            return rootCause(e.toString());
        }
    }

    /** One line of a stack trace: the innermost exception and its message. */
    static String rootCause(String trace) {
        String masked = Secrets.mask(trace);
        String line = masked.lines()
                .filter(candidate -> candidate.startsWith(CAUSED_BY))
                .reduce((outer, inner) -> inner)
                .map(innermost -> innermost.substring(CAUSED_BY.length()))
                .or(() -> masked.lines().findFirst())
                .orElse("unknown cause");
        return line.length() > CAUSE_CHARS_MAX ? line.substring(0, CAUSE_CHARS_MAX) + "..." : line;
    }
}
