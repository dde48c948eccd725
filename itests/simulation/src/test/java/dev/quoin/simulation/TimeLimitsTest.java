package dev.quoin.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.env.fixture.Crash;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import dev.quoin.server.OpenedMember;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No fixed time limit or retry between members keeps a cluster from serving, if its election time-out suits its distances. */
class TimeLimitsTest {
    /** The last row has etcd's highest election time-out. Starting the cluster also requires that it decides its version. */
    @ParameterizedTest
    @CsvSource({"400, 1000", "1000, 10000", "5000, 50000"})
    void everyMemberServesWhenARoundTripOutlastsARetry(long roundTripMillis, long electionMillis) {
        DistantCluster cluster = DistantCluster.start(3, roundTripMillis, electionMillis);
        cluster.call(cluster.leader(), "LeaseGrant", "ID: 1 TTL: 200");
        for (Machine machine : cluster.members()) {
            assertThat(cluster.millisOf(() -> cluster.call(machine, "Range", "key: 'k'")))
                    .isLessThan(3 * roundTripMillis);
            assertThat(cluster.call(machine, "LeaseKeepAlive", "ID: 1")
                            .response(0, LeaseKeepAliveResponse.parser())
                            .getTTL())
                    .isEqualTo(200);
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 1000", "false, 1000", "false, 5000"})
    void aWriteIsAnsweredWhenALeadershipTransferIsAbandoned(boolean atLeader, long electionMillis) {
        DistantCluster cluster = DistantCluster.start(3, 60, electionMillis);
        Machine target = cluster.followers().get(0);
        Machine writer = atLeader ? cluster.leader() : cluster.followers().get(1);
        requireNonNull(target.process()).stop();
        cluster.send(
                cluster.leader(),
                "MoveLeader",
                "targetID: "
                        + Long.toUnsignedString(DistantCluster.member(target).id()));
        cluster.pass(10);

        assertThat(cluster.millisOf(() -> cluster.call(writer, "Put", "key: 'k'")))
                .isBetween(electionMillis - 200, electionMillis + 500);
    }

    /** A client counts the time until its next renewal from the response, which the quorum's confirmation delays. */
    @Test
    void theShortestLeasesSurviveAtEveryDistantMember() {
        DistantCluster cluster = DistantCluster.start(3, 400, 1_000);
        for (Machine home : cluster.members()) {
            new LeaseStream(cluster, home, 2, cluster::members, new Random(1)).start();
        }
        cluster.pass(20_000);

        assertThat(DistantCluster.member(cluster.leader()).leaseCount()).isEqualTo(3 * LeaseStream.LEASES);
    }

    @Test
    void oneFullDiskRaisesNoAlarmAmongDistantMembers() {
        DistantCluster cluster = DistantCluster.start(3, 1_200, 10_000);
        fillDisks(cluster, cluster.followers().subList(0, 1));
        cluster.pass(15_000);

        assertThat(DistantCluster.member(cluster.leader()).alarms()).isEmpty();
    }

    @Test
    void aSilentMemberDoesNotDelayAnAlarmThatItsAnswerCouldNotPrevent() {
        DistantCluster cluster = DistantCluster.start(3, 60, 10_000);
        requireNonNull(cluster.followers().get(0).process()).stop();
        fillDisks(cluster, cluster.members());
        cluster.pass(5_000);

        assertThat(DistantCluster.member(cluster.leader()).alarms()).isNotEmpty();
    }

    @Test
    void aStartingMemberPublishesItselfAgainToANewLeader() {
        DistantCluster cluster = DistantCluster.start(3, 60, 1_000);
        Machine former = cluster.leader();
        Machine starting = cluster.followers().get(0);
        cluster.world().network().cut(starting, former, Fault.SPLIT_ONE_WAY);
        starting.crash(Crash.KEEP_UNSYNCED, 20);
        cluster.pass(500);
        requireNonNull(former.process()).stop();
        cluster.await("another member leads", () -> cluster.leader() != former);

        assertThat(cluster.millisOf(() -> cluster.await("it serves", () -> DistantCluster.serves(starting))))
                .isLessThan(500);
    }

    @Test
    void distantFollowersOfADepartedLeaderDoNotSplitTheirVotes() {
        DistantCluster cluster = DistantCluster.start(3, 800, 8_000);
        cluster.pass(2_000);
        long departed = DistantCluster.member(cluster.leader()).id();
        List<Machine> followers = cluster.followers();
        cluster.leader().decommission();
        cluster.pass(800);
        followers.forEach(
                machine -> requireNonNull(machine.transport()).receiver.departed(departed));

        assertThat(cluster.millisOf(
                        () -> cluster.await("a leader", () -> cluster.world().leader() != null)))
                .isLessThan(3 * 800);
    }

    @Test
    void aStoppingLeaderWaitsLongEnoughForADistantSuccessor() {
        DistantCluster cluster = DistantCluster.start(3, 400, 1_000);
        Machine former = cluster.leader();
        OpenedMember stopping = DistantCluster.member(former);
        cluster.send(former, "Put", "key: 'k'");
        cluster.pass(1);
        former.stopInGoodOrder();
        cluster.await("it has stopped", () -> former.member() != stopping);

        assertThat(cluster.world().leader()).isNotNull().isNotSameAs(former);
    }

    /** Leaves so little space that the members ask the others whether to raise the alarm. */
    private static void fillDisks(DistantCluster cluster, List<Machine> machines) {
        machines.forEach(machine -> machine.disk().nearlyFull(true));
        cluster.call(cluster.leader(), "Put", "key: 'k' value: '" + "v".repeat(512 << 10) + "'");
    }
}
