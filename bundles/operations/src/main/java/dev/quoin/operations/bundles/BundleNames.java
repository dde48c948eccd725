package dev.quoin.operations.bundles;

import dev.quoin.api.jvm.MemberJvm;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A set of bundle names in {@link MemberJvm#properties}, which outlive an update of this bundle but not the process.
 */
public final class BundleNames {
    private final String property;

    private BundleNames(String property) {
        this.property = property;
    }

    /**
     * The stopped bundles for which the member was stopped. While there are any, the launcher lets no member start.
     *
     * @param framework its UUID: one JVM may run several
     */
    static BundleNames withheld(String framework) {
        return new BundleNames("quoin.withheld." + framework);
    }

    /** The bundles that were stopped by command. */
    static BundleNames stopped(String framework) {
        return new BundleNames("quoin.stopped." + framework);
    }

    List<String> names() {
        String names = MemberJvm.properties().getProperty(property);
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
            MemberJvm.properties().remove(property);
        } else {
            MemberJvm.properties().setProperty(property, String.join(",", names));
        }
    }
}
