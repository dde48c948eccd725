package dev.quoin.operations.bundles;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.osgi.service.component.runtime.dto.ReferenceDTO;
import org.osgi.service.component.runtime.dto.UnsatisfiedReferenceDTO;

final class ComponentsTest {
    private static final String TARGET = "(quoin.role=member)";

    private final ComponentDescriptionDTO description = new ComponentDescriptionDTO();
    private final ComponentConfigurationDTO configuration = new ComponentConfigurationDTO();

    /**
     * Just after a component is enabled, SCR lists all of its references as unsatisfied, even those whose services are registered.
     * The component is not waiting for those.
     */
    @Test
    void aComponentDoesNotWaitForAServiceThatIsRegisteredAndMatchesItsTarget() {
        unsatisfied("com.example.Offered", "com.example.Absent");
        assertThat(waitsFor(Set.of("com.example.Offered" + TARGET))).containsExactly("com.example.Absent");
        assertThat(waitsFor(Set.of("com.example.Offered(other=1)", "com.example.Absent" + TARGET)))
                .containsExactly("com.example.Offered");
    }

    private void unsatisfied(String... types) {
        description.references = new ReferenceDTO[types.length];
        configuration.unsatisfiedReferences = new UnsatisfiedReferenceDTO[types.length];
        for (int i = 0; i < types.length; i++) {
            ReferenceDTO reference = new ReferenceDTO();
            reference.name = "reference" + i;
            reference.interfaceName = types[i];
            description.references[i] = reference;
            UnsatisfiedReferenceDTO unsatisfied = new UnsatisfiedReferenceDTO();
            unsatisfied.name = reference.name;
            unsatisfied.target = TARGET;
            configuration.unsatisfiedReferences[i] = unsatisfied;
        }
    }

    /** @param offered the registered services, each as its interface followed by the target filter that it matches */
    private Set<String> waitsFor(Set<String> offered) {
        BundleContext context = answering(
                BundleContext.class,
                Map.of(
                        "getServiceReferences",
                        asked -> offered.contains("" + asked[0] + asked[1]) ? new ServiceReference<?>[1] : null));
        Bundle bundle = answering(Bundle.class, Map.of("getBundleContext", asked -> context));
        ServiceComponentRuntime runtime = answering(
                ServiceComponentRuntime.class,
                Map.of(
                        "getComponentDescriptionDTOs", asked -> List.of(description),
                        "getComponentConfigurationDTOs", asked -> List.of(configuration)));
        return new Components(runtime).waitsFor(bundle);
    }

    private static <T> T answering(Class<T> type, Map<String, Function<Object[], Object>> answers) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> answers.get(method.getName()).apply(arguments)));
    }
}
