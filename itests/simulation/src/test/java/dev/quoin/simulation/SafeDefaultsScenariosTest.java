package dev.quoin.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.env.fixture.Crash;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With default settings, copies with {@code --members} give no stranger their data, found no second cluster, and delete no history. */
class SafeDefaultsScenariosTest extends ListScenarios {
    private static final Map<String, Object> SMALL = Map.of("quota$_$backend$_$bytes", 20_000L);

    private Map<String, Object> listing(int count, Map<String, Object> more) {
        Map<String, Object> flags = new HashMap<>(Copies.flags(world.machines().subList(0, count)));
        flags.putAll(more);
        return flags;
    }

    private void restart(Machine machine, Map<String, Object> flags) {
        machine.crash(Crash.KEEP_UNSYNCED);
        machine.commission(flags, 0);
        passWithTwoClusters(10_000);
    }

    private void passWithTwoClusters(long millis) {
        long end = world.scheduler().nowMillis() + millis;
        world.scheduler().afterMillis(millis, () -> {});
        world.runUntil(
                () -> world.scheduler().nowMillis() >= end, 2 * millis, Violation.NOT_WHOLE_IN_TIME, "time passes");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withAuthenticationAnUnlistedCopyWaitsUntilTheMajorityListsIt(boolean hasJoinedBefore) throws IOException {
        create(3);
        DistantCluster cluster = new DistantCluster(world, () -> copies.start(() -> 0));
        if (hasJoinedBefore) {
            copy(3).commission(listing(4, Map.of()), 0);
            copies.await("it follows", () -> Copies.votes(copy(3)));
        }
        cluster.enableAuthentication();
        if (!hasJoinedBefore) {
            copy(3).commission(listing(4, Map.of()), 0);
        }
        copies.pass(10_000);
        assertNothingIsWrittenForAMinute();
        assertThat(first().members()).hasSize(3);
        assertThat(copy(3).search().waitingFor()).contains("has authentication", "m4=http://m4:2380");
        restart(copy(0), listing(4, Map.of()));
        restart(copy(1), listing(4, Map.of()));
        copies.await("its vote", () -> first().members(false).size() == 4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFounderThatLosesItsDiskDuringGrowthYieldsToItsFollowers(boolean callLate) throws IOException {
        create(3);
        copy(0).commission(listing(1, Map.of()), 0);
        copies.await("the cluster", () -> Copies.votes(copy(0)));
        List<Machine> followers = copies.machines().subList(1, 3);
        followers.forEach(machine -> machine.commission(listing(3, Map.of()), 0));
        copies.await("the followers", () -> followers.stream().allMatch(Copies::votes));
        put("kept").join();
        copies.pass(1_000);
        world.invariants().suspend();
        copy(0).loseDisk(5_000);
        if (callLate) {
            world.network().isolate(copy(0), copies.machines(), Fault.ISOLATION);
            passWithTwoClusters(15_000);
            assertThat(Copies.votes(copy(0))).isTrue();
            world.network().heal();
        }
        passWithTwoClusters(20_000);
        copies.pass(MINUTE);
        assertThat(copy(0).search().waitingFor()).contains("probably lost its disk", "touch " + FORCE + "' on m2");
        copy(1).touch(FORCE);
        copies.pass(MINUTE);
        assertThat(first()).isNull();
        restart(copy(0), listing(3, Map.of()));
        assertAllHaveTheData();
    }

    private boolean compactsWhenFull() {
        for (int i = 0; !put("overwritten").isCompletedExceptionally(); i++) {
            assertThat(i).isLessThan(1_000);
        }
        copies.pass(MINUTE);
        return first().store().compactRevision() > 0;
    }

    @Test
    void aClusterThatMovesToTheListKeepsItsHistory() {
        create(3);
        world.startMembers();
        copies.awaitAllVoting();
        put("kept").join();
        copies.machines().forEach(machine -> restart(machine, listing(3, SMALL)));
        assertThat(compactsWhenFull()).isFalse();
    }

    @Test
    void aClusterThatWasFoundedWithTheListCompactsWithoutItToo() {
        start(3, SMALL);
        copies.machines().forEach(machine -> restart(machine, SMALL));
        assertThat(compactsWhenFull()).isTrue();
        assertThat(first().alarms()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHostCompactsOnlyAStoreWithoutEarlierHistory(boolean hasHistory) {
        create(1);
        world.startMembers();
        copies.awaitAllVoting();
        if (hasHistory) {
            put("kept").join();
        }
        Map<String, Object> hosted = new HashMap<>(SMALL);
        hosted.put("standalone", false);
        restart(copy(0), hosted);
        assertThat(compactsWhenFull()).isEqualTo(!hasHistory);
    }
}
