package dev.quoin.simulation;

import dev.quoin.server.OpenedMember;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * The compatibility level of each machine's member: the same for all, or mixed, when restarts raise it now and then. The
 * cluster's version must rise when all members allow it, and not before.
 */
final class Levels {

    private static final int RAISE_ONE_IN = 4;

    private final World world;
    private final Random random;
    private final List<String> allowed;
    private final Map<Machine, String> levels = new HashMap<>();

    /**
     * @param allowed the levels that a member may have, the lowest first
     */
    Levels(World world, List<String> allowed, Random random) {
        this.world = world;
        this.random = random;
        this.allowed = allowed;
        for (Machine machine : world.machines()) {
            levels.put(machine, allowed.get(random.nextInt(3) > 0 ? 0 : random.nextInt(allowed.size())));
        }
    }

    String of(Machine machine) {
        return levels.getOrDefault(machine, allowed.get(0));
    }

    private String highest() {
        return allowed.get(allowed.size() - 1);
    }

    /** A member is about to start. */
    void restarts(Machine machine) {
        int above = allowed.indexOf(of(machine)) + 1;
        if (above < allowed.size() && random.nextInt(RAISE_ONE_IN) == 0) {
            levels.put(machine, allowed.get(above + random.nextInt(allowed.size() - above)));
            world.tally().count(Fault.LEVEL_RAISED);
        }
        if (world.machines().stream()
                .anyMatch(other -> other.process() != null && !of(other).equals(of(machine)))) {
            world.tally().count(Fault.LEVELS_MIXED);
        }
    }

    /**
     * A member stopped or was refused because the cluster is above it: right for one that was added while that was being
     * decided.
     *
     * @return whether it may try again with another level
     */
    boolean refused(Machine machine, Throwable reason) {
        boolean tooLow = !of(machine).equals(highest())
                && String.valueOf(reason.getMessage()).contains("invalid downgrade");
        if (tooLow && !machine.initialMember()) {
            levels.put(machine, highest());
            return true;
        }
        return false;
    }

    /** One that joins is told by those who are there which level it needs. */
    void joins(Machine machine) {
        levels.put(machine, highest());
    }

    /** Looks at a member whose cluster version has changed. */
    void changed(Machine machine, String version) {
        if (machine.member() == null) {
            return;
        }
        List<String> members = machine.member().members().values().stream()
                .flatMap(List::stream)
                .toList();
        for (Machine other : world.machines()) {
            boolean member = members.contains(other.peerUrl());
            // Digits alone, so that their order is that of the versions.
            if (member && other.initialMember() && clusterVersion(of(other)).compareTo(version) < 0) {
                throw Violation.CLUSTER_VERSION.found(machine.name() + " has " + version + " though " + other.name()
                        + " does not allow it\n" + world);
            }
        }
    }

    /** Whether the cluster's version is what its members allow. */
    boolean settled(OpenedMember leader) {
        String lowest = world.machines().stream()
                .filter(Machine::inService)
                .map(this::of)
                .min(Comparator.naturalOrder())
                .orElseThrow();
        return leader.clusterVersion().equals(clusterVersion(lowest));
    }

    private static String clusterVersion(String level) {
        return level + ".0";
    }

    @Override
    public String toString() {
        return levels.values().toString();
    }
}
