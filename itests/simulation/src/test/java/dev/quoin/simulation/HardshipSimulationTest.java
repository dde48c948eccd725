package dev.quoin.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.Caller;
import dev.quoin.env.fixture.Crash;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.CompactionResponse;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The hardships that a simulation can run. Each expects what etcd does in the package {@code hardship} of
 * {@code itests/compat}, where it also needs no more than the restart of ended members to recover.
 */
@Tag("ci")
class HardshipSimulationTest {

    private static final long SEED = 1;
    private static final long PLENTY_BYTES = 2L << 30;
    private static final long SMALL_QUOTA_BYTES = 400_000;
    private static final int VALUE_BYTES = 200;
    private static final int PUTS_PER_COMPACTION = 20;

    /** Syncs then take a second on average. */
    private static final long SLOW_MILLIS_MAX = 2_000;

    enum Target {
        FOLLOWER,
        LEADER,
        ALL;

        List<Machine> of(Hardship row) {
            return switch (this) {
                case FOLLOWER -> row.members().subList(2, 3);
                case LEADER -> row.members().subList(0, 1);
                case ALL -> row.members();
            };
        }

        List<Machine> others(Hardship row) {
            return row.members().stream()
                    .filter(machine -> !of(row).contains(machine))
                    .toList();
        }
    }

    private static Hardship begin() {
        return Hardship.begin(SEED, PLENTY_BYTES);
    }

    @ParameterizedTest
    @EnumSource
    void allServeOnSlowDisks(Target target) throws Exception {
        Hardship row = begin();
        target.of(row).forEach(machine -> machine.pace().slowDisk(SLOW_MILLIS_MAX));
        row.endure(row.members());
        row.recover();
    }

    @Test
    void survivorsElectALeaderWhileAllDisksAreSlow() throws Exception {
        Hardship row = begin();
        row.members().forEach(machine -> machine.pace().slowDisk(SLOW_MILLIS_MAX));
        row.endure(row.members());
        row.world().runUntil(() -> row.world().leader() != null, 60_000, Violation.NOT_WHOLE_IN_TIME, "a leader");
        Machine leader = Objects.requireNonNull(row.world().leader());
        leader.crash(Crash.LOSE_UNSYNCED, Integer.MAX_VALUE);
        row.endure(row.members().stream().filter(machine -> machine != leader).toList());
        leader.start();
        row.recover();
    }

    @ParameterizedTest
    @EnumSource
    void allServeOnNearlyFullDisks(Target target) throws Exception {
        Hardship row = begin();
        row.keep(target.of(row), disk -> disk.nearlyFull(true));
        row.endure(row.members());
        row.recover();
    }

    @ParameterizedTest
    @EnumSource
    void othersServeBesideFullDisks(Target target) throws Exception {
        Hardship row = begin();
        target.of(row).forEach(machine -> machine.fill(true));
        endureWithRestart(row, target, target.others(row));
    }

    @ParameterizedTest
    @EnumSource
    void othersServeBesideReadOnlyDisks(Target target) throws Exception {
        Hardship row = begin();
        row.keep(target.of(row), disk -> disk.readOnly(true));
        endureWithRestart(row, target, target.others(row));
    }

    /** etcd keeps its files open, and so serves until it is restarted. */
    @ParameterizedTest
    @EnumSource
    void allServeOnUnreadableDisksUntilTheirRestart(Target target) throws Exception {
        Hardship row = begin();
        row.keep(target.of(row), disk -> disk.unreadable(true));
        endureWithRestart(row, target, row.members());
    }

    private static void endureWithRestart(Hardship row, Target target, List<Machine> servingBefore) throws Exception {
        row.endure(servingBefore);
        target.of(row).forEach(machine -> machine.crash(Crash.KEEP_UNSYNCED));
        row.endure(target.others(row));
        row.recover();
    }

    @ParameterizedTest
    @EnumSource
    void othersServeBesideAPausedMember(Target target) throws Exception {
        Hardship row = begin();
        target.of(row)
                .forEach(machine -> Objects.requireNonNull(machine.process()).stop());
        row.endure(target.others(row));
        row.recover();
    }

    @ParameterizedTest
    @EnumSource(names = {"FOLLOWER", "LEADER"})
    void othersServeBesideAMemberThatCannotSend(Target target) throws Exception {
        Hardship row = begin();
        Machine cut = target.of(row).get(0);
        target.others(row).forEach(peer -> row.world().network().cut(cut, peer, Fault.SPLIT_ONE_WAY));
        row.endure(target.others(row));
        row.recover();
    }

    @ParameterizedTest
    @EnumSource(names = {"FOLLOWER", "LEADER"})
    void othersServeBesideAMemberThatCannotReceive(Target target) throws Exception {
        Hardship row = begin();
        Machine cut = target.of(row).get(0);
        target.others(row).forEach(peer -> row.world().network().cut(peer, cut, Fault.SPLIT_ONE_WAY));
        row.endure(target.others(row));
        row.recover();
    }

    /** The world's {@link LeaseLedger} fails a lease that ends early. */
    @ParameterizedTest
    @EnumSource
    void allServeWhenWallClocksJump(Target target) throws Exception {
        Hardship row = begin();
        for (long days : new long[] {8, -16}) {
            target.of(row).forEach(machine -> machine.clock().jumpWall(TimeUnit.DAYS.toMillis(days)));
            row.endure(row.members());
        }
        row.recover();
    }

    @Test
    void steadyRewritingAtNinetyPercentOfTheQuotaRaisesNoAlarm() throws Exception {
        Hardship row = Hardship.begin(SEED, SMALL_QUOTA_BYTES);
        int keys = 0;
        while (sizeInUse(row) < SMALL_QUOTA_BYTES * 9 / 10) {
            write(row, keys);
            keys += PUTS_PER_COMPACTION;
        }
        for (int first = 0; first < keys; first += PUTS_PER_COMPACTION) {
            write(row, first);
        }
        assertThat(row.members())
                .allSatisfy(machine -> assertThat(
                                Objects.requireNonNull(machine.member()).alarms())
                        .isEmpty());
        row.recover();
    }

    /** Puts some keys through all members in turn, and compacts. */
    private static void write(Hardship row, int firstKey) {
        long revision = 0;
        for (int key = firstKey; key < firstKey + PUTS_PER_COMPACTION; key++) {
            revision = row.put(
                    row.members().get(key % row.members().size()), ByteString.copyFromUtf8("data/" + key), VALUE_BYTES);
        }
        CompactionRequest request = CompactionRequest.newBuilder()
                .setRevision(revision)
                .setPhysical(true)
                .build();
        row.<CompactionResponse>call(
                row.members().get(0),
                "a compaction",
                (member, reply) -> member.keyValues().compact(Caller.LOCAL, request, reply));
    }

    private static long sizeInUse(Hardship row) {
        StatusResponse status = row.call(
                row.members().get(0),
                "its status",
                (member, reply) ->
                        member.maintenance().status(Caller.LOCAL, StatusRequest.getDefaultInstance(), reply));
        return status.getDbSizeInUse();
    }
}
