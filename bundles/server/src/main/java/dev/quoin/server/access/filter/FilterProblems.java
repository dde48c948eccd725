package dev.quoin.server.access.filter;

import dev.quoin.api.server.FilterState.Condition;
import dev.quoin.server.access.filter.PluginBundles.Status;

/**
 * The texts for a filter that is absent or hangs. {@code /readyz} shows them without authentication, so they name no
 * user.
 *
 * <p>A filter that is {@code missing} or {@code hung} fails {@code /readyz} and {@code quoin status}. {@code /livez}
 * and {@code /health} do not look at filters.
 */
final class FilterProblems {
    private FilterProblems() {}

    static String hangs(PluginId id, Condition condition) {
        return subject(id)
                + (condition == Condition.HUNG
                        ? " hangs, so its requests are refused"
                        : " has calls that do not return")
                + " (quoin bundle update " + id.shortBundle() + " restarts it, and quoin bundle uninstall "
                + id.shortBundle() + " removes it)";
    }

    static String updating(PluginId id) {
        return subject(id) + " is being updated, and its requests wait";
    }

    static String missing(PluginId id, boolean required, Status status) {
        String cause =
                switch (status) {
                    case WAITING -> "its component waits for a service or has failed";
                    case UNCONFIGURED -> "its component waits for the configuration that quoin bundles names";
                    case RUNNING -> "its bundle has not registered it, and may lack its configuration";
                    case INACTIVE -> "its bundle is stopped or unresolved";
                    case CHANGING, STOPPED, REMOVED ->
                        id.name().isEmpty()
                                ? "its bundle is not running, or waits for a configuration or a service"
                                : "its bundle is not running";
                };
        return subject(id) + " is missing, and its requests wait: " + cause + " ("
                + (required
                        ? "the deployment or --required-filters names it"
                        : "repair or start the bundle, or remove it with quoin bundle uninstall " + id.shortBundle())
                + ")";
    }

    private static String subject(PluginId id) {
        return id.name().isEmpty()
                ? "the request filter of " + id.bundle()
                : "the request filter " + id.name() + " of " + id.bundle();
    }
}
