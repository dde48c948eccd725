package dev.quoin.shell;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.Comparator;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.felix.service.command.Descriptor;

/** How a command is typed, from the descriptions that Gogo's {@code help} shows too. */
final class Usage {

    private Usage() {}

    /** Every form of a command, the shortest first. */
    static String of(String command) {
        return Stream.of(QuoinCommands.class.getMethods())
                .filter(method -> method.getName().equalsIgnoreCase(command))
                .sorted(Comparator.comparingInt(Method::getParameterCount))
                .map(Usage::form)
                .collect(Collectors.joining("\n"));
    }

    private static String form(Method method) {
        StringBuilder line = new StringBuilder("quoin:" + method.getName());
        StringBuilder below = new StringBuilder("\n  " + description(method));
        for (Parameter parameter : method.getParameters()) {
            String name = parameter.getName().toUpperCase(Locale.ROOT);
            line.append(' ').append(name);
            below.append("\n    ").append(String.format("%-8s", name)).append(description(parameter));
        }
        return line.append(below).toString();
    }

    private static String description(AnnotatedElement element) {
        Descriptor descriptor = element.getAnnotation(Descriptor.class);
        return descriptor == null ? "" : descriptor.value();
    }
}
