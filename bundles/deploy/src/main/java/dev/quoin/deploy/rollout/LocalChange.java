package dev.quoin.deploy.rollout;

import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.format.Sample;
import dev.quoin.deploy.plan.Change;
import dev.quoin.deploy.plan.ChangePlanner;
import dev.quoin.deploy.plan.ConfigurationReaders;
import dev.quoin.deploy.plan.Inventory;
import dev.quoin.deploy.rollout.LocalState.Intent;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Applies a deployment to this member, one step at a time. Each step is chosen afresh from what is installed and from the
 * {@link ChangeJournal}: first the configurations, then the bundles and the engine, and last the checks and the trial.
 *
 * <p>From the step that changes a bundle on, the requests that its old or new filters would see wait until the samples
 * have passed. Requests for its endpoints and authenticators wait until the new version has started.
 *
 * <p>Bundles that are installed together with a switch of the engine are tried before the switch, and again after a
 * removal, so a turn can have three trials. A fault in a plugin's stop fails the deployment that replaces the plugin,
 * but a rollback gets past it. An exception from a component's deactivation is only logged.
 */
final class LocalChange {
    /** The name of a step, by which {@link Restart} recognizes it in the stored state of any release. It must not be reworded. */
    static final String CONFIGURE = "write the configurations";

    private static final String SERVER = "dev.quoin.server";
    private static final String TRIAL = "trial";

    /** Tells how a step has ended. */
    enum Result {
        CONTINUES,
        /** No step was made, because each remaining step would restart the member and cost the cluster its quorum. */
        HELD_BACK,
        DONE
    }

    private final Deployment deployment;
    private final StateStore store;
    private final ChangeJournal journal;
    private final BundleAccess bundles;
    private final ConfigurationAccess configurations;
    private final MemberChecks checks;
    private final ClientGate gate;
    private final Consumer<String> progress;
    private final Consumer<Boolean> holdClients;

    /** Whether the cluster can do without this member while a step restarts it. */
    private boolean mayRestart;

    /** Whether the plugins have passed their trial, and no bundle has changed since. */
    private boolean pluginsPassed;

    /** The bundles that the checks ignore, because they had already failed before the change. */
    private List<String> excused = List.of();

    private boolean onTrial;
    private long requests = -1;
    private volatile boolean abandoned;

    /** @param holdClients is called with true before a bundle that the member needs is stopped or removed, and with false once all are back */
    LocalChange(
            Deployment deployment,
            StateStore store,
            Installation installation,
            Consumer<String> progress,
            Consumer<Boolean> holdClients) {
        this.deployment = deployment;
        this.store = store;
        this.progress = progress;
        this.holdClients = holdClients;
        journal = new ChangeJournal(deployment, store, installation);
        bundles = installation.bundles();
        configurations = installation.configurations();
        checks = installation.checks();
        gate = installation.gate();
    }

    /** Ends the running step early, because its goal is no longer wanted. Any thread may call it. */
    void abandon() {
        abandoned = true;
    }

    boolean isAbandoned() {
        return abandoned;
    }

    /** Returns the number of requests that the new code has seen, or -1 if it has had no trial. */
    long requests() {
        return requests;
    }

    /** Returns the content to install. */
    Content target() {
        return journal.target();
    }

    /** Begins the change, or continues one that was interrupted. */
    void begin(ClusterAccess.View self, boolean restartAllowed) throws DeployException, IOException {
        mayRestart = restartAllowed;
        bundles.limitSteps(Duration.ofMillis(deployment.trial().stepMillis()), this::isAbandoned);
        checks.forgetTrial();
        journal.begin(self);
        gate.holdFilters(journal.intent().turn().affected());
    }

    /** Makes the next step. */
    Result step() throws DeployException, IOException {
        Intent intent = journal.intent();
        Content target = intent.target();
        Inventory inventory = bundles.inventory();
        bundles.setFallback(intent.turn().fallback(), intent.managed(), "");
        List<Change> outstanding = new ChangePlanner(target, intent.managed()).outstanding(inventory);
        List<String> outdated = configurations.outdated(target);
        ConfigurationReaders readers = new ConfigurationReaders(bundles.configurationPids());

        List<String> due = dueConfigurations(outdated, outstanding, readers);
        if (!due.isEmpty()) {
            holdFiltersOf(readers.ofAny(due));
            beginStep(CONFIGURE);
            pluginsPassed = false;
            configurations.write(target, due);
            return Result.CONTINUES;
        }
        Change next =
                ChangePlanner.next(allowed(outstanding), inventory, bundles).orElse(null);
        if (next == null) {
            return outstanding.isEmpty() && outdated.isEmpty() ? finish(intent) : Result.HELD_BACK;
        } else if (next.kind() == Change.Kind.SWITCH) {
            switchEngine(next, intent);
        } else {
            // The configurations of a bundle that is replaced change with it, while it is stopped.
            List<String> pids = outdated.stream()
                    .filter(pid -> next.replaces() && readers.of(pid).contains(next.name()))
                    .toList();
            holdFiltersOf(Stream.concat(restartedBy(next).stream(), readers.ofAny(pids).stream())
                    .toList());
            Content before = hasFailed() ? deployment.content() : store.get().running();
            changeBundles(next, new BundleAccess.Swap(pids, before, target), inventory);
        }
        return Result.CONTINUES;
    }

    /** Returns those of the outdated configurations that can be written or deleted before the next change of a bundle. */
    private List<String> dueConfigurations(
            List<String> outdated, List<Change> outstanding, ConfigurationReaders readers) throws DeployException {
        List<String> replaced =
                outstanding.stream().filter(Change::replaces).map(Change::name).toList();
        List<String> due = new ArrayList<>();
        for (String pid : outdated) {
            // The old version of a bundle must never get the configuration that is meant for the new one.
            boolean awaitsReplacement = !Collections.disjoint(readers.of(pid), replaced);
            // A bundle that is to be removed still serves, and needs its configuration until then.
            boolean deletedTooEarly = !outstanding.isEmpty()
                    && !journal.intent().target().configurations().containsKey(pid);
            if (!awaitsReplacement && !deletedTooEarly && mayChange(readers.of(pid))) {
                due.add(pid);
            }
        }
        return due;
    }

    private List<Change> allowed(List<Change> changes) throws DeployException {
        List<Change> allowed = new ArrayList<>();
        for (Change change : changes) {
            if (mayChange(restartedBy(change))) {
                allowed.add(change);
            }
        }
        return allowed;
    }

    private boolean mayChange(List<String> names) throws DeployException {
        for (String bundle : names) {
            if (!mayRestart && bundles.restartsMember(bundle)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the bundles that a change replaces or restarts. A new provider of a core service restarts the server. */
    private List<String> restartedBy(Change change) throws DeployException {
        List<String> names = new ArrayList<>(change.bundles());
        for (Artifact jar : change.jars()) {
            if (bundles.mayProvide(jar)) {
                names.add(SERVER);
            }
        }
        return names;
    }

    /** Makes requests wait for the filters that the next step changes. Filters that only a later step changes keep serving. */
    private void holdFiltersOf(List<String> changed) throws DeployException, IOException {
        gate.holdFilters(journal.addAffected(changed));
    }

    private void changeBundles(Change change, BundleAccess.Swap swap, Inventory inventory)
            throws DeployException, IOException {
        beginStep(change.describe());
        pluginsPassed = false;
        Intent intent = journal.intent();
        boolean lacksPartOfTarget = !new ChangePlanner(intent.target(), List.of())
                .outstanding(inventory)
                .isEmpty();
        if (change.kind() == Change.Kind.UNINSTALL && lacksPartOfTarget) {
            // The bundle goes before its successor is installed, and no request may pass in between.
            holdClients.accept(true);
        }
        try {
            bundles.apply(
                    change, swap, intent.attempts() > 1, detail -> progress.accept(change.describe() + ": " + detail));
        } catch (DeployException e) {
            if (!mayRetryStopped(change, inventory)) {
                throw e;
            }
            stop(change.name());
        }
    }

    /**
     * Returns whether an update that has failed may be repeated with the bundle stopped, which skips the update's checks. Only a
     * return may do that, because it must get past a plugin whose stop hangs. It must not for a provider of a core service, for which
     * those checks protect the data.
     */
    private boolean mayRetryStopped(Change change, Inventory inventory) throws DeployException {
        return deployment.isReturn(store.get().outcome())
                && change.kind() == Change.Kind.UPDATE
                && inventory.isAdded(change.name())
                && inventory.isActive(change.name())
                && !(restartedBy(change).contains(SERVER) && bundles.restartsMember(change.name()));
    }

    private void stop(String bundle) throws DeployException, IOException {
        Change stop = Change.of(Change.Kind.STOP, bundle);
        holdClients.accept(true);
        beginStep(stop.describe());
        try {
            bundles.apply(stop, BundleAccess.Swap.NONE, false, detail -> {});
        } catch (DeployException e) {
            // A bundle that throws from its stop is stopped all the same.
            if (bundles.inventory().isActive(bundle)) {
                throw e;
            }
        }
    }

    /** Switches the storage engine. It first tries the plugins and releases the waiting requests, because copying the store can take minutes. */
    private void switchEngine(Change change, Intent intent) throws DeployException, IOException {
        if (decidesRollout()) {
            // A filter that is still to be uninstalled may refuse a sample that must pass, so those come later.
            tryPlugins(deployment.trial().samples().stream()
                    .filter(Sample::refused)
                    .toList());
        }
        beginStep(change.describe());
        // From now on the store may be in the new engine, so the launcher must not remove that engine's bundle.
        bundles.setFallback(intent.turn().fallback(), intent.managed(), change.name());
        releaseRequests();
        checks.awaitServing();
        long calls = bundles.switchEngine(
                change.name(), trialTime(), detail -> progress.accept(change.describe() + ": " + detail));
        if (!trialTime().isZero()) {
            addTrialRequests(calls);
        }
    }

    private Result finish(Intent intent) throws DeployException, IOException {
        Content target = intent.target();
        // A bundle that was broken before is no reason to fail, unless the new deployment itself names it.
        excused = intent.broken().stream()
                .filter(name -> hasFailed() || !target.bundleNames().contains(name))
                .toList();
        beginStep("check the components and filters");
        checks.awaitWorking(target, excused);
        onTrial = decidesRollout();
        if (onTrial) {
            tryPlugins(deployment.trial().samples());
            checks.awaitWorking(target, excused);
        }
        // Clear the fallback before the state is saved, so that a crash in between leaves the change open.
        bundles.setFallback(Content.EMPTY, List.of(), "");
        journal.end();
        return Result.DONE;
    }

    /** Returns whether the change is done and this member's trial decides whether the rollout succeeds. */
    boolean isOnTrial() {
        return onTrial;
    }

    /** Throws if the new code has failed since the change. The last check also demands that the member and its filters work. */
    void recheck(boolean last) throws DeployException {
        if (last) {
            checks.awaitWorking(deployment.content(), excused);
        }
        checks.requireNoNewFailure(excused);
    }

    /** Checks the samples before any client's request reaches a changed filter, and then watches those requests. */
    private void tryPlugins(List<Sample> samples) throws DeployException, IOException {
        beginStep(TRIAL);
        checks.checkSamples(samples);
        List<String> affected = journal.intent().turn().affected();
        if (!pluginsPassed && !affected.isEmpty() && !trialTime().isZero()) {
            addTrialRequests(checks.runTrial(
                    affected, trialTime(), this::releaseRequests, detail -> progress.accept(TRIAL + ": " + detail)));
        }
        pluginsPassed = true;
    }

    private void releaseRequests() {
        gate.holdFilters(List.of());
        // A member that is new, or is catching up with a complete rollout, serves only when it has the whole
        // deployment.
        if (store.get().joined() && store.get().outcome() != Outcome.COMPLETE) {
            holdClients.accept(false);
        }
    }

    private void addTrialRequests(long more) {
        requests = Math.max(0, requests) + more;
    }

    private void beginStep(String step) throws DeployException, IOException {
        journal.beginStep(step);
        progress.accept(step);
    }

    private boolean decidesRollout() {
        return journal.intent().turn().decidesRollout();
    }

    private Duration trialTime() {
        return Duration.ofMillis(decidesRollout() ? deployment.trial().millis() : 0);
    }

    private boolean hasFailed() {
        return store.get().outcome() == Outcome.FAILED;
    }
}
