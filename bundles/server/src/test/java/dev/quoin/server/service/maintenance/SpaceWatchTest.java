package dev.quoin.server.service.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.env.fixture.ForwardingDisk;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.env.fixture.RecordingMeters;
import dev.quoin.rpc.etcdserverpb.AlarmType;
import dev.quoin.server.apply.Alarms;
import dev.quoin.server.apply.Outcome;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.FreeSpace;
import dev.quoin.server.fixture.FakeMembers;
import dev.quoin.server.fixture.Proposing;
import dev.quoin.server.fixture.ScriptedLoop;
import dev.quoin.server.membership.Conditions;
import dev.quoin.server.proposal.NoSpaceAlarm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Member 1 of three voters and a learner. No alarm is ever applied here, as if each were disarmed at once. */
class SpaceWatchTest {

    private final ScriptedLoop scripted = new ScriptedLoop();
    private final RecordingMeters meters = new RecordingMeters();
    private final FakeMembers members = new FakeMembers().voters(1, 2, 3).add(4, true, "m4");
    private final Proposing proposing = new Proposing(scripted, members.membership, new ManualClock(), meters);
    private final Conditions conditions = members.conditions(proposing.peers);
    private long free = SpaceWatch.RESERVE_BYTES_MIN - 1;
    private long written;
    private final SpaceWatch watch = watch(true, meters);

    private SpaceWatch watch(boolean diskAlarm, RecordingMeters gauges) {
        return watch(() -> free, diskAlarm, gauges);
    }

    private SpaceWatch watch(LongSupplier freeBytes, boolean diskAlarm, RecordingMeters gauges) {
        return new SpaceWatch(
                freeBytes,
                diskAlarm,
                () -> written,
                null,
                conditions,
                new NoSpaceAlarm(1, new Alarms(() -> true), proposing.proposals, conditions),
                gauges);
    }

    @AfterEach
    void close() throws IOException {
        scripted.close();
    }

    @ParameterizedTest(name = "member 3 answers {0} {1}: {2} alarms")
    @CsvSource({"200,'',0", "200,CORRUPT,0", "404,not found,0", "200,LOW_SPACE,1", "503,stopped,1"})
    void raisesTheAlarmOnlyWhereTheOtherVotersAreNoQuorumWithRoom(int status, String page, int alarms)
            throws Exception {
        proposing.peers.answers("http://p:2", 200, "");
        proposing.peers.answers("http://p:3", status, page + "\n");
        proposing.peers.answers("http://p:4", 200, "");
        watch.run();
        assertThat(scripted.proposed()).hasSize(alarms);
        assertThat(conditions.page()).isEqualTo("LOW_SPACE\n");
        assertThat(meters.gauge("quoin_server_disk_nearly_full")).isOne();
    }

    @Test
    void keepsStillAboveTheReserve() throws Exception {
        free = SpaceWatch.RESERVE_BYTES;
        written = 1L << 30;
        watch.run();
        assertThat(proposing.peers.asked).isEmpty();
        assertThat(scripted.proposed()).isEmpty();
    }

    @Test
    void stillReportsAFullDiskWhenItsAlarmIsTurnedOff() throws Exception {
        RecordingMeters gauges = new RecordingMeters();
        watch(false, gauges).run();
        assertThat(scripted.proposed()).isEmpty();
        assertThat(gauges.gauge("quoin_server_disk_nearly_full")).isOne();
    }

    @Test
    void usesHalfOfWhatAnotherFileHasLeft() throws Exception {
        free = 1L << 30;
        written = 1L << 30;
        watch.run();
        free = 20 << 20;
        while (scripted.proposed().isEmpty() && free > 0) {
            watch.run();
            written += 100_000;
            free -= 200_000;
        }
        assertThat(free).isBetween(9L << 20, 11L << 20);
    }

    @Test
    void raisesTheAlarmAgainAfterItWasDisarmed() throws Exception {
        watch.run();
        proposing.proposals.answer(scripted.proposed().get(0).getHeader().getID(), Outcome.NOTHING);
        for (int i = 0; i < SpaceWatch.RUNS_BETWEEN_QUESTIONS; i++) {
            watch.run();
        }
        assertThat(scripted.proposed())
                .hasSize(2)
                .allMatch(request -> request.getAlarm().getAlarm() == AlarmType.NOSPACE);
    }

    @Test
    void raisesTheAlarmOnceTheFreeSpaceCanBeReadAgain() throws Exception {
        AtomicBoolean failing = new AtomicBoolean(true);
        ForwardingDisk disk = new ForwardingDisk(new CrashableDisk()) {
            @Override
            public long usableBytes(Path path) throws IOException {
                if (failing.getAndSet(false)) {
                    throw new IOException("injected");
                }
                return free;
            }
        };
        SpaceWatch overDisk =
                watch(new FreeSpace(disk, DataDirectory.of(Path.of("/a"), "")), true, new RecordingMeters());
        overDisk.run();
        assertThat(scripted.proposed()).isEmpty();
        overDisk.run();
        assertThat(scripted.proposed()).hasSize(1);

        failing.set(true);
        overDisk.run();
        assertThat(conditions.page())
                .as("one failed reading does not free the disk")
                .isEqualTo("LOW_SPACE\n");

        failing.set(true);
        overDisk.run();
        assertThat(conditions.page())
                .as("a lasting failure does not refuse writes")
                .doesNotContain("LOW_SPACE");
    }
}
