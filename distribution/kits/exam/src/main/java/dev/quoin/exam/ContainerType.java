package dev.quoin.exam;

import java.util.Locale;

/** The OSGi container in which a test runs Quoin. */
public enum ContainerType {
    /** Apache Felix, in the test's JVM. */
    FELIX,
    /** Eclipse Equinox, in the test's JVM. */
    EQUINOX,
    /** Apache Karaf, in a process of its own. */
    KARAF;

    private static final String PROPERTY = "quoin.container";

    /** The one that the system property names; Felix without it. */
    static ContainerType byProperty() {
        String name = System.getProperty(PROPERTY, "").strip();
        try {
            return name.isEmpty() ? FELIX : valueOf(name.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(PROPERTY + " must be felix, equinox or karaf, not " + name, e);
        }
    }
}
