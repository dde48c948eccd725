package dev.quoin.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.raft.LogPosition;
import dev.quoin.env.fixture.Crash;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.env.fixture.FaultyDisk;
import dev.quoin.server.migration.Migrations;
import dev.quoin.snapshot.BboltImages;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StateFileTest {

    private static final DataDirectory DIRECTORY = DataDirectory.of(Path.of("/a"), "");
    private static final Path STATE = DIRECTORY.snap().resolve("state");
    private static final LogPosition LOST = new LogPosition(5, 4711);
    private static final MemberState TROUBLED = new MemberState(17, 90, LOST, "the hash differs", false);
    private static final MemberState HEALTHY = new MemberState(17, 90, LogPosition.START, "", false);
    private static final String OWED =
            "acknowledged to index 4711 of term 5, but lost by a damaged log; the leader sends it again\n";
    private static final int OPERATIONS_MAX = 100;

    private final CrashableDisk disk = new CrashableDisk();
    private final StateFile file = new StateFile(DIRECTORY, disk);

    @BeforeEach
    void createDirectories() throws IOException {
        disk.createDirectories(DIRECTORY.backend());
        for (Path folder = DIRECTORY.snap(); folder != null; folder = folder.getParent()) {
            disk.syncDirectory(folder);
        }
    }

    @Test
    void hasTheDocumentedFormat() throws Exception {
        file.update(state -> TROUBLED);
        assertThat(text("state")).isEqualTo("""
                quoin-state 1
                earlier-release-until 17
                rebuilt-to 90
                lost-entries 4711 5
                fence the hash differs
                space-alarm false
                crc32c 8cfd7703
                """);
    }

    @Test
    void theFenceAndTheLostEntriesHaveCopiesWhileTheyLast() throws Exception {
        file.update(state -> TROUBLED);
        assertThat(text("fenced")).isEqualTo("the hash differs\n");
        assertThat(text("owed")).isEqualTo(OWED);
        file.update(state -> state.withFence("").withoutLostEntries());
        assertThat(disk.list(DIRECTORY.snap())).containsExactly("backend", "state");
        assertThat(file.read()).isEqualTo(HEALTHY);
    }

    @Test
    void aFenceThatOnlyItsCopyHasHolds() throws Exception {
        file.update(state -> HEALTHY);
        write("fenced", "");
        assertThat(file.read().fence()).isNotEmpty();
    }

    @Test
    void aCrashAtAnyStepOfTheMigrationLosesNothing() throws Exception {
        write("upgraded", "17\n");
        write("rebuilt", "90\n");
        write("owed", OWED);
        write("fenced", "the hash differs\n");
        crashAtEachStep(faulty -> migrations(faulty).run(List.of(), new BboltImages(faulty)), after -> {
            assertThat(migrations(after).state()).isEqualTo(TROUBLED);
            migrations(after).run(List.of(), new BboltImages(after));
            assertThat(new StateFile(DIRECTORY, after).read()).isEqualTo(TROUBLED);
            assertThat(after.list(DIRECTORY.snap())).containsExactly("backend", "fenced", "owed", "state");
        });
    }

    @Test
    void aCrashAtAnyStepOfAnUpdateShowsNoConditionThatTheCopiesLack() throws Exception {
        file.update(state -> HEALTHY);
        crashAtEachStep(
                faulty -> new StateFile(DIRECTORY, faulty).update(state -> state.withLostEntries(LOST)), after -> {
                    boolean marked = after.exists(DIRECTORY.snap().resolve("owed"));
                    assertThat(new StateFile(DIRECTORY, after).read())
                            .isEqualTo(marked ? HEALTHY.withLostEntries(LOST) : HEALTHY);
                });
    }

    @Test
    void aBackendWithoutAnyRecordIsThatOfTheFirstReleases() throws Exception {
        assertThat(migrations(disk).state().earlierReleaseUntil()).isEqualTo(Long.MAX_VALUE);
        assertThat(disk.exists(STATE)).isFalse();
    }

    private static Migrations migrations(Disk on) {
        return new Migrations(DIRECTORY, on, new StateFile(DIRECTORY, on));
    }

    @Test
    void aNewerVersionIsRefusedAndLeftAsItIs() throws Exception {
        write("state", "quoin-state 2\nanything\n");
        assertThatThrownBy(() -> file.update(state -> HEALTHY))
                .hasMessageContaining("has version 2")
                .hasMessageContaining("Use the newer release");
        assertThat(text("state")).isEqualTo("quoin-state 2\nanything\n");
    }

    @Test
    void damageNeitherStopsTheMemberNorLiftsACondition() throws Exception {
        file.update(state -> TROUBLED);
        for (int at = 0; at < disk.bytes(STATE).length; at++) {
            disk.flipBit(STATE, at, 0);
            assertThat(file.read()).isEqualTo(new MemberState(0, Long.MAX_VALUE, LOST, TROUBLED.fence(), false));
            disk.flipBit(STATE, at, 0);
        }
    }

    @Test
    void anyReasonFitsIntoItsLine() throws Exception {
        MemberState written = file.update(state -> HEALTHY.withFence("two\nlines " + "\u20ac".repeat(5_000)));
        assertThat(file.read()).isEqualTo(written);
    }

    @Test
    void refusesADamagedMarkerThatIsTheOnlyRecordOfLostEntries() throws Exception {
        write("owed", "acknowledged to ind");
        assertThatThrownBy(() -> file.update(state -> HEALTHY))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("unknown which entries this member has lost");
        assertThat(text("owed")).isEqualTo("acknowledged to ind");
    }

    @Test
    void theFenceAndTheLostEntriesOutliveADeletion() throws Exception {
        file.update(state -> TROUBLED);
        file.delete();
        assertThat(disk.exists(STATE)).isFalse();
        assertThat(file.read().fence()).isEqualTo(TROUBLED.fence());
        assertThat(file.read().lostEntries()).isEqualTo(LOST);
    }

    private interface Check {
        void of(CrashableDisk after) throws IOException;
    }

    private interface Change {
        void on(Disk disk) throws IOException;
    }

    private void crashAtEachStep(Change change, Check check) throws IOException {
        for (int operation = 0; operation < OPERATIONS_MAX; operation++) {
            CrashableDisk copy = disk.crashed(Crash.KEEP_UNSYNCED, new Random(0));
            FaultyDisk faulty = FaultyDisk.failingFrom(copy, operation);
            try {
                change.on(faulty);
            } catch (IOException e) {
                assertThat(e).hasMessageContaining("injected fault");
            }
            for (Crash crash : Crash.values()) {
                check.of(copy.crashed(crash, new Random(operation)));
            }
            if (!faulty.failed()) {
                return;
            }
        }
        throw new AssertionError("never updated");
    }

    private String text(String name) {
        return new String(disk.bytes(DIRECTORY.snap().resolve(name)), UTF_8);
    }

    private void write(String name, String text) throws IOException {
        try (DiskFile marker = disk.create(DIRECTORY.snap().resolve(name))) {
            marker.write(ByteBuffer.wrap(text.getBytes(UTF_8)), 0);
            marker.sync();
        }
        disk.syncDirectory(DIRECTORY.snap());
    }
}
