package dev.quoin.simulation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * How a careful operator changes {@code --members}: by one rolling update in any order, or by the steps in the manual of Quoin 1.4.0. Such
 * an operator waits until a restarted copy is ready before touching the next one, and may pause half-way.
 */
final class ListChanges {

    /** A newcomer may wait 30 s for a silent voter, and then for the copy that joins before it. */
    private static final long READY_MILLIS_MAX = 120_000;

    private final World world;
    private final Random random;
    private final OperatedCopies copies;
    private final List<Machine> listed;

    ListChanges(World world, Random random, OperatedCopies copies) {
        this.world = world;
        this.random = random;
        this.copies = copies;
        listed = copies.listed();
    }

    /** Goes from three copies to five or back, at once or one by one. */
    void resize(boolean rolling) {
        int change = listed.size() == 3 ? 2 : -2;
        int updates = random.nextInt(3) == 0 ? 2 : 1;
        for (int i = 0; i < updates; i++) {
            resizeBy(change / updates, rolling);
        }
    }

    void shrinkToOneAndGrow() {
        int others = listed.size() - 1;
        resizeBy(-others, true);
        resizeBy(others, true);
    }

    private void resizeBy(int change, boolean rolling) {
        List<Machine> added = copies.spares().subList(0, Math.max(change, 0));
        List<Machine> leftOut = shuffled(listed).subList(0, Math.max(-change, 0));
        listed.removeAll(leftOut);
        List<Machine> staying = shuffled(listed);
        listed.addAll(added);
        List<Runnable> steps = new ArrayList<>();
        staying.forEach(machine -> steps.add(() -> update(machine)));
        added.forEach(machine -> steps.add(copies.authenticates() ? steps.size() : 0, () -> update(machine)));
        leftOut.forEach(machine -> steps.add(rolling ? () -> update(machine) : () -> stopAndAwaitRemoval(machine)));
        carryOut(rolling ? shuffled(steps) : steps, staying, leftOut);
    }

    /** A new machine takes the place of one that runs or is dead, with that one's name or with its own. */
    void replaceMachine(boolean rolling) {
        Machine old = shuffled(listed).get(0);
        Machine successor = copies.spares().get(0);
        listed.remove(old);
        List<Machine> staying = shuffled(listed);
        listed.add(successor);
        if (random.nextBoolean()) {
            copies.rename(successor, copies.name(old));
            copies.rename(old, "n" + world.nextNumber());
        }
        if (random.nextInt(3) == 0) {
            old.decommission();
        }
        updateAllAnd(staying, rolling, () -> {
            old.decommission();
            update(successor);
        });
    }

    /** A copy gets a new name, and keeps its data directory or not. */
    void rename(boolean rolling) {
        List<Machine> order = shuffled(listed);
        Machine renamed = order.get(0);
        boolean keepsData = random.nextBoolean();
        copies.rename(renamed, "n" + world.nextNumber());
        updateAllAnd(order.subList(1, order.size()), rolling, () -> {
            if (!keepsData) {
                renamed.decommission();
            }
            update(renamed);
        });
    }

    private void updateAllAnd(List<Machine> staying, boolean rolling, Runnable last) {
        List<Runnable> steps = new ArrayList<>();
        staying.forEach(machine -> steps.add(() -> update(machine)));
        steps.add(last);
        carryOut(rolling ? shuffled(steps) : steps, staying, List.of());
    }

    /** Turns TLS on or off. Each copy has the new URLs of all from its restart on, and listens with its own new scheme only. */
    void changeScheme() {
        Map<String, String> list = copies.listWithOtherScheme();
        List<Runnable> steps = new ArrayList<>();
        for (Machine machine : shuffled(listed)) {
            steps.add(() -> {
                machine.address().changeScheme();
                copies.restart(machine, copies.name(machine), list, random.nextInt(3_000));
                awaitReady(machine);
            });
        }
        carryOut(steps, shuffled(listed), List.of());
    }

    /** Takes the steps in their order, and requires that the staying copies keep their IDs. */
    private void carryOut(List<Runnable> steps, List<Machine> staying, List<Machine> leftOut) {
        Map<Machine, Long> ids = new HashMap<>();
        staying.forEach(machine -> ids.put(machine, machine.member().id()));
        int pauseBefore = 1 + random.nextInt(2 * steps.size());
        for (int i = 0; i < steps.size(); i++) {
            if (i == pauseBefore) {
                pause(staying);
            }
            steps.get(i).run();
            copies.pass(random.nextBoolean() ? 0 : random.nextInt(10_000));
        }
        if (leftOut.size() >= staying.size()) {
            // The staying copies are no quorum before that.
            leftOut.forEach(this::awaitRemoval);
        }
        leftOut.forEach(Machine::decommission);
        copies.settle(false);
        for (Machine machine : staying) {
            if (machine.member().id() != ids.get(machine)) {
                throw Violation.MEMBERSHIP.found(machine.name() + " is in both lists, and was replaced\n" + world);
            }
        }
    }

    /** Nothing is changed for longer than any silence that a member waits for. One copy may be down meanwhile. */
    private void pause(List<Machine> staying) {
        Machine machine = shuffled(staying).get(0);
        copies.pass(random.nextInt(45_000));
        if (random.nextBoolean()) {
            copies.restartUnchanged(machine, 40_000);
        }
        copies.pass(45_000);
        awaitReady(machine);
    }

    private void update(Machine machine) {
        copies.restart(machine, random.nextInt(3_000));
        awaitReady(machine);
    }

    /** A copy that was left out of the list may be removed instead. */
    private void awaitReady(Machine machine) {
        boolean[] wrote = new boolean[1];
        copies.await(machine.name() + " is not ready, so the update cannot go on", READY_MILLIS_MAX, () -> {
            if (Copies.votes(machine)) {
                copies.writes().put(machine, key -> wrote[0] = true);
            }
            return wrote[0] || (!listed.contains(machine) && isRemoved(machine));
        });
    }

    private void stopAndAwaitRemoval(Machine machine) {
        machine.decommission();
        awaitRemoval(machine);
    }

    private void awaitRemoval(Machine machine) {
        copies.await(machine.name() + " is left out and not removed", READY_MILLIS_MAX, () -> isRemoved(machine));
    }

    private boolean isRemoved(Machine machine) {
        Machine leader = world.leader();
        return leader != null && leader.member().members().values().stream().noneMatch(machine.address()::wasEverAt);
    }

    private <T> List<T> shuffled(List<T> items) {
        List<T> order = new ArrayList<>(items);
        Collections.shuffle(order, random);
        return order;
    }
}
