package dev.quoin.api.forwarding;

import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the methods that a wrapper overrides. A method is named as in Javadoc: {@code get}, or {@code recover(byte[])} if it is overloaded.
 *
 * <p>A base class could instead derive each convenience method always. But then every wrapper would lose streaming and the saved key index.
 */
final class Overrides {
    private static final ClassValue<Set<String>> OVERRIDDEN = new ClassValue<>() {
        @Override
        protected Set<String> computeValue(Class<?> wrapper) {
            return overriddenBy(wrapper);
        }
    };

    private Overrides() {}

    /**
     * Returns whether forwarding a method would bypass an override of its basis. It would not if the method is overridden too: the call then
     * comes from that override, whose change must not be made twice.
     */
    static boolean wouldBypass(Object wrapper, String method, String basis) {
        Set<String> overridden = OVERRIDDEN.get(wrapper.getClass());
        return overridden.contains(basis) && !overridden.contains(method);
    }

    static boolean wouldBypass(Object wrapper, String method, String basis, String otherBasis) {
        return wouldBypass(wrapper, method, basis) || wouldBypass(wrapper, method, otherBasis);
    }

    private static Set<String> overriddenBy(Class<?> wrapper) {
        Class<?> base = wrapper;
        while (!base.getPackageName().equals(Overrides.class.getPackageName()) || base.getEnclosingClass() != null) {
            base = base.getSuperclass();
        }
        Set<String> inherited =
                Stream.of(base.getMethods()).map(Overrides::signature).collect(Collectors.toSet());
        Set<String> overridden = new HashSet<>();
        for (Method method : wrapper.getMethods()) {
            if (!method.getDeclaringClass().isAssignableFrom(base) && inherited.contains(signature(method))) {
                overridden.add(method.getName());
                overridden.add(signature(method));
            }
        }
        return Set.copyOf(overridden);
    }

    private static String signature(Method method) {
        return Stream.of(method.getParameterTypes())
                .map(Class::getSimpleName)
                .collect(Collectors.joining(", ", method.getName() + "(", ")"));
    }
}
