package dev.quoin.operations.work;

import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.api.operations.OperationException;
import dev.quoin.api.server.Ready;
import dev.quoin.api.trial.Trial;
import dev.quoin.operations.bundles.ComponentState;
import dev.quoin.operations.bundles.ComponentStates;
import dev.quoin.operations.bundles.Components;
import dev.quoin.operations.bundles.InstalledBundles;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;

/**
 * Decides whether an update or an installation works. The launcher asks it too, after a refresh.
 *
 * <p>An update or a revert fails if the bundle does not start, or breaks the imports of a stopped bundle. It fails if a
 * component of the bundle, or of one that is refreshed with it, does not activate, or if {@link Regressions} finds that
 * a component which worked is gone, disabled, or without its configuration or a service. It fails if a gRPC service
 * cannot be bound, the ports do not open again, or the member does not serve within 30 s; a member that had no quorum
 * only has to open its data.
 *
 * <p>A third party's bundle must also return from its start and stop within 30 s, and pass the {@link Trial}. With
 * a third party's provider of a core service, the member must find its data and not fail within half a second.
 *
 * <p>The checks do not load every class, so a jar that lacks one can pass them. A stopped bundle's components are not
 * checked, so {@code quoin bundle stop}, {@code update} and {@code start} get an update past that check on purpose.
 */
public final class UpdateCheck implements BiFunction<Map<String, Object>, Supplier<String>, String> {
    private static final int SETTLING_SECONDS_MAX = 5;
    private static final int PORTS_SECONDS_MAX = 30;
    private static final long BETWEEN_LOOKS_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final String SHUTDOWN = "the member is shutting down";

    /** A condition may rightly be gone after an update: a singleton's leadership moves while its member restarts. */
    private static final String CONDITION = "org.osgi.service.condition.Condition";

    private final InstalledBundles bundles;
    private final Predicate<Bundle> watched;
    private final ComponentStates states;
    private final Readiness readiness;
    private final Ports ports;
    private final PluginCalls calls;

    /** @param watched selects the bundles whose components are checked, besides those that an update restarts */
    public UpdateCheck(
            InstalledBundles bundles,
            Predicate<Bundle> watched,
            ComponentStates states,
            Readiness readiness,
            Ports ports,
            PluginCalls calls) {
        this.calls = calls;
        this.ports = ports;
        this.bundles = bundles;
        this.watched = watched;
        this.states = states;
        this.readiness = readiness;
    }

    /**
     * Records the present state.
     *
     * @param changed the running bundles that are about to be replaced
     * @param restarted those, and the bundles that are refreshed with them
     */
    Baseline baseline(
            Collection<Bundle> changed, Collection<Bundle> restarted, Readiness.Goal member, OperationPolicy policy) {
        Map<String, List<String>> working = new TreeMap<>();
        Set<String> broken = new HashSet<>();
        Set<String> awaited = new HashSet<>();
        Set<String> offered = new HashSet<>();
        if (ports.open()) {
            offered.add(ServiceRoles.PORTS_OPEN);
        }
        Set<Long> ids = ids(restarted);
        for (Bundle bundle : scope(ids)) {
            Regressions.registered(bundle).forEach(offered::addAll);
            for (ComponentState state : read(bundle, ids)) {
                switch (state.phase()) {
                    case WORKING -> working.put(state.key(), state.services());
                    case FAILED -> broken.add(state.key());
                    default -> awaited.addAll(state.waits());
                }
            }
        }
        return new Baseline(ids(changed), ids, working, broken, awaited, offered, member, policy.deployed(), false);
    }

    /**
     * Returns once the member and the components work as they did before.
     *
     * @param failure supplies the reason why the member failed since the update, or the empty string
     */
    void verify(Baseline before, Supplier<String> failure) throws OperationException {
        try {
            calls.deadlines().requireMet();
            awaitAsBefore(before, orShutdown(failure));
            runTrial(
                    bundles.list(true).stream()
                            .filter(bundle -> before.restarted().contains(bundle.getBundleId()))
                            .toList(),
                    before.deployed());
        } finally {
            refuseShutdown();
        }
    }

    /** Throws if the member fails or hangs on its first requests with a third party's provider. */
    void watchProviders(Baseline before, Supplier<String> failure) throws OperationException {
        long end = System.nanoTime() + Trial.QUIET.toNanos();
        while (failure.get().isEmpty() && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(BETWEEN_LOOKS_NANOS);
        }
        if (before.member() == Readiness.Goal.SERVING && readiness.goal() != Readiness.Goal.SERVING) {
            interruptProviders();
        }
        calls.deadlines().requireMet();
        String reason = failure.get();
        if (!reason.isEmpty()) {
            throw new OperationException(
                    "the member fails " + before.withOrWithoutIt() + ": " + reason,
                    "See the member's log for details.");
        }
    }

    /** Interrupts a provider that hangs on one of the member's threads, which keeps the data directory open. */
    void interruptProviders() {
        if (!bundles.providers().thirdParties().isEmpty()) {
            calls.deadlines().interrupt(false);
        }
    }

    /** Throws during a shutdown, when the result of a check says nothing about the bundle. */
    private void refuseShutdown() throws OperationException {
        if (bundles.shuttingDown()) {
            throw new OperationException(SHUTDOWN, "Repeat the command after the restart.");
        }
    }

    private Supplier<String> orShutdown(Supplier<String> failure) {
        return () -> bundles.shuttingDown() ? SHUTDOWN : failure.get();
    }

    boolean shuttingDown() {
        return bundles.shuttingDown();
    }

    private void awaitAsBefore(Baseline before, Supplier<String> failure) throws OperationException {
        bundles.providers().awaitSettled();
        // First, because the member would wait in vain for a component that failed.
        refusePermanent(compare(before));
        String reason = readiness.await(before.member(), failure);
        if (reason != null) {
            throw new OperationException(
                    "the member fails to start " + before.withOrWithoutIt() + ": " + reason,
                    "See the member's log for details.");
        }
        settle(
                before,
                type -> type.equals(CONDITION)
                        || before.awaited().contains(type)
                        || (!readiness.isReady() && mayComeLater(type, before)));
        Optional<String> closed = awaitPorts(before, failure);
        if (closed.isPresent()) {
            throw new OperationException(
                    "the ports do not open " + before.withOrWithoutIt() + ": " + closed.orElseThrow(),
                    "See the member's log for details.");
        }
    }

    /** Whether the bundle owns the listeners, so that restarting it closes and reopens the ports. */
    public boolean holdsPorts(Bundle bundle) {
        return ports.belongTo(bundle);
    }

    /** Waits until the ports are open again if they were open before, and returns the reason if they stay closed. */
    private Optional<String> awaitPorts(Baseline before, Supplier<String> failure) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PORTS_SECONDS_MAX);
        while (before.offered().contains(ServiceRoles.PORTS_OPEN) && !ports.open()) {
            String reason = System.nanoTime() - end > 0 ? "timed out after " + PORTS_SECONDS_MAX + " s" : failure.get();
            if (!reason.isEmpty()) {
                return Optional.of(reason);
            }
            LockSupport.parkNanos(BETWEEN_LOOKS_NANOS);
        }
        return Optional.empty();
    }

    /** Returns once the components of bundles that were just started work, or wait for a service. */
    void verifyStarted(Collection<Bundle> started) throws OperationException {
        calls.deadlines().requireMet();
        Set<Long> ids = ids(started);
        Baseline none =
                new Baseline(ids, ids, Map.of(), Set.of(), Set.of(), Set.of(), Readiness.Goal.NONE, false, false);
        new UpdateCheck(bundles, bundle -> false, states, readiness, ports, calls).settle(none, type -> true);
        calls.deadlines().requireMet();
        refuseShutdown();
    }

    /** Returns once bundles that were just installed have passed their trial. */
    void tryInstalled(Collection<Bundle> installed, OperationPolicy policy) throws OperationException {
        runTrial(installed, policy.deployed());
        refuseShutdown();
    }

    /** Throws if a plugin has missed its deadline, or fails on its first requests. A deployment runs one trial after all its steps. */
    private void runTrial(Collection<Bundle> changed, boolean deployed) throws OperationException {
        calls.deadlines().requireMet();
        if (deployed || changed.stream().anyMatch(InstalledBundles::isOurs)) {
            return;
        }
        String failure =
                new Trial(calls, changed.stream().map(InstalledBundles::name).toList()).runUntilQuiet();
        if (!failure.isEmpty()) {
            throw new OperationException(failure, "See the member's log for details.");
        }
    }

    /** Waits for the member after a rollback, and returns why it has not recovered. Waiting for its cluster counts as recovered. */
    Optional<String> verifyRollback(Baseline before, Supplier<String> failed) {
        Supplier<String> failure = orShutdown(failed);
        bundles.providers().awaitSettled();
        Optional<String> reason = Optional.ofNullable(readiness.await(before.member(), failure));
        if (reason.isEmpty() || (failure.get().isEmpty() && readiness.isStarting())) {
            reason = awaitPorts(before, failure);
        }
        return shuttingDown() ? Optional.empty() : reason;
    }

    /**
     * The launcher's entry point. Takes {@link Baseline#toMap}, plus the key {@code rollback} after a rollback, and
     * returns the problem or the empty string. The launcher runs outside the framework, and so shares only the JDK's types with this bundle.
     */
    @Override
    public String apply(Map<String, Object> baseline, Supplier<String> failure) {
        if (baseline.containsKey("rollback")) {
            return verifyRollback(Baseline.of(baseline), failure).orElse("");
        }
        try {
            verify(Baseline.of(baseline), failure);
            return "";
        } catch (OperationException e) {
            return e.reason();
        }
    }

    /** Services that depend on a serving member are away while it has no quorum. */
    private boolean mayComeLater(String type, Baseline before) {
        return type.equals(Ready.class.getName())
                || before.offered().contains(type)
                || !Components.offering(type, bundles.list(true)).isEmpty();
    }

    private void settle(Baseline before, Predicate<String> excused) throws OperationException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SETTLING_SECONDS_MAX);
        while (true) {
            List<Regressions> all = compare(before);
            refusePermanent(all);
            Optional<OperationException> pending =
                    all.stream().flatMap(one -> one.pending(excused).stream()).findFirst();
            if (pending.isEmpty() || System.nanoTime() - end > 0 || shuttingDown()) {
                throwFirst(pending);
                return;
            }
            LockSupport.parkNanos(BETWEEN_LOOKS_NANOS);
        }
    }

    private static void refusePermanent(List<Regressions> all) throws OperationException {
        throwFirst(all.stream().flatMap(one -> one.permanent().stream()).findFirst());
    }

    private static void throwFirst(Optional<OperationException> problem) throws OperationException {
        if (problem.isPresent()) {
            throw problem.orElseThrow();
        }
    }

    private List<Regressions> compare(Baseline before) {
        return scope(before.restarted()).stream()
                .map(bundle -> new Regressions(before, bundle, read(bundle, before.restarted())))
                .toList();
    }

    /** The restarted bundles come first, so that a cause is named before its effects. */
    private List<Bundle> scope(Set<Long> restarted) {
        return bundles.list(true).stream()
                .filter(bundle -> bundle.getState() == Bundle.ACTIVE)
                .filter(bundle -> restarted.contains(bundle.getBundleId()) || watched.test(bundle))
                .sorted(Comparator.comparing(bundle -> !restarted.contains(bundle.getBundleId())))
                .toList();
    }

    private List<ComponentState> read(Bundle bundle, Set<Long> restarted) {
        return restarted.contains(bundle.getBundleId()) ? states.probe(bundle) : states.read(bundle);
    }

    private static Set<Long> ids(Collection<Bundle> bundles) {
        return bundles.stream().map(Bundle::getBundleId).collect(Collectors.toSet());
    }
}
