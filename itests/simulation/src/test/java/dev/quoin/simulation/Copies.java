package dev.quoin.simulation;

import dev.quoin.server.OpenedMember;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/** Identical copies with {@code --members}, and what must hold for them after every event. */
final class Copies {
    /** An abandoned learner and a lost voter at a former address are each given 30 s, and two copies may have to wait in turn. */
    private static final long RECOVERY_MILLIS_MAX = 180_000;

    private final World world;
    private final List<Machine> machines;

    /** The copies that have lost a disk, and whose vote not all others count on yet. */
    private final Set<Machine> recovering = new HashSet<>();

    private long clusterId;

    Copies(World world) {
        this.world = world;
        machines = world.machines().subList(0, world.settings().initialMembers());
    }

    static Map<String, Object> flags(List<Machine> listed) {
        return Map.of(
                "members",
                listed.stream()
                        .map(machine -> machine.name() + "=" + machine.address().namedUrl())
                        .toArray(String[]::new));
    }

    void start(IntSupplier delayMillis) {
        machines.forEach(machine -> machine.commission(flags(machines), delayMillis.getAsInt()));
    }

    List<Machine> machines() {
        return machines;
    }

    /** Wipes a copy's disk, unless more than a minority would then be without theirs. */
    void loseDiskOfMinority(Machine machine, int restartMillis) {
        recovering.removeIf(copy -> votes(copy)
                && machines.stream().allMatch(other -> recovering.contains(other) || countsOn(other, copy)));
        if (recovering.contains(machine) || recovering.size() < machines.size() / 2) {
            recovering.add(machine);
            machine.loseDisk(restartMillis);
            if (clusterId == 0) {
                world.invariants().forgetLogs();
            }
        }
    }

    private static boolean countsOn(Machine other, Machine voter) {
        return other.member() != null
                && other.member().members(false).contains(voter.member().id());
    }

    static boolean votes(Machine machine) {
        return machine.member() != null && machine.member().membershipProblem().isEmpty();
    }

    void awaitAllVoting() {
        await(
                "all copies vote",
                () -> machines.stream()
                                .allMatch(machine -> votes(machine)
                                        && machine.member().members().size() == machines.size()
                                        && machine.member().members(true).isEmpty()
                                        && machine.member().service().hasLeader())
                        && machines.stream()
                                .allMatch(machine -> machines.stream().allMatch(other -> countsOn(other, machine))));
    }

    void pass(long millis) {
        long end = world.scheduler().nowMillis() + millis;
        world.scheduler().afterMillis(millis, () -> {});
        await("time passes", () -> world.scheduler().nowMillis() >= end);
    }

    void await(String what, BooleanSupplier done) {
        world.runUntil(
                () -> {
                    requireOneCluster();
                    return done.getAsBoolean();
                },
                RECOVERY_MILLIS_MAX,
                Violation.NOT_WHOLE_IN_TIME,
                what);
    }

    /** A cluster that never had a leader may vanish with the only disk that knew of it. */
    private void requireOneCluster() {
        long seen = clusterId;
        for (Machine machine : machines) {
            OpenedMember member = machine.member();
            if (member != null) {
                if (seen != 0 && seen != member.clusterId()) {
                    throw Violation.TWO_CLUSTERS.found(world.toString());
                }
                seen = member.clusterId();
                clusterId = member.service().hasLeader() ? seen : clusterId;
            }
        }
    }
}
