package dev.quoin.deploy.rollout;

import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.plan.Change;
import dev.quoin.deploy.plan.ChangePlanner;
import dev.quoin.deploy.plan.Inventory;
import dev.quoin.deploy.rollout.LocalState.Intent;
import dev.quoin.deploy.rollout.LocalState.Undo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Takes one member to the goal of a deployment, a step at a time. A step may restart this very bundle or end the process, so all
 * that the next step needs is in the {@link StateStore}.
 *
 * @param holdClients gets true before a bundle is taken away that the member will need again, and false when all are in place
 */
record LocalChange(
        Deployment deployment,
        StateStore store,
        Installation installation,
        Consumer<String> progress,
        Consumer<Boolean> holdClients) {
    static final String CONFIGURE = "write the configurations";
    private static final int ATTEMPTS_MAX = 3;

    /** Returns what the member must install. After a failure that is what it really ran before, if it knows. */
    Content target() {
        LocalState state = store.get();
        return hasFailed() && state.undo().serial() == deployment.serial()
                ? state.undo().content()
                : deployment.goal(state.outcome());
    }

    /** Records the intent to change, or continues one that was interrupted. */
    void begin() throws DeployException, IOException {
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
        store.save(
                state.intending(new Intent(true, target, managed, broken, earlier.step(), earlier.attempts()), undo));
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

    /** Makes the next step, and returns whether the member has reached its goal. */
    boolean step() throws DeployException, IOException {
        Intent intent = store.get().intent();
        Content target = intent.target();
        if (!installation.unconfigured(target).isEmpty()) {
            announce(CONFIGURE);
            installation.configure(target);
            return false;
        }
        Inventory inventory = installation.inventory();
        Optional<Change> next = new ChangePlanner(target, intent.managed()).next(inventory, installation);
        if (next.isPresent()) {
            make(next.orElseThrow(), inventory);
            return false;
        }
        announce("check the components and filters");
        installation.pruneConfigurations(target);
        installation.verify(
                target,
                intent.broken().stream()
                        .filter(name -> hasFailed() || !target.bundleNames().contains(name))
                        .toList());
        LocalState state = store.get();
        store.save(state.reaching(deployment.goal(state.outcome()), hasFailed() ? 0 : deployment.serial()));
        return true;
    }

    private void make(Change change, Inventory inventory) throws DeployException, IOException {
        announce(change.describe());
        Intent intent = store.get().intent();
        if (change.kind() == Change.Kind.UNINSTALL
                && !new ChangePlanner(intent.target(), List.of())
                        .outstanding(inventory)
                        .isEmpty()) {
            // The bundle goes before its successor is in place.
            holdClients.accept(true);
        } else if (change.kind() == Change.Kind.SWITCH
                && store.get().joined()
                && store.get().outcome() != Outcome.COMPLETE) {
            // Copying the store can take minutes, for which a member that was restarted midway need not hold its
            // clients.
            holdClients.accept(false);
        }
        try {
            installation.apply(
                    change, intent.attempts() > 1, detail -> progress.accept(change.describe() + ": " + detail));
        } catch (DeployException e) {
            Change stop = Change.of(Change.Kind.STOP, change.name());
            boolean returning = hasFailed() || deployment.purpose() == Deployment.Purpose.ROLLBACK;
            if (!returning
                    || change.kind() != Change.Kind.UPDATE
                    || !inventory.isAdded(change.name())
                    || inventory.after(stop).equals(inventory)) {
                throw e;
            }
            // An earlier version may have fewer components, which an update accepts only while the bundle is stopped.
            holdClients.accept(true);
            announce(stop.describe());
            installation.apply(stop, false, detail -> {});
        }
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
