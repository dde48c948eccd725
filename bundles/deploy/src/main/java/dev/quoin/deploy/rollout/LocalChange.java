package dev.quoin.deploy.rollout;

import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.format.Sample;
import dev.quoin.deploy.plan.Change;
import dev.quoin.deploy.plan.ChangePlanner;
import dev.quoin.deploy.plan.Inventory;
import dev.quoin.deploy.rollout.LocalState.Intent;
import dev.quoin.deploy.rollout.LocalState.Undo;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Applies a deployment to this member, one step at a time. Everything that the next step needs is saved in the {@link StateStore},
 * because a step may restart the bundle {@code deploy} itself or end the process.
 *
 * <p>From the step that changes a bundle on, the requests that its old or new filters would see wait until the samples
 * have passed. Requests for its endpoints and authenticators wait until the new version has started.
 *
 * <p>Bundles that are installed together with a switch of the engine are tried before the switch, and again after a
 * removal, so a turn can have three trials. A fault in a plugin's stop fails the deployment that replaces the plugin,
 * but a rollback gets past it. An exception from a component's deactivation is only logged.
 */
final class LocalChange {
    static final String CONFIGURE = "write the configurations";
    private static final String SERVER = "dev.quoin.server";
    private static final String TRIAL = "trial";

    private static final int ATTEMPTS_MAX = 3;

    /** Tells how a step has ended. */
    enum Result {
        CONTINUES,
        /** No step was made, because each remaining step would restart the member and cost the cluster its quorum. */
        HELD_BACK,
        DONE
    }

    private final Deployment deployment;
    private final StateStore store;
    private final Installation installation;
    private final Consumer<String> progress;
    private final Consumer<Boolean> holdClients;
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
        this.installation = installation;
        this.progress = progress;
        this.holdClients = holdClients;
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

    /** Returns the content to install. After a failed rollout, that is the content that this member recorded before its change, if any. */
    Content target() {
        LocalState state = store.get();
        return hasFailed() && state.undo().serial() == deployment.serial()
                ? state.undo().content()
                : deployment.goal(state.outcome());
    }

    /** Records the intent to change, or continues one that was interrupted. */
    void begin(ClusterAccess.View self, boolean restartAllowed) throws DeployException, IOException {
        mayRestart = restartAllowed;
        installation.limit(Duration.ofMillis(deployment.trial().stepMillis()), this::isAbandoned);
        LocalState state = store.get();
        Intent earlier = state.intent();
        Content target = target();
        List<String> managed = Stream.concat(state.managed().stream(), target.bundleNames().stream())
                .distinct()
                .toList();
        boolean atPrevious = !earlier.open()
                && state.outcome() == Outcome.ROLLING
                && state.running().equals(deployment.previous());
        Undo undo = atPrevious ? new Undo(deployment.serial(), recordInstalled(managed)) : state.undo();
        List<String> broken = earlier.open() ? earlier.broken() : installation.broken();
        boolean rollingBack = deployment.isReturn(state.outcome());
        boolean decidesRollout = !rollingBack
                && state.outcome() == Outcome.ROLLING
                && deployment.members().contains(self.id());
        Content before = undo.serial() == deployment.serial() ? undo.content() : state.running();
        // A rollback has its own target as the fallback, because the code that it removes may end the process when it
        // is stopped.
        LocalState.Turn turn = new LocalState.Turn(
                deployment.serial(),
                installation.process(),
                decidesRollout ? self.name() : "",
                rollingBack ? target : before,
                earlier.turn().affected());
        store.save(state.intending(
                new Intent(true, target, managed, broken, earlier.step(), earlier.attempts(), turn), undo));
        installation.hold(turn.affected());
    }

    /** Makes requests wait for the filters that the next step changes. Filters that only a later step changes keep serving. */
    private void hold(List<String> bundles, List<String> pids, Map<String, Set<String>> readers)
            throws DeployException, IOException {
        LocalState state = store.get();
        Set<String> changed = new TreeSet<>(state.intent().turn().affected());
        changed.addAll(bundles);
        pids.forEach(pid -> changed.addAll(readersOf(pid, readers)));
        List<String> affected = List.copyOf(installation.withDependents(changed));
        store.save(state.intending(state.intent().affecting(affected), state.undo()));
        installation.hold(affected);
    }

    private static List<String> readersOf(String pid, Map<String, Set<String>> readers) {
        return readers.entrySet().stream()
                .filter(bundle -> bundle.getValue().contains(pid.split("~", 2)[0]))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Records the installed versions of the managed bundles and the engine, for a rollback. */
    private Content recordInstalled(List<String> managed) throws DeployException {
        Inventory inventory = installation.inventory();
        List<Artifact> bundles = new ArrayList<>();
        for (String name : managed) {
            Inventory.Installed installed = inventory.bundles().get(name);
            if (installed != null && !installed.isOriginal()) {
                bundles.add(installation
                        .preserve(name)
                        .replacing(installed.isAdded() ? List.of() : List.of(installed.original())));
            }
        }
        return store.get().running().withBundles(bundles).withEngine(inventory.engine());
    }

    /** Makes the next step. */
    Result step() throws DeployException, IOException {
        Intent intent = store.get().intent();
        Content target = intent.target();
        Inventory inventory = installation.inventory();
        installation.setFallback(intent.turn().fallback(), intent.managed(), "");
        List<Change> outstanding = new ChangePlanner(target, intent.managed()).outstanding(inventory);
        List<String> replaced =
                outstanding.stream().filter(Change::replaces).map(Change::name).toList();
        List<String> unconfigured = installation.unconfigured(target);
        Map<String, Set<String>> readers = installation.readers();
        List<String> due = new ArrayList<>();
        for (String pid : unconfigured) {
            // Postpone a configuration while a bundle that reads it is still to be replaced, so that the old version
            // never
            // gets it. Delete a configuration only after all changes of bundles.
            List<String> bundles = readersOf(pid, readers);
            if (Collections.disjoint(bundles, replaced)
                    && (outstanding.isEmpty() || target.configurations().containsKey(pid))
                    && isAllowed(bundles)) {
                due.add(pid);
            }
        }
        if (!due.isEmpty()) {
            hold(List.of(), due, readers);
            beginStep(CONFIGURE);
            pluginsPassed = false;
            installation.configure(target, due);
            return Result.CONTINUES;
        }
        List<Change> allowed = new ArrayList<>();
        for (Change change : outstanding) {
            if (isAllowed(affected(change))) {
                allowed.add(change);
            }
        }
        Change next = ChangePlanner.next(allowed, inventory, installation).orElse(null);
        if (next == null) {
            return outstanding.isEmpty() && unconfigured.isEmpty() ? finish(intent) : Result.HELD_BACK;
        } else if (next.kind() == Change.Kind.SWITCH) {
            switchEngine(next, intent);
        } else {
            List<String> pids = unconfigured.stream()
                    .filter(pid -> next.replaces() && readersOf(pid, readers).contains(next.name()))
                    .toList();
            hold(affected(next), pids, readers);
            applyChange(
                    next,
                    new Installation.Swap(
                            pids,
                            hasFailed() ? deployment.content() : store.get().running(),
                            target),
                    inventory);
        }
        return Result.CONTINUES;
    }

    /** Returns the bundles that a change replaces or restarts. */
    private List<String> affected(Change change) throws DeployException {
        List<String> bundles = new ArrayList<>(change.bundles());
        for (Artifact jar : change.jars()) {
            if (installation.mayProvide(jar)) {
                bundles.add(SERVER);
            }
        }
        return bundles;
    }

    private boolean isAllowed(List<String> bundles) throws DeployException {
        for (String bundle : bundles) {
            if (!mayRestart && installation.restartsMember(bundle)) {
                return false;
            }
        }
        return true;
    }

    private Result finish(Intent intent) throws DeployException, IOException {
        Content target = intent.target();
        excused = intent.broken().stream()
                .filter(name -> hasFailed() || !target.bundleNames().contains(name))
                .toList();
        beginStep("check the components and filters");
        installation.verify(target, excused);
        onTrial = decidesRollout();
        if (onTrial) {
            tryPlugins(deployment.trial().samples());
            installation.verify(target, excused);
        }
        // Clear the fallback before the state is saved, so that a crash in between leaves the change open.
        installation.setFallback(Content.EMPTY, List.of(), "");
        LocalState state = store.get();
        store.save(state.reaching(deployment.goal(state.outcome()), hasFailed() ? 0 : deployment.serial()));
        return Result.DONE;
    }

    /** Returns whether the change is done and this member's trial decides whether the rollout succeeds. */
    boolean isOnTrial() {
        return onTrial;
    }

    /** Throws if the new code has failed since the change. The last check also demands that the member and its filters work. */
    void recheck(boolean last) throws DeployException {
        if (last) {
            installation.verify(deployment.content(), excused);
        }
        installation.recheck(excused);
    }

    /** Checks the samples before any client's request reaches a changed filter, and then watches those requests. */
    private void tryPlugins(List<Sample> samples) throws DeployException, IOException {
        beginStep(TRIAL);
        installation.check(samples);
        List<String> affected = store.get().intent().turn().affected();
        if (!pluginsPassed && !affected.isEmpty() && !trialTime().isZero()) {
            addTrialRequests(installation.watch(
                    affected, trialTime(), this::releaseRequests, detail -> progress.accept(TRIAL + ": " + detail)));
        }
        pluginsPassed = true;
    }

    /** Switches the storage engine. It first tries the plugins and releases the waiting requests, because copying the store can take minutes. */
    private void switchEngine(Change change, Intent intent) throws DeployException, IOException {
        if (decidesRollout()) {
            // Check only the samples that must be refused: a filter that is still to be uninstalled may refuse the
            // others.
            tryPlugins(deployment.trial().samples().stream()
                    .filter(Sample::refused)
                    .toList());
        }
        beginStep(change.describe());
        installation.setFallback(intent.turn().fallback(), intent.managed(), change.name());
        releaseRequests();
        long calls = installation.switchEngine(
                change.name(), trialTime(), detail -> progress.accept(change.describe() + ": " + detail));
        if (!trialTime().isZero()) {
            addTrialRequests(calls);
        }
    }

    private void releaseRequests() {
        installation.hold(List.of());
        if (store.get().joined() && store.get().outcome() != Outcome.COMPLETE) {
            holdClients.accept(false);
        }
    }

    private void addTrialRequests(long more) {
        requests = Math.max(0, requests) + more;
    }

    private boolean decidesRollout() {
        return !store.get().intent().turn().judge().isEmpty();
    }

    private Duration trialTime() {
        return Duration.ofMillis(decidesRollout() ? deployment.trial().millis() : 0);
    }

    private void applyChange(Change change, Installation.Swap swap, Inventory inventory)
            throws DeployException, IOException {
        beginStep(change.describe());
        pluginsPassed = false;
        Intent intent = store.get().intent();
        if (change.kind() == Change.Kind.UNINSTALL
                && !new ChangePlanner(intent.target(), List.of())
                        .outstanding(inventory)
                        .isEmpty()) {
            // Make clients wait, because the bundle is uninstalled before its successor is installed.
            holdClients.accept(true);
        }
        try {
            installation.apply(
                    change, swap, intent.attempts() > 1, detail -> progress.accept(change.describe() + ": " + detail));
        } catch (DeployException e) {
            if (!deployment.isReturn(store.get().outcome())
                    || change.kind() != Change.Kind.UPDATE
                    || !inventory.isAdded(change.name())
                    || !isRunning(change.name(), inventory)
                    || (affected(change).contains(SERVER) && installation.restartsMember(change.name()))) {
                throw e;
            }
            stop(change.name());
        }
    }

    /**
     * Stops a bundle whose rollback has failed, as it does if the bundle's stop hangs, so that the next step replaces it while it is stopped.
     * This must not be used for a provider, because replacing a stopped bundle skips the check of the data.
     */
    private void stop(String bundle) throws DeployException, IOException {
        Change stop = Change.of(Change.Kind.STOP, bundle);
        holdClients.accept(true);
        beginStep(stop.describe());
        try {
            installation.apply(stop, Installation.Swap.NONE, false, detail -> {});
        } catch (DeployException e) {
            if (isRunning(bundle, installation.inventory())) {
                throw e;
            }
        }
    }

    private static boolean isRunning(String bundle, Inventory inventory) {
        return !inventory.after(Change.of(Change.Kind.STOP, bundle)).equals(inventory);
    }

    /** Records and reports the step that begins, and throws if it has been begun too often. */
    private void beginStep(String step) throws DeployException, IOException {
        LocalState next = store.get().at(step);
        if (next.intent().attempts() > ATTEMPTS_MAX) {
            throw new DeployException("the step \"" + step + "\" was begun " + ATTEMPTS_MAX
                    + " times and never ended; see the member's log");
        }
        store.save(next);
        progress.accept(step);
    }

    private boolean hasFailed() {
        return store.get().outcome() == Outcome.FAILED;
    }
}
