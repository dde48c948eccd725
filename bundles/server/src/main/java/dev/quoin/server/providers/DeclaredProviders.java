package dev.quoin.server.providers;

import dev.quoin.api.providers.CoreService;
import dev.quoin.api.storage.DirectoryInspector;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;

/** Tells from the bundles' components which of the third parties' providers are still to come. Any thread. */
record DeclaredProviders(ServiceComponentRuntime runtime) {

    /**
     * A component that would rank before Quoin's own provider, and has not registered its service.
     *
     * @param optional whether it is off without a configuration
     * @param lacks what keeps it from running, such as "has failed"
     */
    record Pending(String bundle, CoreService service, String component, boolean optional, String lacks) {}

    /** Returns the pending providers of an active bundle, apart from those that are off. */
    Stream<Pending> pending(Bundle bundle) {
        return providers(bundle)
                .filter(component -> runtime.isComponentEnabled(component) && !isOff(component))
                .flatMap(component -> lacks(component).stream()
                        .flatMap(lacks -> services(component)
                                .map(service -> new Pending(
                                        Registrations.name(bundle),
                                        service,
                                        component.name,
                                        isOptional(component),
                                        lacks))));
    }

    /** Returns whether an active bundle has providers, which are all optional and not configured. */
    boolean isOff(Bundle bundle) {
        List<ComponentDescriptionDTO> components = providers(bundle).toList();
        return !components.isEmpty() && components.stream().allMatch(this::isOff);
    }

    private Stream<ComponentDescriptionDTO> providers(Bundle bundle) {
        return runtime.getComponentDescriptionDTOs(bundle).stream()
                .filter(component -> component.factory == null
                        && Registrations.ranking(component.properties.get(Constants.SERVICE_RANKING)) > 0
                        && services(component)
                                .anyMatch(service -> !service.ownBundle().equals(bundle.getSymbolicName())));
    }

    private static Stream<CoreService> services(ComponentDescriptionDTO component) {
        return Stream.of(component.serviceInterfaces).flatMap(type -> CoreService.ofType(type).stream());
    }

    private static boolean isOptional(ComponentDescriptionDTO component) {
        return Boolean.parseBoolean(String.valueOf(component.properties.get(DirectoryInspector.OPTIONAL)));
    }

    private boolean isOff(ComponentDescriptionDTO component) {
        return isOptional(component) && configured(component).isEmpty();
    }

    private List<ComponentConfigurationDTO> configured(ComponentDescriptionDTO component) {
        return runtime.getComponentConfigurationDTOs(component).stream()
                .filter(one -> one.state != ComponentConfigurationDTO.UNSATISFIED_CONFIGURATION)
                .toList();
    }

    private Optional<String> lacks(ComponentDescriptionDTO component) {
        List<ComponentConfigurationDTO> configured = configured(component);
        if (configured.isEmpty()) {
            return Optional.of("lacks the configuration " + String.join(", ", component.configurationPid));
        }
        for (ComponentConfigurationDTO one : configured) {
            if (one.state == ComponentConfigurationDTO.FAILED_ACTIVATION) {
                return Optional.of("has failed");
            } else if (one.state == ComponentConfigurationDTO.UNSATISFIED_REFERENCE) {
                return Optional.of(Stream.of(component.references)
                        .filter(reference -> Stream.of(one.unsatisfiedReferences)
                                .anyMatch(unsatisfied -> unsatisfied.name.equals(reference.name)))
                        .map(reference -> reference.interfaceName)
                        .collect(Collectors.joining(", ", "lacks the service ", "")));
            }
        }
        return Optional.empty();
    }
}
