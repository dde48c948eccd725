package dev.quoin.simulation;

import dev.quoin.itests.support.Seeded;
import dev.quoin.raft.RaftCores;
import dev.quoin.simulation.ListMistakes.Act;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * An operator edits the list, puts back disks, restores snapshots and forces members, at right and wrong times. No acknowledged write is
 * discarded unless a force or a restore gave it up, copies that reach each other serve one history, a majority of the list serves, and the voters come to equal the list.
 */
class OperatedListSimulationTest {
    private static final List<Act> ACTS = List.of(Act.values());

    @ParameterizedTest
    @EnumSource
    void eachActEndsWithOneHistory(Act act) throws Exception {
        run(ACTS.indexOf(act), random -> List.of(act));
    }

    /** Consecutive seeds take the acts in turn. */
    @Tag("long")
    @Seeded(
            count = 24,
            regressions = {42, 43, 45, 112, 231, 403, 450})
    void oneActEndsWithOneHistory(long seed) throws Exception {
        run(seed, random -> List.of(ACTS.get(Math.floorMod(seed, ACTS.size()))));
    }

    @Seeded(count = 2)
    void actsFollowEachOther(long seed) throws Exception {
        run(seed, random -> random.ints(4, 0, ACTS.size()).mapToObj(ACTS::get).toList());
    }

    private static void run(long seed, Function<Random, List<Act>> choice) throws Exception {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        Settings settings = new Settings(
                random.nextBoolean() ? 3 : 5,
                6,
                0,
                1,
                0,
                100,
                1_000,
                30 + random.nextInt(300),
                10,
                random.nextInt(3) > 0,
                true,
                1 << 20,
                true,
                false,
                true,
                List.of("3." + (4 + random.nextInt(4))),
                2L << 30);
        World world = new World(seed, new RaftCores(), unused -> settings);
        // They hold within one history.
        world.invariants().suspend();
        OperatedCopies copies = new OperatedCopies(world, random);
        copies.listed().forEach(machine -> copies.restart(machine, random.nextInt(1_000)));
        copies.awaitWhole();
        if (random.nextInt(3) == 0) {
            copies.enableAuthentication();
        }
        copies.writes().start();
        new ServingMajority(world, copies).start();
        ListMistakes operator = new ListMistakes(world, random, copies);
        List<Act> acts = choice.apply(random);
        for (int i = 0; i < acts.size(); i++) {
            try {
                operator.carryOut(acts.get(i));
            } catch (Violation.Found found) {
                throw new Violation.Found(
                        found.what(),
                        "after " + acts.subList(0, i + 1) + (copies.authenticates() ? " with authentication, " : ", ")
                                + found.getMessage(),
                        found);
            }
        }
    }
}
