package dev.quoin.operations.bundles;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The names of the stopped bundles for which the member was stopped. They are kept in a system property, which outlives an
 * update of this bundle but not the process. While it is set, the launcher lets no member start.
 */
public final class WithheldBundles {
    private final String property;

    /** @param framework its UUID: one JVM may run several */
    public WithheldBundles(String framework) {
        property = "quoin.withheld." + framework;
    }

    List<String> names() {
        String names = System.getProperty(property);
        return names == null ? List.of() : List.of(names.split(",", -1));
    }

    synchronized void add(String name) {
        Set<String> names = new LinkedHashSet<>(names());
        names.add(name);
        store(names);
    }

    /** Returns whether the name was present. */
    synchronized boolean remove(String name) {
        Set<String> names = new LinkedHashSet<>(names());
        boolean removed = names.remove(name);
        store(names);
        return removed;
    }

    private void store(Set<String> names) {
        if (names.isEmpty()) {
            System.clearProperty(property);
        } else {
            System.setProperty(property, String.join(",", names));
        }
    }
}
