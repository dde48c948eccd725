package dev.quoin.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.quoin.api.raft.Rafts;
import dev.quoin.itests.support.Seeds;
import dev.quoin.raft.RaftCores;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The simulation finds mistakes in Raft: what it would be worth nothing without. */
@Tag("ci")
class MutationTest {

    /** A change of the product can change what a seed does. {@code -Dseed=0..1999} then finds and prints new seeds. */
    private static final Map<Mutation, List<Long>> RECORDED = Map.of(
            Mutation.FORGETS_WHAT_IT_ACKNOWLEDGED, List.of(103L),
            Mutation.DOES_NOT_PERSIST_VOTE, List.of(8L, 32L),
            Mutation.RESTORES_OLD_SNAPSHOT, List.of(78L),
            Mutation.TRUNCATES_ONE_TOO_FEW, List.of(24L),
            Mutation.COMMITS_ENTRY_OF_EARLIER_TERM, List.of(374L),
            Mutation.READS_WITHOUT_QUORUM, List.of(154L));

    @ParameterizedTest
    @EnumSource
    void isCaughtByARecordedSeed(Mutation mutation) throws Exception {
        Rafts mutated = MutatedRafts.with(mutation);
        List<Long> seeds = Seeds.given().isEmpty()
                ? RECORDED.get(mutation)
                : Seeds.of(0).boxed().toList();
        for (long seed : seeds) {
            if (isCaught(mutation, seed, mutated)) {
                // Without the mistake the same story ends well: it is the mistake that is caught, and by what it does.
                new World(seed, new RaftCores()).run();
                System.out.printf("%s is caught by the seed %d%n", mutation, seed);
                return;
            }
        }
        fail("no seed catches %s; find one with -Dtest='MutationTest#isCaught*' -Dseed=0..1999", mutation);
    }

    private static boolean isCaught(Mutation mutation, long seed, Rafts mutated) throws Exception {
        try {
            new World(seed, mutated).run();
            return false;
        } catch (Violation.Found e) {
            return mutation.signs().contains(e.what());
        }
    }

    @Test
    void sameSeedIsTheSameStory() throws Exception {
        for (long seed = 0; seed < 5; seed++) {
            assertThat(story(seed)).isEqualTo(story(seed));
        }
    }

    private static String story(long seed) throws Exception {
        World world = new World(seed, new RaftCores());
        world.run();
        return world.scheduler().events() + " " + world.network().sent() + " "
                + world.history().calls();
    }
}
