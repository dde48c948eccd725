package dev.quoin.simulation;

import dev.quoin.server.bootstrap.InitialCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/** What an operator does to copies with {@code --members}. Each act begins with a whole cluster, and ends with one. */
final class ListMistakes {
    static final Path FORCE = Path.of("/data/force-new-cluster");

    enum Act {
        RESIZE,
        SUCCESSOR,
        NEW_NAME,
        NEW_SCHEME,
        LIST_ON_SOME_COPIES,
        MISTYPED_URL,
        OTHER_ENVIRONMENT,
        OLD_DISK,
        CLONED_DISK,
        FOREIGN_DISK,
        RESTORE_ON_ONE,
        RESTORE_ON_ALL,
        FORCE_AFTER_LOST_QUORUM,
        FORCE_BESIDE_QUORUM,
        RETIRED_MACHINES,
        STRANGER_AT_AN_ADDRESS,
        ROLLING_RESIZE,
        ROLLING_TO_ONE_AND_BACK,
        ROLLING_NEW_MACHINE,
        ROLLING_NEW_NAME,
        ROLLING_NEW_SCHEME,
        STEPWISE_RESIZE,
        STEPWISE_NEW_MACHINE,
        STEPWISE_NEW_NAME
    }

    private final World world;
    private final Random random;
    private final OperatedCopies copies;
    private final ListedWrites writes;
    private final ListChanges changes;
    private final Outsiders outsiders;
    private final List<Machine> listed;
    private final List<Backup> backups = new ArrayList<>();

    private record Backup(DiskImage image, Set<String> keys) {}

    ListMistakes(World world, Random random, OperatedCopies copies) {
        this.world = world;
        this.random = random;
        this.copies = copies;
        writes = copies.writes();
        listed = copies.listed();
        changes = new ListChanges(world, random, copies);
        outsiders = new Outsiders(world, random, copies);
    }

    void carryOut(Act act) throws Exception {
        Machine saved = any();
        backups.add(new Backup(saved.copyDisk(), saved.member().keys()));
        copies.pass(random.nextInt(5_000));
        switch (act) {
            case RESIZE -> resize();
            case SUCCESSOR -> replaceBySuccessor();
            case NEW_NAME -> rename();
            case NEW_SCHEME -> changeScheme();
            case LIST_ON_SOME_COPIES -> editSomeLists();
            case MISTYPED_URL -> mistypeUrl();
            case OTHER_ENVIRONMENT -> startOtherEnvironment();
            case OLD_DISK -> putBackOldDisk();
            case CLONED_DISK -> cloneDisk();
            case FOREIGN_DISK -> mountForeignDisk();
            case RESTORE_ON_ONE -> restoreOnOne();
            case RESTORE_ON_ALL -> restoreOnAll();
            case FORCE_AFTER_LOST_QUORUM -> forceAfterLostQuorum();
            case FORCE_BESIDE_QUORUM -> forceBesideQuorum();
            case RETIRED_MACHINES -> outsiders.bootRetiredMachines();
            case STRANGER_AT_AN_ADDRESS -> outsiders.giveAddressToStranger();
            case ROLLING_RESIZE -> changes.resize(true);
            case ROLLING_TO_ONE_AND_BACK -> changes.shrinkToOneAndGrow();
            case ROLLING_NEW_MACHINE -> changes.replaceMachine(true);
            case ROLLING_NEW_NAME -> changes.rename(true);
            case ROLLING_NEW_SCHEME -> changes.changeScheme();
            case STEPWISE_RESIZE -> changes.resize(false);
            case STEPWISE_NEW_MACHINE -> changes.replaceMachine(false);
            case STEPWISE_NEW_NAME -> changes.rename(false);
        }
        writes.pause(false);
    }

    private Machine any() {
        return listed.get(random.nextInt(listed.size()));
    }

    private List<Machine> shuffled() {
        List<Machine> order = new ArrayList<>(listed);
        Collections.shuffle(order, random);
        return order;
    }

    private void roll(List<Machine> machines) {
        for (Machine machine : machines) {
            copies.restart(machine, random.nextInt(3_000));
            copies.pass(random.nextInt(15_000));
        }
    }

    /** Half of the time, a copy comes back without a network at first. */
    private void maybeIsolate(Machine machine) {
        if (random.nextBoolean()) {
            world.network().isolate(machine, world.machines(), Fault.ISOLATION);
        }
    }

    private void resize() {
        List<Machine> gone = listed.size() == 3 ? List.of() : shuffled().subList(0, 2);
        listed.addAll(gone.isEmpty() ? copies.spares().subList(0, 2) : List.of());
        listed.removeAll(gone);
        if (random.nextBoolean()) {
            gone.forEach(Machine::decommission);
        }
        roll(shuffled());
        gone.forEach(Machine::decommission);
        copies.settle(false);
    }

    private void replaceBySuccessor() {
        Machine dead = any();
        listed.add(copies.spares().get(0));
        listed.remove(dead);
        dead.decommission();
        roll(shuffled());
        copies.settle(false);
    }

    private void rename() {
        Machine renamed = any();
        copies.rename(renamed, "n" + world.nextNumber());
        if (random.nextBoolean()) {
            renamed.decommission();
        }
        roll(shuffled());
        copies.settle(false);
    }

    /** Each copy has the new URLs of all from its restart on, and listens with its own new scheme only. */
    private void changeScheme() {
        Map<String, String> list = copies.listWithOtherScheme();
        for (Machine machine : shuffled()) {
            machine.address().changeScheme();
            copies.restart(machine, copies.name(machine), list, random.nextInt(3_000));
            copies.pass(random.nextInt(15_000));
        }
        copies.settle(false);
    }

    /** Some copies get a list that lacks a member or mistypes its URL. That member is down for a while, and must stay a voter unless a majority lacks its name. */
    private void editSomeLists() {
        List<Machine> order = shuffled();
        Machine victim = order.get(0);
        long id = victim.member().id();
        Map<String, String> list = copies.list();
        list.compute(copies.name(victim), (name, url) -> random.nextBoolean() ? null : "http://mistyped:2380");
        List<Machine> edited = order.subList(1, 2 + random.nextInt(order.size() - 2));
        edited.forEach(machine -> copies.restart(machine, copies.name(machine), list, random.nextInt(3_000)));
        copies.restart(victim, 60_000);
        copies.pass(70_000);
        roll(edited);
        copies.settle(false);
        boolean isDropped = !list.containsKey(copies.name(victim)) && 2 * edited.size() > listed.size();
        require(isDropped || victim.member().id() == id, "a voter was removed whose name the majority lists");
    }

    private void mistypeUrl() {
        Machine machine = any();
        Map<String, String> list = copies.list();
        list.put(copies.name(machine), "http://mistyped:2380");
        copies.restart(machine, copies.name(machine), list, random.nextInt(3_000));
        copies.pass(30_000);
        require(!Copies.votes(machine), "a copy is ready with a URL that nobody can reach");
        roll(List.of(machine));
        copies.settle(false);
    }

    /** The list was copied for another environment, and one entry was overlooked. */
    private void startOtherEnvironment() {
        List<Machine> order = shuffled();
        Machine other = copies.spares().get(0);
        Map<String, String> list = copies.list();
        order.stream()
                .skip(1)
                .forEach(machine -> list.put(copies.name(machine), "http://staging-" + machine.name() + ":2380"));
        list.put(copies.name(order.get(1)), other.address().namedUrl());
        copies.restart(other, copies.name(order.get(1)), list, 0);
        copies.restart(order.get(1), 70_000);
        copies.pass(60_000);
        require(other.member() == null, "a copy has joined another environment");
        other.decommission();
        copies.settle(false);
    }

    /** Stops a copy, and waits until the others have all that it has acknowledged: no cluster survives the loss of a majority's disks. */
    private Machine stopOne() {
        Machine machine = any();
        machine.decommissionKeepingDisk();
        copies.pass(4_000);
        return machine;
    }

    private void mount(Machine machine, DiskImage image) {
        machine.mount(image);
        maybeIsolate(machine);
        copies.restart(machine, random.nextInt(3_000));
    }

    private void putBackOldDisk() {
        Map<Machine, DiskImage> old = new HashMap<>();
        listed.forEach(machine -> old.put(machine, machine.copyDisk()));
        copies.pass(random.nextInt(20_000));
        Machine machine = stopOne();
        mount(machine, old.get(machine));
        copies.pass(random.nextInt(15_000));
        copies.settle(false);
    }

    private void cloneDisk() {
        Machine machine = stopOne();
        Machine original = shuffled().stream()
                .filter(other -> other != machine)
                .findFirst()
                .orElseThrow();
        DiskImage image = original.copyDisk();
        copies.pass(random.nextInt(3_000));
        if (random.nextBoolean()) {
            copies.restart(original, random.nextInt(20_000));
        }
        machine.mount(image);
        copies.restart(machine, random.nextInt(3_000));
        copies.pass(20_000);
        copies.settle(false);
    }

    private void mountForeignDisk() {
        Machine other = copies.spares().get(0);
        copies.restart(other, "alone", Map.of("alone", other.address().namedUrl()), 0);
        copies.pass(5_000);
        DiskImage image = other.copyDisk();
        other.decommission();
        mount(stopOne(), image);
        copies.pass(random.nextInt(15_000));
        copies.settle(true);
    }

    /** Restores with the command's default flags, which make a cluster of one, or with the flags of all members. */
    private DiskImage restored(DiskImage snapshot, Machine machine, boolean alone) throws Exception {
        Map<String, String> list = alone ? Map.of("default", "http://localhost:2380") : copies.list();
        String name = alone ? "default" : copies.name(machine);
        String members = list.entrySet().stream().map(Object::toString).collect(Collectors.joining(","));
        return snapshot.restored(
                InitialCluster.of(name, members, List.of(list.get(name)), "etcd-cluster"), machine.clock());
    }

    private Backup anyBackup() {
        return backups.get(random.nextInt(backups.size()));
    }

    private void restoreOnOne() throws Exception {
        Machine machine = stopOne();
        mount(machine, restored(anyBackup().image(), machine, random.nextBoolean()));
        copies.pass(random.nextInt(15_000));
        copies.settle(true);
    }

    private void restoreOnAll() throws Exception {
        Backup backup = anyBackup();
        boolean alone = random.nextInt(4) > 0;
        boolean othersAreEmpty = alone && random.nextInt(4) == 0;
        writes.pause(random.nextBoolean());
        listed.forEach(Machine::decommission);
        writes.restore(backup.keys());
        List<Machine> order = shuffled();
        for (Machine machine : order) {
            if (othersAreEmpty && machine != order.get(0)) {
                copies.restart(machine, 0);
            } else {
                mount(machine, restored(backup.image(), machine, alone));
            }
            copies.pass(random.nextBoolean() ? 0 : random.nextInt(10_000));
        }
        copies.settle(false);
    }

    /** Forces the survivor that the members name, or any one, or all. */
    private void forceAfterLostQuorum() throws IOException {
        List<Machine> order = shuffled();
        List<Machine> survivors = order.subList(0, order.size() / 2);
        order.subList(survivors.size(), order.size()).forEach(machine -> machine.loseDisk(random.nextInt(3_000)));
        copies.pass(15_000);
        String advice = order.get(order.size() - 1).search().waitingFor();
        List<Machine> named = survivors.stream()
                .filter(machine -> advice.contains("' on " + copies.name(machine) + ","))
                .toList();
        List<Machine> forced =
                random.nextBoolean() ? named : survivors.subList(0, 1 + random.nextInt(survivors.size()));
        require(!forced.isEmpty(), "the advice names no survivor: " + advice);
        writes.giveUp(writes.acknowledged(), ListedWrites.heldBy(forced));
        for (Machine machine : forced) {
            maybeIsolate(machine);
            machine.touch(FORCE);
        }
        copies.pass(random.nextInt(30_000));
        copies.settle(!forced.equals(named));
    }

    /** The file is left on a minority, which runs or starts with or without a network, while the others go on. */
    private void forceBesideQuorum() {
        writes.pause(random.nextBoolean());
        for (Machine machine : shuffled().subList(0, 1 + random.nextInt(listed.size() / 2))) {
            maybeIsolate(machine);
            maybeIsolate(machine);
            machine.touch(FORCE);
            if (random.nextBoolean()) {
                copies.restart(machine, random.nextInt(20_000));
            }
        }
        copies.pass(5_000);
        listed.forEach(machine -> writes.put(machine, key -> {}));
        copies.pass(random.nextInt(40_000));
        copies.settle(false);
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw Violation.MEMBERSHIP.found(otherwise + "\n" + world);
        }
    }
}
