package dev.quoin.launcher.framework;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/** Why components are not active. SCR is asked by reflection, because its classes are inside the framework. */
public final class ComponentProblems {
    private static final String SERVICE = "org.osgi.service.component.runtime.ServiceComponentRuntime";
    private static final String CAUSED_BY = "Caused by: ";

    /** One configuration of a component. {@code failure} is a stack trace, or empty. */
    private record Component(
            String bundle, String name, String implementation, Collection<String> waits, String failure) {}

    private final BundleContext context;

    public ComponentProblems(BundleContext context) {
        this.context = context;
    }

    /** The names of components that wait for services, each with the interfaces. Empty where SCR cannot be asked. */
    public Map<String, Collection<String>> waiting() {
        Map<String, Collection<String>> waiting = new TreeMap<>();
        read().stream()
                .filter(component -> !component.waits.isEmpty())
                .forEach(component -> waiting.put(component.name, component.waits));
        return waiting;
    }

    /** Why the first component of a bundle is not active. */
    public String of(String symbolicName) {
        return read().stream()
                .filter(component -> component.bundle.equals(symbolicName))
                .findFirst()
                .map(component -> "component " + component.name + " " + problem(component))
                .orElse("it has no component that is enabled and configured");
    }

    private static String problem(Component component) {
        if (!component.waits.isEmpty()) {
            return "requires " + String.join(", ", component.waits) + ", which no bundle provides";
        }
        int cause = component.failure.lastIndexOf(CAUSED_BY);
        return "failed: "
                + component
                        .failure
                        .substring(cause < 0 ? 0 : cause + CAUSED_BY.length())
                        .lines()
                        .findFirst()
                        .orElse("cannot load or create " + component.implementation);
    }

    private List<Component> read() {
        ServiceReference<?> reference = NamedService.find(context, SERVICE).orElse(null);
        Object runtime = reference == null ? null : context.getService(reference);
        if (runtime == null) {
            return List.of();
        }
        try {
            return read(runtime);
        } catch (ReflectiveOperationException e) {
            return List.of();
        } finally {
            context.ungetService(reference);
        }
    }

    private static List<Component> read(Object runtime) throws ReflectiveOperationException {
        Class<?> type = Class.forName(SERVICE, false, runtime.getClass().getClassLoader());
        List<Component> components = new ArrayList<>();
        Collection<?> descriptions = (Collection<?>)
                type.getMethod("getComponentDescriptionDTOs", Bundle[].class).invoke(runtime, (Object) new Bundle[0]);
        for (Object description : descriptions) {
            Map<String, String> interfaces = new TreeMap<>();
            for (Object reference : (Object[]) field(description, "references")) {
                interfaces.put((String) field(reference, "name"), (String) field(reference, "interfaceName"));
            }
            Collection<?> configurations =
                    (Collection<?>) type.getMethod("getComponentConfigurationDTOs", description.getClass())
                            .invoke(runtime, description);
            for (Object configuration : configurations) {
                Collection<String> missing = new TreeSet<>();
                for (Object unsatisfied : (Object[]) field(configuration, "unsatisfiedReferences")) {
                    String name = (String) field(unsatisfied, "name");
                    missing.add(interfaces.getOrDefault(name, name));
                }
                components.add(new Component(
                        String.valueOf(field(field(description, "bundle"), "symbolicName")),
                        (String) field(description, "name"),
                        (String) field(description, "implementationClass"),
                        missing,
                        field(configuration, "failure") instanceof String trace ? trace : ""));
            }
        }
        return components;
    }

    private static Object field(Object dto, String name) throws ReflectiveOperationException {
        return dto.getClass().getField(name).get(dto);
    }
}
