package dev.quoin.deploy.rollout;

import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.plan.Inventory;
import dev.quoin.deploy.rollout.LocalState.Intent;
import dev.quoin.deploy.rollout.LocalState.Undo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Writes down a member's change before each part of it is made. A step may restart the bundle {@code deploy} itself or end the
 * process, so the next step can rely only on what is saved here.
 */
record ChangeJournal(Deployment deployment, StateStore store, Installation installation) {
    /** A step that restarts this bundle is begun twice: the second time only finds its result. One that never ends is given up. */
    private static final int ATTEMPTS_MAX = 3;

    Intent intent() {
        return store.get().intent();
    }

    /** Returns the content to install. After a failed rollout, that is the content that this member recorded before its change, if any. */
    Content target() {
        LocalState state = store.get();
        return state.outcome() == Outcome.FAILED && state.undo().serial() == deployment.serial()
                ? state.undo().content()
                : deployment.goal(state.outcome());
    }

    /** Records the intent to change, or continues one that was interrupted. */
    void begin(ClusterAccess.View self) throws DeployException, IOException {
        LocalState state = store.get();
        Intent earlier = state.intent();
        Content target = target();
        List<String> managed = Stream.concat(state.managed().stream(), target.bundleNames().stream())
                .distinct()
                .toList();
        // Only a member that has not begun to change can record what it must return to.
        boolean untouched = !earlier.open()
                && state.outcome() == Outcome.ROLLING
                && state.running().equals(deployment.previous());
        Undo undo = untouched ? new Undo(deployment.serial(), preserveInstalled(managed)) : state.undo();
        List<String> broken =
                earlier.open() ? earlier.broken() : installation.checks().brokenBundles();
        boolean returning = deployment.isReturn(state.outcome());
        boolean decidesRollout = !returning
                && state.outcome() == Outcome.ROLLING
                && deployment.members().contains(self.id());
        Content before = undo.serial() == deployment.serial() ? undo.content() : state.running();
        // A return falls back on its own target, because the code that it removes may end the process when it stops.
        Content fallback = returning ? target : before;
        LocalState.Turn turn = new LocalState.Turn(
                deployment.serial(),
                installation.bundles().processId(),
                decidesRollout ? self.name() : "",
                fallback,
                earlier.turn().affected());
        store.save(state.intending(
                new Intent(true, target, managed, broken, earlier.step(), earlier.attempts(), turn), undo));
    }

    /** Returns the engine and the installed versions of the managed bundles, and keeps their jars, which a local command may have brought. */
    private Content preserveInstalled(List<String> managed) throws DeployException {
        Inventory inventory = installation.bundles().inventory();
        List<Artifact> bundles = new ArrayList<>();
        for (String name : managed) {
            Inventory.Installed installed = inventory.bundles().get(name);
            if (installed != null && !installed.isOriginal()) {
                List<String> replaced = installed.isAdded() ? List.of() : List.of(installed.original());
                bundles.add(installation.bundles().preserve(name).replacing(replaced));
            }
        }
        return store.get().running().withBundles(bundles).withEngine(inventory.engine());
    }

    /** Adds bundles and their dependents to those that the change has affected, and returns all of these. */
    List<String> addAffected(Collection<String> bundles) throws DeployException, IOException {
        LocalState state = store.get();
        Set<String> changed = new TreeSet<>(state.intent().turn().affected());
        changed.addAll(bundles);
        List<String> affected = List.copyOf(installation.bundles().withDependents(changed));
        store.save(state.intending(state.intent().affecting(affected), state.undo()));
        return affected;
    }

    /** Records the step that begins, and throws if it has been begun too often. */
    void beginStep(String step) throws DeployException, IOException {
        LocalState next = store.get().withStep(step);
        if (next.intent().attempts() > ATTEMPTS_MAX) {
            throw new DeployException("the step \"" + step + "\" was begun " + ATTEMPTS_MAX
                    + " times and never ended; see the member's log");
        }
        store.save(next);
    }

    /** Records that the member has reached its target. */
    void end() throws IOException {
        LocalState state = store.get();
        long applied = state.outcome() == Outcome.FAILED ? 0 : deployment.serial();
        store.save(state.reaching(deployment.goal(state.outcome()), applied));
    }
}
