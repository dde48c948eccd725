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
 * Takes one member to the goal of a deployment, a step at a time. A step may restart this very bundle or end the process, so all
 * that the next step needs is in the {@link StateStore}.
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
        /** Each step that is left would restart the member, and cost the cluster its quorum. */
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
    private boolean tried;

    /** The bundles that had failed before the change, and are not its concern. */
    private List<String> excused = List.of();

    private boolean onTrial;
    private long requests = -1;
    private volatile boolean abandoned;

    /** @param holdClients gets true before a bundle is taken away that the member will need again, and false when all are in place */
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

    /** Returns what the member must install. After a failure that is what it really ran before, if it knows. */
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
        Undo undo = atPrevious ? new Undo(deployment.serial(), snapshot(managed)) : state.undo();
        List<String> broken = earlier.open() ? earlier.broken() : installation.broken();
        boolean returning = deployment.isReturn(state.outcome());
        boolean judges = !returning
                && state.outcome() == Outcome.ROLLING
                && deployment.members().contains(self.id());
        Content before = undo.serial() == deployment.serial() ? undo.content() : state.running();
        // A return must not depend on the code that it removes, which may end the process when it is stopped.
        LocalState.Turn turn = new LocalState.Turn(
                deployment.serial(),
                installation.process(),
                judges ? self.name() : "",
                returning ? target : before,
                earlier.turn().affected());
        store.save(state.intending(
                new Intent(true, target, managed, broken, earlier.step(), earlier.attempts(), turn), undo));
        installation.hold(turn.affected());
    }

    /** Makes requests wait for the filters that the next step changes. Those that a later step changes serve until then. */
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

    private Content snapshot(List<String> managed) throws DeployException {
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
            // An old version never gets its successor's configuration, and a configuration outlasts its bundle.
            List<String> bundles = readersOf(pid, readers);
            if (Collections.disjoint(bundles, replaced)
                    && (outstanding.isEmpty() || target.configurations().containsKey(pid))
                    && isAllowed(bundles)) {
                due.add(pid);
            }
        }
        if (!due.isEmpty()) {
            hold(List.of(), due, readers);
            announce(CONFIGURE);
            tried = false;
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
            make(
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
        announce("check the components and filters");
        installation.verify(target, excused);
        onTrial = judges();
        if (onTrial) {
            tryPlugins(deployment.trial().samples());
            installation.verify(target, excused);
        }
        // In this order, a crash in between leaves a change that is still open.
        installation.setFallback(Content.EMPTY, List.of(), "");
        LocalState state = store.get();
        store.save(state.reaching(deployment.goal(state.outcome()), hasFailed() ? 0 : deployment.serial()));
        return Result.DONE;
    }

    /** Returns whether the change is done, and its trial decides over the rollout. */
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
        announce(TRIAL);
        installation.check(samples);
        List<String> affected = store.get().intent().turn().affected();
        if (!tried && !affected.isEmpty() && !trialTime().isZero()) {
            count(installation.watch(
                    affected, trialTime(), this::release, detail -> progress.accept(TRIAL + ": " + detail)));
        }
        tried = true;
    }

    /** Copying the store can take minutes, so the plugins are tried first, and requests do not wait for the copy. */
    private void switchEngine(Change change, Intent intent) throws DeployException, IOException {
        if (judges()) {
            // A filter that is still to be uninstalled may refuse the other samples.
            tryPlugins(deployment.trial().samples().stream()
                    .filter(Sample::refused)
                    .toList());
        }
        announce(change.describe());
        installation.setFallback(intent.turn().fallback(), intent.managed(), change.name());
        release();
        long calls = installation.switchEngine(
                change.name(), trialTime(), detail -> progress.accept(change.describe() + ": " + detail));
        if (!trialTime().isZero()) {
            count(calls);
        }
    }

    private void release() {
        installation.hold(List.of());
        if (store.get().joined() && store.get().outcome() != Outcome.COMPLETE) {
            holdClients.accept(false);
        }
    }

    private void count(long more) {
        requests = Math.max(0, requests) + more;
    }

    private boolean judges() {
        return !store.get().intent().turn().judge().isEmpty();
    }

    private Duration trialTime() {
        return Duration.ofMillis(judges() ? deployment.trial().millis() : 0);
    }

    private void make(Change change, Installation.Swap swap, Inventory inventory) throws DeployException, IOException {
        announce(change.describe());
        tried = false;
        Intent intent = store.get().intent();
        if (change.kind() == Change.Kind.UNINSTALL
                && !new ChangePlanner(intent.target(), List.of())
                        .outstanding(inventory)
                        .isEmpty()) {
            // The bundle goes before its successor is in place.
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

    /** A version whose stop hangs is replaced while it is stopped. That skips the check of the data, so it is not for providers. */
    private void stop(String bundle) throws DeployException, IOException {
        Change stop = Change.of(Change.Kind.STOP, bundle);
        holdClients.accept(true);
        announce(stop.describe());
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

    private void announce(String step) throws DeployException, IOException {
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
