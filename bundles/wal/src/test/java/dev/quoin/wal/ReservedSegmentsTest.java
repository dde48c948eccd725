package dev.quoin.wal;

import static dev.quoin.wal.Fixture.entry;
import static dev.quoin.wal.Fixture.state;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.env.fixture.Crash;
import dev.quoin.env.fixture.ForwardingDisk;
import dev.quoin.env.fixture.ForwardingFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReservedSegmentsTest {

    private final Fixture fixture = new Fixture(4096);
    private final Random random = new Random(1);
    private final List<Entry> saved = new ArrayList<>();
    private final Set<String> reserved = new HashSet<>();

    /** Releases each reservation at once, which destroys any record in its range. */
    private final class ReservingDisk extends ForwardingDisk {
        ReservingDisk(Disk disk) {
            super(disk);
        }

        @Override
        public DiskFile create(Path file) throws IOException {
            return reserving(super.create(file));
        }

        @Override
        public DiskFile open(Path file) throws IOException {
            return reserving(super.open(file));
        }

        private DiskFile reserving(DiskFile file) {
            return new ForwardingFile(file) {
                @Override
                public boolean reserve(Path name, long from) throws IOException {
                    reserved.add(String.valueOf(name.getFileName()));
                    truncate(from);
                    allocate(fixture.segmentBytes);
                    return true;
                }
            };
        }
    }

    @Test
    void theCurrentSegmentAndTheNextAreReservedThroughCutsAndCrashes() throws IOException {
        try (SegmentedLog log =
                fixture.directory(new ReservingDisk(fixture.disk)).create(Fixture.METADATA)) {
            for (int i = 0; i < 30; i++) {
                save(log);
                assertReserved(fixture.disk);
                for (Crash crash : Crash.values()) {
                    Disk crashed = new ReservingDisk(fixture.disk.crashed(crash, random));
                    try (SegmentedLog restarted = fixture.directory(crashed).open(SnapshotMark.NONE)) {
                        assertThat(restarted.takeContent().entries()).isEqualTo(saved);
                        restarted.save(state(2, saved.size()), List.of());
                        assertReserved(crashed);
                    }
                }
            }
        }
        assertThat(fixture.disk.list(Fixture.DIR)).hasSizeGreaterThan(3).allMatch(name -> name.endsWith(".wal"));
    }

    @Test
    void logGoesOnIfTheReservedFileIsDeleted() throws IOException {
        try (SegmentedLog log =
                fixture.directory(new ReservingDisk(fixture.disk)).create(Fixture.METADATA)) {
            save(log);
            fixture.disk.delete(Fixture.DIR.resolve("0.tmp"));
            for (int i = 0; i < 10; i++) {
                save(log);
            }
        }
        assertThat(fixture.reopened().entries()).isEqualTo(saved);
    }

    private void assertReserved(Disk disk) throws IOException {
        assertThat(disk.list(Fixture.DIR))
                .isSubsetOf(reserved)
                .filteredOn(name -> name.endsWith(".tmp"))
                .hasSize(1);
    }

    private void save(SegmentedLog log) throws IOException {
        Entry entry = entry(1, saved.size() + 1, 500, random);
        log.save(state(1, entry.index()), List.of(entry));
        saved.add(entry);
    }
}
