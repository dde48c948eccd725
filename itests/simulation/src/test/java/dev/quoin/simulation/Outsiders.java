package dev.quoin.simulation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** Processes that the list does not mean, and that reach its members all the same. They must cost the listed members nothing. */
final class Outsiders {
    private final World world;
    private final Random random;
    private final OperatedCopies copies;
    private final List<Machine> listed;

    Outsiders(World world, Random random, OperatedCopies copies) {
        this.world = world;
        this.random = random;
        this.copies = copies;
        listed = copies.listed();
    }

    /** Two of five machines are retired. They boot with their old list, and stop again together with a listed one. */
    void bootRetiredMachines() {
        if (listed.size() == 3) {
            listed.addAll(copies.spares().subList(0, 2));
            restartAll();
        }
        List<Machine> retired = shuffled().subList(0, 2);
        retired.forEach(random.nextBoolean() ? Machine::decommission : Machine::decommissionKeepingDisk);
        listed.removeAll(retired);
        restartAll();

        retired.forEach(machine -> copies.restartUnchanged(machine, random.nextInt(10_000)));
        copies.pass(60_000);
        int voters = listed.get(0).member().members(false).size();
        retired.forEach(Machine::decommission);
        copies.restart(shuffled().get(0), 40_000);
        copies.pass(40_000);
        require(voters == listed.size(), "a retired machine got a vote");
        copies.settle(false);
    }

    private void restartAll() {
        for (Machine machine : shuffled()) {
            copies.restart(machine, random.nextInt(3_000));
            copies.pass(5_000);
        }
        copies.settle(false);
    }

    /** The address of a member that is down passes to a member of another cluster, whose members have names of this list. */
    void giveAddressToStranger() {
        List<Machine> order = shuffled();
        Machine address = order.get(0);
        address.decommissionKeepingDisk();
        DiskImage own = address.copyDisk();
        address.decommission();
        copies.pass(4_000);

        List<Machine> strangers = random.nextBoolean()
                ? List.of(address)
                : List.of(address, copies.spares().get(0));
        List<String> names = shuffled().stream().map(copies::name).toList();
        Map<String, String> list = new TreeMap<>();
        for (int i = 0; i < strangers.size(); i++) {
            list.put(names.get(i), strangers.get(i).address().namedUrl());
        }
        for (int i = 0; i < strangers.size(); i++) {
            copies.startStranger(strangers.get(i), names.get(i), list);
        }
        copies.await(
                "the other cluster does not form",
                60_000,
                () -> strangers.stream().allMatch(Copies::votes));
        long strangerId = address.member().id();
        copies.pass(30_000);
        copies.restart(order.get(1), random.nextInt(3_000));
        copies.pass(40_000);
        require(
                Copies.votes(address) && address.member().id() == strangerId,
                "the other cluster's member has given way");

        strangers.forEach(Machine::decommission);
        address.mount(own);
        copies.restart(address, random.nextInt(3_000));
        copies.settle(false);
    }

    private List<Machine> shuffled() {
        List<Machine> order = new ArrayList<>(listed);
        Collections.shuffle(order, random);
        return order;
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw Violation.MEMBERSHIP.found(otherwise + "\n" + world);
        }
    }
}
