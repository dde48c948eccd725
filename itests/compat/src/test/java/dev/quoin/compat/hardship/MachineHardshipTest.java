package dev.quoin.compat.hardship;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Troubles of the members' disks, processes and clocks. Each befalls those members for which it is hardest;
 * {@code HardshipSimulationTest} has it at a follower, at the leader and at all members.
 */
@Tag("long")
@Isolated
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MachineHardshipTest {

    private static TroubledCluster cluster;
    private static Troubles troubles;

    @BeforeAll
    static void prepare(@TempDir Path directory) throws IOException {
        cluster = new TroubledCluster(directory, "--quota-backend-bytes=" + Rewriting.QUOTA_BYTES);
        troubles = new Troubles(cluster);
        cluster.mountVolumes();
    }

    @BeforeEach
    void begin() throws IOException {
        cluster.beginTest();
    }

    @AfterEach
    void end() throws IOException, InterruptedException {
        cluster.endTest();
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    @Test
    void allServeOnSlowDisksAndTheSurvivorsElectALeader() throws IOException {
        for (Server member : cluster.members()) {
            troubles.slowSyncs(member);
        }
        cluster.requireServing(cluster.members(), Served.ALL_BUT_HEALTH);
        Server leader = cluster.leader();
        leader.kill();
        cluster.requireServing(cluster.peersOf(leader), Served.ALL_BUT_HEALTH);
        cluster.repair(leader);
    }

    @Test
    void allServeOnNearlyFullDisks() throws IOException {
        for (int mebibytes : List.of(150, 20)) {
            for (Server member : cluster.members()) {
                troubles.disk(member).leaveFree(mebibytes);
            }
            cluster.requireServing(cluster.members());
        }
    }

    @Test
    void theOthersServeBesideALeaderWithAFullDisk() throws IOException {
        Server leader = cluster.leader();
        troubles.disk(leader).fill();
        Troubles.growStore(cluster.peersOf(leader).getFirst());
        cluster.requireServing(cluster.peersOf(leader));
        cluster.restart(leader);
        cluster.requireServing(cluster.peersOf(leader));
        cluster.repair(leader);
    }

    /** Equal disks usually fill together. */
    @Test
    void allRecoverFromFullDisks() throws IOException {
        for (Server member : cluster.members()) {
            troubles.disk(member).fill();
        }
        Troubles.growStore(cluster.leader());
        for (Server member : cluster.members()) {
            member.awaitLine("the disk is running out of space");
        }
        for (Server member : cluster.members()) {
            member.kill();
        }
        for (Server member : cluster.members()) {
            cluster.repair(member);
        }
    }

    @Test
    void aLeaderWhoseDiskBecomesReadOnlyStopsAndTheOthersServe() throws IOException {
        Server leader = cluster.leader();
        troubles.failingWrites(leader);
        assertThat(leader.awaitExit()).isNotZero();
        cluster.requireServing(cluster.peersOf(leader));
        troubles.disk(leader).makeReadOnly();
        assertThat(leader.launch().awaitExit()).isNotZero();
        cluster.repair(leader);
    }

    /** etcd keeps its files open, and so serves until it is restarted. */
    @Test
    void aMemberWhoseStoreIsUnreadableServesUntilItsRestart() throws IOException {
        Server follower = cluster.follower();
        troubles.disk(follower).makeStoreUnreadable();
        cluster.requireServing(cluster.members());
        follower.kill();
        troubles.disk(follower).makeStoreUnreadable();
        cluster.restart(follower);
        cluster.requireServing(cluster.peersOf(follower));
        cluster.repair(follower);
    }

    @Test
    void theOthersServeBesideAPausedLeader() throws IOException {
        Server leader = cluster.leader();
        troubles.pause(leader);
        cluster.requireServing(cluster.peersOf(leader));
    }

    /** After the troubles of disks, because it leaves the store nearly full. */
    @Test
    @Order(Order.DEFAULT + 1)
    void steadyRewritingAtNinetyPercentOfTheQuotaRaisesNoAlarm() {
        Rewriting.run(cluster.members());
    }

    /** Last, because the member keeps its library for faked clocks. */
    @Test
    @Order(Order.DEFAULT + 2)
    void allServeAndNoLeaseEndsWhenTheLeadersClockJumps() throws IOException {
        Server member = cluster.follower();
        troubles.restartWithFakedClock(member);
        cluster.moveLeaderTo(member);
        for (int days : List.of(8, -8)) {
            troubles.clockJump(member, days);
            cluster.requireServing(cluster.members());
        }
    }
}
