package dev.quoin.server;

import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.common.file.FileChange;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.providers.ProviderGuard;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a member waits for while it starts, so that the order in which services appear does not matter. A condition is a
 * {@link BooleanSupplier} service with a {@code quoin.role}; a role without such a service is met. None is met while the framework stops.
 */
final class StartConditions {

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long PROVIDER_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Logger LOG = LoggerFactory.getLogger(StartConditions.class);

    private final Predicate<String> met;
    private final ProviderGuard providers;
    private final Runnable endpointReport;

    StartConditions(Predicate<String> met) {
        this(met, new ProviderGuard(), () -> {});
    }

    private StartConditions(Predicate<String> met, ProviderGuard providers, Runnable endpointReport) {
        this.met = met;
        this.endpointReport = endpointReport;
        this.providers = providers;
    }

    static StartConditions of(BundleContext context, ProviderGuard providers) {
        return new StartConditions(role -> isMet(context, role), providers, () -> UnstartedEndpoint.report(context));
    }

    ProviderGuard providers() {
        return providers;
    }

    /**
     * Returns true when the bundles have started, the best providers are bound, and none that wrote the data is missing. Returns
     * false if the start is no longer wanted before that.
     *
     * @param deployed says which providers of a deployment are still being installed
     * @param step is told which provider the member waits for
     */
    boolean awaitProviders(
            DataDirectory directory, Supplier<String> deployed, BooleanSupplier wanted, Consumer<String> step)
            throws IOException {
        // Which providers wrote the data is known only when the data is in place.
        if (FileChange.finish(directory.root().resolve(DataLayout.MEMBER_JOURNAL))) {
            LOG.warn("finished the work of an interrupted etcdutl in {}", directory.root());
        }
        String reported = "";
        while (await(ServiceRoles.BUNDLES_STARTED, wanted)) {
            String installing = deployed.get();
            String awaited = installing.isEmpty() ? providers.awaited(directory) : installing;
            boolean settled = providers.isSettled();
            if (settled && awaited.isEmpty()) {
                return wanted.getAsBoolean();
            } else if (settled && !awaited.equals(reported)) {
                LOG.warn(awaited);
                step.accept(awaited);
                reported = awaited;
            }
            LockSupport.parkNanos(settled ? PROVIDER_POLL_NANOS : POLL_NANOS);
        }
        return false;
    }

    /** Logs it if the ports were not waited for because their bundle has not started. */
    void reportUnstartedEndpoint() {
        endpointReport.run();
    }

    boolean isMet(String role) {
        return met.test(role);
    }

    /** Returns true when the condition is met, and false if the start is no longer wanted before that. */
    boolean await(String role, BooleanSupplier wanted) {
        while (wanted.getAsBoolean()) {
            if (met.test(role)) {
                return true;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return false;
    }

    static boolean isMet(BundleContext context, String role) {
        try {
            for (ServiceReference<BooleanSupplier> reference :
                    context.getServiceReferences(BooleanSupplier.class, "(quoin.role=" + role + ")")) {
                BooleanSupplier condition = context.getService(reference);
                boolean holds = condition != null && condition.getAsBoolean();
                context.ungetService(reference);
                if (!holds) {
                    return false;
                }
            }
            // A refused start stops the framework, which takes the unmet conditions away before the member.
            return context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION).getState() != Bundle.STOPPING;
        } catch (InvalidSyntaxException e) {
            throw new IllegalArgumentException(role, e);
        } catch (IllegalStateException stopped) {
            // This bundle is stopping, which ends the wait.
            return false;
        }
    }
}
