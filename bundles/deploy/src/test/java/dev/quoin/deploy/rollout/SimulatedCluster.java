package dev.quoin.deploy.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Json;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.format.Progress;
import dev.quoin.deploy.format.SignedDeployment;
import dev.quoin.deploy.plan.Rollout;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Members that take steps in a random order, in virtual time. It checks the invariants of a rollout as they do. */
final class SimulatedCluster {
    static final String SIGNATURE = "genuine";

    /** The signatures that the members accept. */
    final List<String> signatures = new ArrayList<>(List.of(SIGNATURE));

    final Trust trust = signed -> {
        if (!signatures.contains(signed.signature())) {
            throw new DeployException("a foreign signature");
        }
    };

    final Random random;
    final List<SimulatedMember> members = new ArrayList<>();
    /** The members that have begun to change to the last deployment, in that order. */
    final List<String> begun = new ArrayList<>();

    String name = "c";
    String document = "";
    Rollout rollout = Rollout.NONE;
    long revision;
    long now;
    boolean outOfSpace;
    /** The number of chances to crash that pass before one is taken; negative afterwards. */
    int untilCrash = -1;
    /** What every member that serves clients must run, or null. */
    Content promised;

    private Deployment last = Deployment.NONE;
    private SimulatedMember leader;
    private boolean crashed;

    SimulatedCluster(long seed, int size) {
        random = new Random(new SplittableRandom(seed).nextLong());
        IntStream.range(0, size).forEach(i -> add("m" + i));
        leader = any();
    }

    SimulatedMember add(String id) {
        SimulatedMember member = new SimulatedMember(id, this);
        members.add(member);
        return member;
    }

    SimulatedMember any() {
        return members.get(random.nextInt(members.size()));
    }

    Stream<SimulatedMember> voters() {
        return members.stream().filter(member -> !member.learner);
    }

    String leader() {
        while (leader.process == null || leader.learner || !members.contains(leader)) {
            leader = any();
        }
        return leader.id;
    }

    /** Does what the command does. */
    void publish(Content content, Content previous) {
        publish(Deployment.Purpose.APPLY, content, previous);
    }

    void publish(Deployment.Purpose purpose, Content content, Content previous) {
        List<SimulatedMember> up =
                members.stream().filter(member -> member.process != null).toList();
        up.forEach(member -> content.bundles().forEach(jar -> member.jars.add(jar.sha256())));
        last = new Deployment(
                Deployment.FORMAT,
                purpose,
                name,
                last.serial() + 1,
                content,
                previous,
                "",
                up.stream().map(member -> member.id).toList());
        document = Json.write(new SignedDeployment(Json.write(last), signatures.get(0)));
        promised = null;
        begun.clear();
    }

    /** Replaces all members by new ones, which have only the keys. */
    void restore(String newName) {
        name = newName;
        members.replaceAll(member -> new SimulatedMember(member.id, this));
    }

    void write(Rollout next) {
        rollout = next;
        revision++;
    }

    void mayCrash() {
        if (untilCrash-- == 0) {
            crashed = true;
            throw new SimulatedMember.Crash();
        }
    }

    /** Lets other members run between one member's reads and its write. */
    void interleave() {
        while (random.nextInt(3) == 0) {
            any().tick();
        }
    }

    /** A member that has not failed by itself restarts only while the others are a quorum. */
    void restarts(SimulatedMember member) {
        if (!crashed && member.gate.isEmpty() && !member.get().failure().startsWith(member.id)) {
            assertThat(voters().filter(other -> other != member && other.process != null)
                            .count())
                    .as("the voters that are up while %s restarts", member.id)
                    .isGreaterThanOrEqualTo(Math.min(voters().count() / 2 + 1, voters().count() - 1));
        }
    }

    void begins(SimulatedMember member) {
        // A return does not wait for a member that is down.
        boolean returning = last.isReturn(member.get().outcome());
        assertThat(members.stream()
                        .filter(other -> other.get().intent().open()
                                && (other.process == null
                                        ? !returning
                                        : other.process.progress().phase() != Progress.Phase.BLOCKED))
                        .map(other -> other.id))
                .as("members that change beside %s", member.id)
                .isEmpty();
        if (member.get().outcome() != Outcome.FAILED) {
            assertThat(members)
                    .as("the first failure stops the rollout")
                    // A member whose turn is over may fail just as the next one begins.
                    .filteredOn(other -> !other.get().failure().contains("after its turn"))
                    .noneMatch(other -> other.get().outcome() == Outcome.FAILED
                            && other.get().signed().equals(member.get().signed()));
            begun.add(member.id);
        }
    }

    void run(long millis) {
        long end = now + millis;
        runUntil(() -> now >= end);
    }

    void settle() {
        runUntil(() -> members.stream()
                .filter(member -> member.restartAt < now + 10_000)
                .allMatch(member -> member.gate.isEmpty()
                        && member.process.isSettled()
                        && member.process.progress().serial() == last.serial()));
    }

    void runUntil(BooleanSupplier done) {
        long end = now + 600_000;
        while (!done.getAsBoolean()) {
            if (now > end) {
                throw new AssertionError("stuck at " + rollout + ": "
                        + members.stream()
                                .map(member -> member.process == null
                                        ? "down"
                                        : member.process.progress().toString())
                                .toList());
            }
            now += 100;
            any().tick();
            for (SimulatedMember member : members) {
                if (promised != null && member.gate.isEmpty() && !member.runs(promised)) {
                    throw new AssertionError(member.id + " serves without the deployment");
                }
            }
        }
    }
}
