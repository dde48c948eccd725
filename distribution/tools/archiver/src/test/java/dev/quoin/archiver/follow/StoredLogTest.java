package dev.quoin.archiver.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import dev.quoin.archiver.replay.ExpiredException;
import dev.quoin.archiver.replay.Restorer;
import dev.quoin.archiver.replay.Scratch;
import dev.quoin.archiver.replay.Target;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveFile.Kind;
import dev.quoin.archiver.store.Catalog;
import dev.quoin.archiver.store.DamagedFileException;
import dev.quoin.archiver.store.DirectoryStore;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.Point;
import dev.quoin.archiver.store.RefusedException;
import dev.quoin.archiver.store.Segments;
import dev.quoin.rpc.archive.LogBatch;
import dev.quoin.rpc.archive.LogEntry;
import dev.quoin.rpc.archive.LogPoint;
import dev.quoin.rpc.archive.LogSegment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Segments as they are written, merged, listed and pruned. */
class StoredLogTest {

    private static final String ARCHIVE = "0000000a";

    @TempDir
    Path directory;

    private DirectoryStore store() {
        return new DirectoryStore(directory);
    }

    @Test
    void smallSegmentsAreMergedWithAllTheirEntries() throws IOException {
        write(10, SegmentWriter.PARTS_MAX + 1);
        List<ArchiveFile> segments = Catalog.read(store()).files(Kind.LOG);
        assertThat(segments).extracting(ArchiveFile::first).containsExactly(11L, 11L + SegmentWriter.PARTS_MAX);
        assertThat(Segments.read(store(), segments.get(0)).getBatchesList())
                .isEqualTo(LongStream.range(11, 11 + SegmentWriter.PARTS_MAX)
                        .mapToObj(StoredLogTest::batch)
                        .toList());
    }

    @Test
    void noChangedByteOrTruncationGivesOtherEntries() throws IOException {
        write(10, 1);
        ArchiveFile file = Catalog.read(store()).files(Kind.LOG).get(0);
        LogSegment intact = Segments.read(store(), file);
        Path path = directory.resolve(file.name());
        byte[] bytes = Files.readAllBytes(path);
        for (int i = 0; i < bytes.length; i++) {
            Files.write(path, Arrays.copyOf(bytes, i));
            assertThatThrownBy(() -> Segments.read(store(), file)).isInstanceOf(DamagedFileException.class);
            byte[] changed = bytes.clone();
            changed[i] ^= 0x10;
            Files.write(path, changed);
            try {
                assertThat(Segments.read(store(), file)).isEqualTo(intact);
            } catch (DamagedFileException e) {
                assertThat(e).hasMessageStartingWith(file.name());
            }
        }
    }

    @Test
    void partsThatAKilledMergeLeftAreNoHole() throws IOException {
        create(Kind.BASE, 10, 10);
        create(Kind.LOG, 11, 30);
        create(Kind.LOG, 21, 25);
        create(Kind.LOG, 31, 40);
        assertThat(Catalog.read(store()).spans()).singleElement().satisfies(span -> {
            assertThat(span.end().index()).isEqualTo(40);
            assertThat(span.hole()).isEmpty();
        });
    }

    @Test
    void lostLastSegmentIsKnownFromTheManifest() throws IOException {
        create(Kind.BASE, 10, 10);
        Manifest.of(ARCHIVE, 7, LogPoint.newBuilder().setIndex(12).build(), 99, 0, null)
                .write(store());
        Catalog.Span span = Catalog.read(store()).spans().get(0);
        assertThat(span.hole()).endsWith("is missing, with entries 11 to 12");
        assertThat(span.end().time()).isEqualTo(10);
    }

    @Test
    void pruningKeepsEveryPointFromTheTimeOn() throws IOException {
        for (long base : List.of(10L, 20L, 30L)) {
            base(base);
            create(Kind.LOG, base - 4, base + 5);
        }
        Files.createFile(directory.resolve("notes.txt"));
        assertThat(Retention.prune(store(), 9, Assertions::fail)).isZero();
        assertThat(Retention.prune(store(), 29, Assertions::fail)).isEqualTo(2);
        assertThat(Catalog.read(store()).spans()).singleElement().satisfies(span -> {
            assertThat(span.start().index()).isEqualTo(20);
            assertThat(span.end().index()).isEqualTo(35);
        });
        assertThat(directory.resolve("notes.txt")).exists();
    }

    @Test
    void pruningKeepsTheBaseBeforeADamagedOne() throws IOException {
        base(10);
        base(20);
        Files.write(base(30), new byte[] {1}, StandardOpenOption.WRITE);
        List<String> log = new ArrayList<>();

        assertThat(Retention.prune(store(), 99, log::add)).isEqualTo(1);

        assertThat(Catalog.read(store()).files(Kind.BASE))
                .extracting(ArchiveFile::last)
                .containsExactly(20L, 30L);
        assertThat(log).singleElement().asString().contains("-r30-", "is damaged");
    }

    @Test
    void filesOfAnotherArchiveAreNeitherUsedNorPruned() throws IOException {
        base(10);
        base(20);
        ArchiveFile other = new ArchiveFile(Kind.BASE, 5, 5, 5, 5, "0000000b");
        Files.createFile(directory.resolve(other.name()));
        assertThatThrownBy(() -> Catalog.read(store())).hasMessageContaining("several archives");

        Manifest.of(ARCHIVE, 7, LogPoint.newBuilder().setIndex(20).build(), 20, 10, null)
                .write(store());
        assertThat(Retention.prune(store(), 99, Assertions::fail)).isEqualTo(1);
        Catalog catalog = Catalog.read(store());
        assertThat(catalog.files(Kind.BASE)).extracting(ArchiveFile::last).containsExactly(20L);
        assertThat(catalog.foreign()).containsExactly(other);
    }

    @Test
    void pruningKeepsTheBaseOfTheRecordedHash() throws IOException {
        for (long index : List.of(10L, 20L, 30L)) {
            base(index);
        }
        Manifest.of(ARCHIVE, 7, LogPoint.newBuilder().setIndex(30).build(), 30, 10, new Manifest.Hash(20, 25, -1, 1))
                .write(store());
        Retention.prune(store(), 99, Assertions::fail);
        assertThat(Catalog.read(store()).files(Kind.BASE))
                .extracting(ArchiveFile::last)
                .containsExactly(20L, 30L);
    }

    @Test
    void aBaseThatIsPrunedUnderAReaderHasExpired(@TempDir Path work) throws IOException {
        base(10);
        base(20);
        create(Kind.LOG, 11, 20);
        try (Scratch scratch = new Scratch(work)) {
            Restorer restorer = new Restorer(store(), scratch, (name, total) -> done -> {});
            Manifest.of(ARCHIVE, 7, LogPoint.newBuilder().setIndex(20).build(), 20, 25, null)
                    .write(store());
            Retention.prune(store(), 25, Assertions::fail);
            assertThatThrownBy(() -> restorer.restore(new Target(Target.Kind.REVISION, 15)))
                    .isInstanceOf(ExpiredException.class)
                    .hasMessageContaining("begins with revision 20");
        }
    }

    @Test
    void aRemovedDirectoryIsRefused() {
        assertThatThrownBy(new DirectoryStore(directory.resolve("gone"))::newFile)
                .isInstanceOf(RefusedException.class);
    }

    @Test
    void laterFormatIsRefused() throws IOException {
        Files.writeString(directory.resolve(Manifest.NAME), "{\"format\":3}");
        assertThatThrownBy(() -> Catalog.read(store())).hasMessageContaining("format 3");
    }

    private void write(long after, int segments) throws IOException {
        SegmentWriter writer = new SegmentWriter(store(), new Owner(ARCHIVE, 7), new Point(after, after, after));
        for (int i = 1; i <= segments; i++) {
            writer.add(batch(after + i));
            writer.flush();
        }
    }

    private static LogBatch batch(long index) {
        return LogBatch.newBuilder()
                .addEntries(LogEntry.newBuilder().setTime(index).setData(ByteString.copyFromUtf8("entry " + index)))
                .setLast(LogPoint.newBuilder().setIndex(index))
                .build();
    }

    /** An empty file, whose revision and time are its last index. */
    private void create(Kind kind, long first, long last) throws IOException {
        Files.createFile(directory.resolve(new ArchiveFile(kind, first, last, last, last, ARCHIVE).name()));
    }

    private Path base(long index) throws IOException {
        byte[] content = new byte[100_000];
        return Files.write(
                directory.resolve(new ArchiveFile(Kind.BASE, index, index, index, index, ARCHIVE).name()),
                Bytes.concat(content, Hashing.sha256().hashBytes(content).asBytes()));
    }
}
