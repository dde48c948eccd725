package dev.quoin.server;

import dev.quoin.api.operations.Absence;
import java.util.Arrays;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs that a running member has no ports if the bundle {@code operations} cannot. That bundle has the same start level as
 * {@code endpoint}, so a launcher that stops below that level starts neither.
 */
final class UnstartedEndpoint {
    /** How long the framework has to start the other bundles once the member runs. */
    static final long PATIENCE_MILLIS = 5_000;

    private static final Logger LOG = LoggerFactory.getLogger(UnstartedEndpoint.class);
    private static final String ENDPOINT = "dev.quoin.endpoint";

    private UnstartedEndpoint() {}

    static void report(BundleContext context) {
        try {
            if (context.getServiceReference(Absence.class) == null) {
                Arrays.stream(context.getBundles())
                        .filter(bundle -> ENDPOINT.equals(bundle.getSymbolicName()))
                        .filter(bundle -> (bundle.getState() & (Bundle.INSTALLED | Bundle.RESOLVED)) != 0)
                        .forEach(bundle -> LOG.warn(
                                "the member is not serving: no port is open, because the bundle {} is not started"
                                        + " (start it, and raise the framework's start level to at least {})",
                                ENDPOINT,
                                bundle.adapt(BundleStartLevel.class).getStartLevel()));
            }
        } catch (IllegalArgumentException | IllegalStateException changing) {
            LOG.debug("a bundle was stopped or uninstalled during the check of the endpoint", changing);
        }
    }
}
