package dev.quoin.operations.work;

import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.api.operations.BundleState;
import dev.quoin.api.operations.BundleState.Condition;
import dev.quoin.api.operations.OperationException;
import dev.quoin.api.trial.Secrets;
import dev.quoin.operations.bundles.BundleDependencies;
import dev.quoin.operations.bundles.BundleStates;
import dev.quoin.operations.bundles.CoreProviders;
import dev.quoin.operations.bundles.InstalledBundles;
import dev.quoin.operations.bundles.MissingBundles;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops bundles.
 *
 * <p>After {@code quoin bundle stop} of {@code peer} or {@code auth}, the member waits for that bundle, also across
 * updates of {@code server} and of this bundle, and even if an OSGi container's own command then uninstalls it. Only
 * its start, or a restart of the process, ends that wait.
 */
public final class StartStop {
    private static final Logger LOG = LoggerFactory.getLogger(StartStop.class);

    /** The member could start without these, but alone or without its users. It waits for them instead. */
    private static final Set<String> AWAITED =
            Set.of(InstalledBundles.PREFIX + "peer", InstalledBundles.PREFIX + "auth");

    private final BundleContext context;
    private final BundleStates states;
    private final MissingBundles missing;
    private final MemberHold hold;
    private final Readiness readiness;
    private final UpdateCheck check;

    public StartStop(
            BundleContext context,
            BundleStates states,
            MissingBundles missing,
            MemberHold hold,
            Readiness readiness,
            UpdateCheck check) {
        this.context = context;
        this.check = check;
        this.readiness = readiness;
        this.states = states;
        this.missing = missing;
        this.hold = hold;
    }

    /** Starts a bundle and, if the member lacked only this one, waits for the member. Returns the result message. */
    public String start(RunningOperation operation, Bundle bundle) throws OperationException {
        if (InstalledBundles.isFragment(bundle)) {
            throw new OperationException(
                    InstalledBundles.name(bundle) + " is a fragment", "Start its host bundle instead.");
        }
        boolean ran = bundle.getState() == Bundle.ACTIVE;
        boolean lacked = !missing.missing().isEmpty();
        readiness.expect();
        beforeMember(context, () -> start(bundle, "Check its imports against quoin bundles --all."));
        started(bundle);
        try {
            check.verifyStarted(List.of(bundle));
        } finally {
            missing.look();
        }
        BundleState state = states.of(bundle);
        if (state.condition() == Condition.WAITING) {
            return "started, but " + state.reason();
        }
        return (ran ? "already running" : "started") + (lacked ? member(operation) : "");
    }

    /** Keeps the member from starting until a task has ended, so that it does not start on half of the new services. */
    static <X extends Throwable> void beforeMember(BundleContext context, Step<X> task) throws X {
        ServiceRegistration<BooleanSupplier> condition = context.registerService(
                BooleanSupplier.class,
                () -> false,
                FrameworkUtil.asDictionary(Map.of(ServiceRoles.PROPERTY, ServiceRoles.BUNDLES_STARTED)));
        try {
            task.run();
        } finally {
            condition.unregister();
        }
    }

    interface Step<X extends Throwable> {
        void run() throws X;
    }

    private String member(RunningOperation operation) throws OperationException {
        if (!missing.missing().isEmpty()) {
            return "; the member is not serving: " + missing.fullReason();
        }
        operation.now("starting the member");
        new CoreProviders(context).awaitSettled();
        String failure = readiness.await(Readiness.Goal.SERVING, readiness::failure);
        if (failure != null && !readiness.failure().isEmpty()) {
            throw new OperationException(
                    "started, but the member fails to start: " + failure, "See the member's log for details.");
        }
        return failure == null ? "; the member is serving again" : "; " + failure;
    }

    static void start(Bundle bundle, String advice) throws OperationException {
        try {
            bundle.start(Bundle.START_TRANSIENT | Bundle.START_ACTIVATION_POLICY);
        } catch (BundleException e) {
            throw new OperationException(InstalledBundles.name(bundle) + " failed to start: " + cause(e), advice, e);
        } finally {
            Thread.interrupted();
        }
    }

    /** Called when any bundle has started, by command or otherwise. Call {@link MissingBundles#look} afterwards. */
    public void started(Bundle bundle) {
        if (missing.giveBack(InstalledBundles.name(bundle))) {
            hold.begin();
        } else {
            hold.renew();
        }
    }

    /** Catches up after an update of this bundle, whose previous revision may have missed a withheld bundle's start. */
    public void resume() {
        if (missing.withholds()) {
            Stream.of(context.getBundles())
                    .filter(bundle -> bundle.getState() == Bundle.ACTIVE)
                    .forEach(this::started);
        }
    }

    /** Stops a bundle, and returns the result message. */
    public String stop(Bundle bundle) throws OperationException {
        String name = InstalledBundles.name(bundle);
        if (bundle.getState() != Bundle.ACTIVE) {
            // After a failed update, logins wait for the bundle's authenticators until this is recorded.
            missing.stopped(name, true);
            return "already stopped";
        }
        if (AWAITED.contains(name)) {
            hold.end();
            missing.withhold(name);
        }
        halt(bundle);
        missing.stopped(name, true);
        missing.look();
        if (!missing.missing().isEmpty()) {
            return "stopped; the member is not serving: " + missing.fullReason();
        }
        return BundleDependencies.exportsToOthers(bundle) ? "stopped; its exported packages remain in use" : "stopped";
    }

    static void halt(Bundle bundle) throws OperationException {
        try {
            bundle.stop(Bundle.STOP_TRANSIENT);
        } catch (BundleException e) {
            throw new OperationException(
                    InstalledBundles.name(bundle) + " failed to stop: " + cause(e),
                    "See the member's log for details.",
                    e);
        } finally {
            // A plugin that was interrupted may have left the flag set, with which no jar can be read.
            Thread.interrupted();
        }
    }

    /** Stops a bundle that is being taken back. It is stopped even if its activator throws, which must not block the way back. */
    static void haltAnyway(Bundle bundle) {
        try {
            halt(bundle);
        } catch (OperationException e) {
            LOG.warn(Secrets.mask(e.reason()));
        }
    }

    /** Adds what an activator has thrown, which the framework's message leaves out. */
    static String cause(BundleException e) {
        return e.getMessage() + (e.getCause() == null ? "" : " " + e.getCause());
    }
}
