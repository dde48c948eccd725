package dev.quoin.operations.work;

import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.api.operations.OperationException;
import dev.quoin.api.server.Member;
import dev.quoin.api.trial.Secrets;
import dev.quoin.operations.bundles.CoreProviders;
import dev.quoin.operations.bundles.InstalledBundles;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rolls back a provider that has arrived outside an install or an update, for example with its configuration. If a member that has
 * served cannot open its data with it, its bundle is stopped. The member then returns to its earlier providers, and the process stays.
 */
public record LateProviders(
        BundleContext context, Readiness readiness, OpenDeployment deployment, StartStop startStop, Executor executor) {
    private static final Logger LOG = LoggerFactory.getLogger(LateProviders.class);

    /** Offers to take the member's fatal errors. */
    public ServiceRegistration<?> register() {
        Predicate<String> taker = this::takes;
        return context.registerService(
                Predicate.class.getName(),
                taker,
                FrameworkUtil.asDictionary(Map.of(ServiceRoles.PROPERTY, ServiceRoles.FATAL_OUTSIDE_OPERATION)));
    }

    private boolean takes(String reason) {
        if (!readiness.hasServed() || readiness.isReady() || operationTakesIt()) {
            return false;
        }
        CoreProviders providers = new CoreProviders(context);
        // A provider is required as soon as the member has opened its data with it.
        Set<String> required = providers.required();
        List<Bundle> late = Stream.of(context.getBundles())
                .filter(bundle -> !required.contains(InstalledBundles.name(bundle))
                        && !deployment.installs(InstalledBundles.name(bundle))
                        && providers.isThirdParty(bundle))
                .toList();
        late.forEach(bundle -> executor.execute(() -> stop(bundle)));
        return !late.isEmpty();
    }

    private boolean operationTakesIt() {
        try {
            return !context.getServiceReferences(Predicate.class, Member.IN_OPERATION_FILTER)
                    .isEmpty();
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private void stop(Bundle bundle) {
        LOG.error(
                "stopping the bundle {}, because the member fails to start with it; correct or uninstall it before"
                        + " the process is restarted",
                InstalledBundles.name(bundle));
        try {
            startStop.stop(bundle);
        } catch (OperationException e) {
            LOG.warn(Secrets.mask(e.reason()));
        }
    }
}
