package dev.quoin.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Seeded;
import dev.quoin.raft.RaftCores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * One member was down and another gets an older disk back, so that only the third has some acknowledged writes. The two go on without it.
 * When it returns, it must keep its data and say that it has another history, and the two must serve. That holds after a restart of all too.
 */
class ForgottenWritesSimulationTest extends ListScenarios {
    @Seeded(count = 4, regressions = 3)
    void theOnlyHolderOfWritesKeepsThemAndIsNotCalledCorrupt(long seed) throws Exception {
        forgetWrites(seed);
        copy(0).loseDisk(100);
        copies.awaitAllVoting();
    }

    @Test
    void aForceChoosesTheHoldersHistory() throws Exception {
        forgetWrites(3);
        List.of(copy(1), copy(2)).forEach(other -> other.loseDisk(100));
        copy(0).touch(FORCE);
        copies.awaitAllVoting();
        assertThat(copy(1).member().holds("pear19")).isTrue();
    }

    /** The forced member has the higher revision, so it seems to have all writes. */
    @Test
    void aForceOfTheOtherHistoryLeavesTheHoldersWritesWhereNothingReplacesThem() throws Exception {
        forgetWrites(3);
        write(copy(1), "quince", 30);
        copy(2).loseDisk(100);
        copy(1).touch(FORCE);
        copies.awaitAllVoting();
        assertThat(copy(0).disk().exists(Path.of("/data/member.given-up-1/wal")))
                .isTrue();
    }

    private void forgetWrites(long seed) throws IOException {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        world = new World(
                seed, new RaftCores(), unused -> Settings.plain(3, 1_000, random.nextBoolean() ? "3.4" : "3.5"));
        world.invariants().suspend();
        copies = new Copies(world);
        Map<String, Object> flags = new HashMap<>(Copies.flags(copies.machines()));
        flags.put("pre$_$vote", Boolean.toString(random.nextBoolean()));
        copies.machines().forEach(machine -> machine.commission(flags, 0));
        copies.awaitAllVoting();
        Machine holder = copy(0);
        List<Machine> others = List.of(copy(1), copy(2));

        DiskImage older = copy(2).copyDisk();
        copy(1).decommissionKeepingDisk();
        for (int elections = random.nextInt(3); elections > 0; elections--) {
            holder.decommissionKeepingDisk();
            holder.commission(flags, 3_000);
            copies.pass(10_000);
        }
        write(holder, "pear", 20);
        holder.decommissionKeepingDisk();
        copy(2).decommissionKeepingDisk();
        copy(2).mount(older);
        others.forEach(machine -> machine.commission(flags, 0));
        write(copy(1), "plum", 1 + random.nextInt(40));

        holder.commission(flags, 0);
        assertThatItStandsApart(holder, others);
        copies.machines().forEach(Machine::decommissionKeepingDisk);
        copies.machines().forEach(machine -> machine.commission(flags, 0));
        assertThatItStandsApart(holder, others);
    }

    private void assertThatItStandsApart(Machine holder, List<Machine> others) throws IOException {
        copies.pass(2 * MINUTE);
        assertThat(holder.member().membershipProblem()).as("%s", world).contains("another history than its cluster");
        assertThat(holder.member().fenceReason()).isEmpty();
        assertThat(holder.member().holds("pear19")).isTrue();
        assertThat(OperatedCopies.serves(holder)).isFalse();
        for (Machine machine : others) {
            assertThat(put(machine, "fig")).isCompleted();
            assertThat(machine.member().membershipProblem()).isEmpty();
        }
    }

    private void write(Machine through, String prefix, int count) {
        copies.pass(10_000);
        for (int i = 0; i < count; i++) {
            assertThat(put(through, prefix + i)).isCompleted();
        }
        copies.pass(1_000);
    }
}
