package dev.quoin.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.api.server.Caller;
import dev.quoin.env.fixture.Crash;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeResponse;
import dev.quoin.rpc.etcdserverpb.MemberAddRequest;
import dev.quoin.rpc.etcdserverpb.MemberAddResponse;
import dev.quoin.rpc.etcdserverpb.MemberRemoveRequest;
import dev.quoin.rpc.etcdserverpb.MemberRemoveResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What copies with {@code --members} do, and refrain from, in situations that random faults do not produce. */
class MemberListScenariosTest extends ListScenarios {

    @Test
    void aMajorityDoesNotBootstrapWhileANameDoesNotResolve() {
        create(3);
        copy(2).address().resolves(false);
        copies.start(() -> 0);
        copies.pass(2 * MINUTE);
        assertThat(copies.machines()).allMatch(machine -> machine.member() == null);
        assertThat(copy(0).search().waitingFor()).contains("m3 at http://m3:2380");

        copy(2).address().resolves(true);
        copies.awaitAllVoting();
        assertNothingIsWrittenForAMinute();
    }

    @Test
    void copiesWithDifferentListsDoNotBootstrap() {
        create(3);
        copy(0).commission(Copies.flags(copies.machines().subList(0, 2)), 0);
        copy(1).commission(Copies.flags(copies.machines()), 0);
        copy(2).commission(Copies.flags(copies.machines()), 0);
        copies.pass(MINUTE);
        assertThat(copies.machines())
                .allMatch(machine -> machine.search().waitingFor().contains("the same --members"));
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void afterAMajorityHasLostItsDisksAllWaitForTheStepThatTheyName(int size) throws IOException {
        start(size, Map.of());
        long seen = put("seen").join().getHeader().getRevision();
        copies.pass(1_000);
        copies.machines().subList(size / 2, size).forEach(machine -> machine.loseDisk(100));
        copies.pass(2 * MINUTE);
        assertThat(copy(size - 1).search().waitingFor()).contains("touch " + FORCE + "' on m1,");
        assertThat(first().membershipProblem()).contains("touch " + FORCE);

        copy(0).disk().create(FORCE).close();
        copy(size - 1).disk().create(FORCE).close();
        assertAllHaveTheData();
        assertThat(copies.machines()).noneMatch(machine -> machine.disk().exists(FORCE));
        long raised = put("after").join().getHeader().getRevision();
        assertThat(raised).isGreaterThan(seen + 1_000_000);
        assertThat(put(copy(size - 1), "joined").join().getHeader().getRevision())
                .isEqualTo(raised + 1);
    }

    @Test
    void membersThatExpectAClusterBootstrapOnlyOnceAndWhenTheyAreTold() throws IOException {
        Path request = Path.of("/data/member/snap/bootstrap");
        create(3);
        Map<String, Object> flags = new HashMap<>(Copies.flags(copies.machines()));
        flags.put("initial$_$cluster$_$state", "existing");
        copies.machines().forEach(machine -> machine.commission(flags, 0));
        assertThatAllWaitForTheCommand();

        copy(1).touch(request);
        copies.awaitAllVoting();
        assertThat(put("kept")).isCompleted();
        assertThat(copy(1).disk().exists(request)).isFalse();
        copy(1).loseDisk(100);
        assertAllHaveTheData();

        copies.machines().forEach(machine -> machine.loseDisk(100));
        assertThatAllWaitForTheCommand();
    }

    private void assertThatAllWaitForTheCommand() {
        copies.pass(MINUTE);
        for (Machine machine : copies.machines()) {
            assertThat(machine.member()).isNull();
            assertThat(machine.search().waitingFor()).contains("'quoin bootstrap --data-dir /data/'");
        }
    }

    @Test
    void aMemberRefusesWhatALaggingOneSendsToItsFormerSelf() {
        start(3, Map.of());
        Message late = Message.of(MessageType.HEARTBEAT, copy(2).member().id(), first().id(), 99);
        copy(2).loseDisk(100);
        copies.awaitAllVoting();
        assertThat(copy(2).transport().receiver.received(late)).isFalse();
        assertThatThrownBy(copy(2).transport().receiver.snapshotSink(late, "")::finish)
                .hasMessageContaining("for another member");
    }

    @Test
    void withoutAMajorityNothingChangesAndTheWarningHasTheCommand() {
        start(3, Map.of());
        String id = Long.toHexString(copy(2).member().id());
        copy(0).crash(Crash.KEEP_UNSYNCED);
        copy(0).commission(Copies.flags(copies.machines().subList(0, 2)), 0);
        copies.awaitAllVoting();
        copy(2).decommission();
        assertNothingIsWrittenForAMinute();
        assertThat(first().membershipWarning())
                .contains("'etcdctl --endpoints http://m", "member remove " + id + "'")
                .doesNotContain("m3:2379");
    }

    @Test
    void twoShortRestartsAreNotThirtySecondsOfSilence() {
        start(4, Map.of());
        for (Machine machine : copies.machines().subList(0, 3)) {
            machine.crash(Crash.KEEP_UNSYNCED);
            machine.commission(Copies.flags(copies.machines().subList(0, 3)), 0);
            copies.awaitAllVoting();
        }
        Set<Long> ids = first().members(false);
        for (int i = 0; i < 4; i++) {
            copy(3).crash(Crash.KEEP_UNSYNCED, 20_000);
            copies.pass(27_000);
        }
        assertThat(first().members(false)).isEqualTo(ids);
    }

    @Test
    void anUnlistedVoterIsNamedAndStaysWhileItRuns() {
        start(5, Map.of());
        for (Machine machine : copies.machines().subList(0, 4)) {
            machine.crash(Crash.KEEP_UNSYNCED);
            machine.commission(Copies.flags(copies.machines().subList(0, 4)), 0);
            copies.awaitAllVoting();
        }
        assertNothingIsWrittenForAMinute();
        assertThat(first().membershipWarning()).contains("(m5, ", "--members does not list");

        copy(4).decommission();
        copies.pass(25_000);
        assertThat(first().members()).hasSize(5);
        copies.await("the removal", () -> first().members().size() == 4);
        copies.pass(1_000);
        assertThat(first().membershipWarning()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClusterWithAQuorumIsNotForced(boolean restarts) throws IOException {
        start(3, Map.of());
        Set<Long> ids = first().members(false);
        copy(0).disk().create(FORCE).close();
        if (restarts) {
            copy(0).crash(Crash.KEEP_UNSYNCED);
        }
        copies.pass(MINUTE);
        assertThat(first().members(false)).isEqualTo(ids);
        assertThat(copy(0).disk().exists(FORCE)).isFalse();
    }

    @Test
    void aMemberThatAnOperatorRemovedStaysOut() {
        start(3, Map.of());
        MemberRemoveRequest removal =
                MemberRemoveRequest.newBuilder().setID(copy(2).member().id()).build();
        this.<MemberRemoveResponse>call(reply -> first().cluster().remove(Caller.LOCAL, removal, reply))
                .join();
        assertNothingIsWrittenForAMinute();
        assertThat(copy(2).removed()).isTrue();
        assertThat(first().members()).hasSize(2);
    }

    @Test
    void aDiskThatReturnsAfterItsMemberWasReplacedIsSetAside() throws IOException {
        start(3, Map.of());
        long former = copy(2).member().id();
        Runnable mount = copy(2).unmountDisk();
        copies.awaitAllVoting();
        mount.run();
        assertAllHaveTheData();
        assertThat(copy(2).member().id()).isNotEqualTo(former);
        assertThat(copy(2).disk().exists(Path.of("/data/member.set-aside/wal"))).isTrue();
    }

    @Test
    void aRunningMemberIsNotReplacedByAProcessWithItsName() {
        start(3, Map.of());
        Map<String, Object> flags = new HashMap<>(Copies.flags(copies.machines()));
        flags.put("name", "m3");
        copy(3).commission(flags, 0);
        assertNothingIsWrittenForAMinute();
        assertThat(copy(3).search().waitingFor()).contains("has this member's name, and is running");

        long id = copy(2).member().id();
        copy(2).crash(Crash.KEEP_UNSYNCED, 20_000);
        copies.pass(MINUTE);
        assertThat(first().members(false)).contains(id);
    }

    @Test
    void anAbandonedLearnerIsRemovedAndJoinsAgainWhenItReturns() throws IOException {
        start(5, Map.of());
        copy(4).loseDisk(100);
        copies.await("the learner starts", () -> copy(4).member() != null);
        copy(4).crash(Crash.KEEP_UNSYNCED, (int) (2 * MINUTE));
        copy(3).loseDisk(100);
        copies.pass(MINUTE);
        assertThat(Copies.votes(copy(3))).isTrue();
        assertAllHaveTheData();
    }

    @Test
    void anOperatorsLearnerIsNotRemovedAndKeepsNobodyOut() {
        start(3, Map.of());
        MemberAddRequest addition = MemberAddRequest.newBuilder()
                .setIsLearner(true)
                .addPeerURLs("http://standby:2380")
                .build();
        this.<MemberAddResponse>call(reply -> first().cluster().add(Caller.LOCAL, addition, reply))
                .join();
        Set<Long> learners = first().members(true);
        copy(2).loseDisk(100);
        copies.await("its vote", () -> Copies.votes(copy(2)));
        assertNothingIsWrittenForAMinute();
        assertThat(first().members(false)).contains(copy(2).member().id());
        assertThat(first().members(true)).isEqualTo(learners);
    }

    /** The learner might run a release that refuses a second one. */
    @Test
    void anOperatorsLearnerThatIsDownKeepsNobodyOut() throws IOException {
        start(3, Map.of());
        Machine standby = copy(3);
        MemberAddRequest addition = MemberAddRequest.newBuilder()
                .setIsLearner(true)
                .addPeerURLs(standby.peerUrl())
                .build();
        this.<MemberAddResponse>call(reply -> first().cluster().add(Caller.LOCAL, addition, reply))
                .join();
        standby.commission(
                world.machines().subList(0, 4).stream()
                        .map(machine -> machine.name() + "="
                                + (machine == standby
                                        ? machine.peerUrl()
                                        : machine.address().namedUrl()))
                        .collect(Collectors.joining(",")),
                "existing");
        copies.pass(10_000);
        assertThat(standby.member().holds("kept")).isTrue();
        standby.decommissionKeepingDisk();

        copy(2).loseDisk(100);
        copies.await("its vote", () -> Copies.votes(copy(2)));
        assertThat(copy(2).member().holds("kept")).isTrue();
        assertThat(first().members(false)).hasSize(3).contains(copy(2).member().id());
        assertThat(first().members(true)).hasSize(1);
    }

    @Test
    void aMemberThatNobodyCanReachIsNotReady() {
        start(3, Map.of());
        copy(2).address().resolves(false);
        copy(2).crash(Crash.KEEP_UNSYNCED);
        copies.pass(MINUTE);
        assertThat(copy(2).member().membershipProblem()).isEqualTo("no other member connects to http://m3:2380");
    }

    @Test
    void aClusterAdoptsTheListAndGrowsByALongerOne() throws IOException {
        create(3);
        world.startMembers();
        copies.awaitAllVoting();
        put("kept").join();
        Set<Long> ids = first().members(false);
        for (Machine machine : copies.machines()) {
            machine.crash(Crash.KEEP_UNSYNCED);
            machine.commission(Copies.flags(copies.machines()), 0);
            copies.awaitAllVoting();
        }
        assertThat(first().members(false)).isEqualTo(ids);
        copy(0).loseDisk(100);
        assertAllHaveTheData();

        copy(3).commission(Copies.flags(world.machines()), 0);
        copies.await("the fourth copy votes", () -> Copies.votes(copy(3)));
    }

    private void fill(IntFunction<String> keys) {
        for (int i = 0; !put(keys.apply(i)).isCompletedExceptionally(); i++) {
            assertThat(i).isLessThan(1_000);
        }
    }

    @Test
    void aFollowerAdmitsACopyWhileTheLeaderLacksTheListAndDemandsAToken() {
        create(3);
        DistantCluster cluster = new DistantCluster(world);
        Machine leader = cluster.leader();
        cluster.enableAuthentication();
        for (Machine follower : cluster.followers()) {
            follower.crash(Crash.KEEP_UNSYNCED);
            follower.commission(Copies.flags(copies.machines()), 0);
            copies.awaitAllVoting();
        }
        cluster.followers().get(0).loseDisk(100);
        copies.awaitAllVoting();
        assertThat(world.leader()).isSameAs(leader);
    }

    @Test
    void nospaceStaysWhileTheLiveKeysNearlyFillTheStore() {
        start(3, Map.of("quota$_$backend$_$bytes", 40_000L));
        IntStream.range(0, 192).forEach(i -> put("new" + i).join());
        assertThat(put("large".repeat(1_000))).isCompletedExceptionally();
        assertNothingIsWrittenForAMinute();
        assertThat(first().alarms()).isNotEmpty();
    }

    @Test
    void nospaceEndsByItselfWhenThereIsRoom() {
        start(3, Map.of("quota$_$backend$_$bytes", 20_000L));
        fill(i -> "overwritten");
        copies.pass(5_000);
        assertThat(first().alarms()).isEmpty();

        fill(i -> "new" + i);
        assertNothingIsWrittenForAMinute();
        assertThat(first().alarms()).isNotEmpty();
        DeleteRangeRequest deletion = DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("new1"))
                .setRangeEnd(ByteString.copyFromUtf8("nex"))
                .build();
        this.<DeleteRangeResponse>call(reply -> first().keyValues().deleteRange(Caller.LOCAL, deletion, reply))
                .join();
        copies.pass(10_000);
        assertThat(put("more")).isCompleted();
    }

    @Test
    void aChosenRetentionIsKeptUnderNospaceAndAHalfFullMemberWarns() {
        start(3, Map.of("quota$_$backend$_$bytes", 20_000L, "auto$_$compaction$_$retention", "0"));
        copies.pass(2_000);
        assertThat(first().growthWarning()).isEmpty();
        IntStream.range(0, 55).forEach(i -> put("overwritten").join());
        copies.pass(2_000);
        assertThat(first().growthWarning()).contains("56 % full", "--auto-compaction-retention");

        fill(i -> "overwritten");
        copies.pass(MINUTE);
        assertThat(first().alarms()).isNotEmpty();
        assertThat(first().store().compactRevision()).isNotPositive();
    }
}
