package dev.quoin.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.env.DiskFile;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.api.server.Caller;
import dev.quoin.env.fixture.Crash;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseGrantResponse;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import dev.quoin.server.bootstrap.InitialCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What copies with {@code --members} do when a force or a restore has given them different histories. */
class TwoHistoriesScenariosTest extends ListScenarios {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void twoForcedSurvivorsBecomeOneClusterUnlessBothHaveTakenWrites(boolean bothWrite) throws IOException {
        start(5, Map.of());
        copies.pass(1_000);
        copies.machines().subList(2, 5).forEach(machine -> machine.loseDisk(60_000));
        copy(0).touch(FORCE);
        copy(1).touch(FORCE);
        world.network().isolate(copy(0), copies.machines(), Fault.ISOLATION);
        world.invariants().suspend();
        copies.pass(30_000);
        long revision = put(copy(1), "second").join().getHeader().getRevision();
        if (bothWrite) {
            put(copy(0), "first").join();
        }
        world.network().heal();
        if (bothWrite) {
            copies.pass(MINUTE);
            assertThat(first().membershipProblem())
                    .contains(
                            "another cluster than that of m2",
                            "m1 at http://m1:2380 with cluster ID",
                            "m2 at http://m2:2380 with cluster ID",
                            "and revision " + revision,
                            "'echo given-up > /data/member/snap/departure'");
            assertThat(copies.machines()).noneMatch(OperatedCopies::serves);
            assertThat(first().holds("first")).isTrue();
            assertThat(copy(4).search().waitingFor()).contains("different clusters");

            copy(1).crash(Crash.KEEP_UNSYNCED, 20_000);
            copies.pass(15_000);
            assertThat(OperatedCopies.serves(copy(0)))
                    .as("while the other history is only silent")
                    .isFalse();
            giveUp(copy(0));
        }
        assertAllHaveTheData();
        assertThat(copy(0).disk().exists(Path.of("/data/member.given-up-1/wal")))
                .isEqualTo(bothWrite);
        assertThat(first().holds("second")).isTrue();
    }

    private static void giveUp(Machine machine) throws IOException {
        try (DiskFile departure = machine.disk().create(Path.of("/data/member/snap/departure"))) {
            departure.write(ByteBuffer.wrap("given-up\n".getBytes(UTF_8)), 0);
        }
        machine.crash(Crash.KEEP_UNSYNCED, 100);
    }

    /** Each side of two histories prints the command that gives up its own data. */
    @Test
    void membersThatHaveAllGivenUpTheirDataFoundNoEmptyCluster() throws IOException {
        start(2, Map.of());
        world.invariants().suspend();
        giveUp(copy(0));
        giveUp(copy(1));
        copies.pass(MINUTE);

        assertThat(copies.machines()).noneMatch(OperatedCopies::serves);
        assertThat(copy(0).search().waitingFor()).contains("/data/member.given-up-");
    }

    @Test
    void aSurvivorWithWritesThatTheForcedMemberLacksKeepsThem() throws IOException {
        start(3, Map.of());
        copies.pass(1_000);
        world.network().isolate(copy(0), copies.machines(), Fault.ISOLATION);
        world.invariants().suspend();
        copies.pass(10_000);
        put(copy(1), "newer").join();
        copy(2).loseDisk(100);
        copy(0).touch(FORCE);
        copies.pass(20_000);
        world.network().heal();
        copies.pass(MINUTE);

        assertThat(Copies.votes(copy(2))).isTrue();
        assertThat(first().membershipWarning()).contains("the data of m2 is of another cluster");
        assertThat(copy(1).member().holds("newer")).isTrue();
        assertThat(OperatedCopies.serves(copy(1))).isFalse();
        assertThat(copy(1).removed()).isFalse();
    }

    /** Release 1.3.0 leaves no record of a force, so only their own quorum tells the others that they were not removed. */
    @Test
    void aQuorumStaysBesideAMemberThatAnEarlierReleaseHasForced() throws IOException {
        start(3, Map.of());
        Set<Long> ids = first().members(false);
        world.network().isolate(copy(0), copies.machines(), Fault.ISOLATION);
        world.invariants().suspend();
        copy(0).touch(FORCE);
        copies.pass(30_000);
        put("alone").join();
        copy(0).disk().delete(Path.of("/data/member/snap/forks"));
        copy(0).crash(Crash.KEEP_UNSYNCED, 100);
        world.network().heal();
        copies.pass(MINUTE);

        assertThat(copy(1).member().members(false)).isEqualTo(ids);
        assertThat(copies.machines()).noneMatch(Machine::removed);
        assertThat(OperatedCopies.serves(copy(0))).isFalse();
        assertThat(put(copy(1), "more")).isCompleted();
    }

    @Test
    void aForcedMemberThatIsCutOffDoesNotFollowALeaderThatTheOthersAddedSince() throws IOException {
        start(5, Map.of());
        world.invariants().suspend();
        List<Machine> forcedSide = List.of(copy(0), copy(1));
        List<Machine> others = copies.machines().subList(2, 5);
        forcedSide.forEach(one -> others.forEach(other -> {
            world.network().cut(one, other, Fault.ISOLATION);
            world.network().cut(other, one, Fault.ISOLATION);
        }));
        copy(0).touch(FORCE);
        copies.await(
                "the forced member has company",
                () -> first() != null && first().members(false).size() == 2);
        copies.pass(2_000);
        copy(0).crash(Crash.KEEP_UNSYNCED, 100);
        copies.await("its restart", () -> first() != null);
        Message heartbeat = Message.of(MessageType.HEARTBEAT, first().id(), 4711, 99);

        assertThat(copy(0).transport().receiver.received(heartbeat)).isFalse();
    }

    private void restore(Machine machine, DiskImage snapshot, String members) throws Exception {
        InitialCluster cluster = InitialCluster.of(machine.name(), members, List.of(machine.peerUrl()), "etcd-cluster");
        machine.decommission();
        machine.mount(snapshot.restored(cluster, machine.clock()));
        machine.commission(Copies.flags(copies.machines()), 0);
    }

    /** Time passes without the check that there is only one cluster. */
    private void runFor(long millis, BooleanSupplier never) {
        long end = world.scheduler().nowMillis() + millis;
        world.runUntil(
                () -> never.getAsBoolean() || world.scheduler().nowMillis() >= end,
                millis + 1_000,
                Violation.NOT_WHOLE_IN_TIME,
                "time passes");
        assertThat(never.getAsBoolean()).isFalse();
    }

    @Test
    void aMinorityOfTheListAsksTheOthersBeforeItServes() throws Exception {
        start(3, Map.of());
        world.invariants().suspend();
        restore(copy(0), copy(0).copyDisk(), "m1=http://m1:2380");

        runFor(10_000, () -> OperatedCopies.serves(copy(0)));
        assertThat(first().membershipProblem()).contains("another cluster than that of m2, m3");
    }

    @Test
    void leasesDoNotExpireOnAMemberThatIsApart() throws Exception {
        start(3, Map.of());
        world.invariants().suspend();
        LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(10).build();
        this.<LeaseGrantResponse>call(reply -> first().leases().grant(Caller.LOCAL, grant, reply))
                .join();
        restore(copy(0), copy(0).copyDisk(), "m1=http://m1:2380");

        runFor(30_000, () -> false);
        assertThat(first().leaseCount()).isOne();
        assertThat(copy(1).member().leaseCount()).isZero();
    }

    @Test
    void aSecondRestoreWithTheSameIdsDoesNotJoinTheRunningCluster() throws Exception {
        start(3, Map.of());
        world.invariants().suspend();
        String members = "m1=http://m1:2380,m2=http://m2:2380,m3=http://m3:2380";
        DiskImage earlier = copy(0).copyDisk();
        put("later").join();
        DiskImage later = copy(0).copyDisk();
        copies.machines().forEach(Machine::decommission);
        for (Machine machine : copies.machines()) {
            restore(machine, earlier, members);
        }
        copies = new Copies(world);
        assertAllHaveTheData();

        restore(copy(0), later, members);
        runFor(20_000, () -> first() != null);

        copies.machines().forEach(Machine::decommissionKeepingDisk);
        restore(copy(0), later, members);
        copies.pass(5_000);
        copies.machines().forEach(machine -> machine.commission(Copies.flags(copies.machines()), 0));
        runFor(20_000, () -> first() != null && first().applied() > 3);

        restore(copy(0), earlier, members);
        assertAllHaveTheData();
    }

    @Test
    void membersThatReturnTogetherAfterAForceKeepItsWrites() throws IOException {
        start(3, Map.of());
        world.invariants().suspend();
        copies.pass(5_000);
        copy(0).decommissionKeepingDisk();
        copy(1).crash(Crash.KEEP_UNSYNCED, 100);
        copies.pass(15_000);
        copies.machines().forEach(Machine::decommissionKeepingDisk);
        copy(0).touch(FORCE);
        copy(0).commission(Copies.flags(copies.machines()), 0);
        copies.pass(30_000);
        put("forced").join();

        // They elect a leader before their first round of questions.
        Map<String, Object> flags = new HashMap<>(Copies.flags(copies.machines()));
        flags.putAll(Map.of("election$_$timeout", 200L, "heartbeat$_$interval", 20L));
        copies.machines().forEach(machine -> machine.commission(flags, 0));
        assertAllHaveTheData();
        assertThat(copy(2).member().holds("forced")).isTrue();
    }

    @Test
    void copiesThatWereRestoredUnderTheirOwnNamesBecomeOneCluster() throws Exception {
        start(3, Map.of());
        world.invariants().suspend();
        DiskImage snapshot = copy(0).copyDisk();
        for (Machine machine : copies.machines()) {
            restore(machine, snapshot, machine.name() + "=" + machine.peerUrl());
            runFor(10, () -> false);
        }
        runFor(30_000, () -> false);

        copies = new Copies(world);
        assertAllHaveTheData();
    }

    @Test
    void aMemberThatIsApartGivesItsStatusWithoutALeader() throws Exception {
        start(3, Map.of());
        world.invariants().suspend();
        restore(copy(0), copy(0).copyDisk(), "m1=http://m1:2380,x=http://x:2380,y=http://y:2380");
        runFor(10_000, () -> OperatedCopies.serves(copy(0)));

        Answer<StatusResponse> status = new Answer<>();
        first().gated().status(Caller.ANONYMOUS, StatusRequest.getDefaultInstance(), status);
        assertThat(status).isCompleted();
    }

    @Test
    void noEmptyClusterIsBootstrappedBesideDataThatWasSetAside() throws IOException {
        create(3);
        copy(0).commission(Copies.flags(copies.machines()), 0);
        copies.pass(1_000);
        copy(0).disk().createDirectories(Path.of("/data/member.set-aside"));
        copies.start(() -> 0);
        copies.pass(MINUTE);
        assertThat(copy(0).search().waitingFor()).contains("/data/member.set-aside");
        assertThat(copies.machines()).allMatch(machine -> machine.member() == null);

        copy(0).disk().delete(Path.of("/data/member.set-aside"));
        copies.awaitAllVoting();
    }
}
