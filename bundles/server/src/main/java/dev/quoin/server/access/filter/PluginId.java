package dev.quoin.server.access.filter;

/**
 * Identifies a filter or an authenticator across its registrations.
 *
 * @param bundle the symbolic name of its bundle
 * @param name its component, else its class; empty if only the bundle is known
 */
public record PluginId(String bundle, String name) {
    private static final String OURS = "dev.quoin.";

    /** Whether this plugin's bundle has the given name, with or without {@code dev.quoin.}. */
    boolean isOf(String given) {
        return bundle.equals(given) || bundle.equals(OURS + given);
    }

    /** The bundle as {@code bin/quoin} takes it. */
    String shortBundle() {
        return bundle.startsWith(OURS) ? bundle.substring(OURS.length()) : bundle;
    }
}
