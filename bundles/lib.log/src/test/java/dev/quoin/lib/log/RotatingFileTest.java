package dev.quoin.lib.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RotatingFileTest {

    private static final Clock CLOCK = Clock.fixed(Instant.parse("2026-03-10T12:00:00Z"), ZoneOffset.ofHours(2));

    @TempDir
    Path directory;

    @Test
    void twoWritersOfOneFileLoseNoLineAndKeepTheOrder() throws IOException {
        Path log = directory.resolve("etcd.log");
        LogRotation rotation = new LogRotation(100, 0, 0, false, false);
        List<String> lines = IntStream.range(0, 200).mapToObj(i -> "line " + i).toList();
        try (RotatingFile launcher = new RotatingFile(log, rotation, CLOCK);
                RotatingFile framework = new RotatingFile(log, rotation, CLOCK)) {
            for (int i = 0; i < lines.size(); i++) {
                (i % 17 == 0 ? launcher : framework).write((lines.get(i) + "\n").getBytes(UTF_8));
            }
        }
        List<String> read = new ArrayList<>();
        for (String name : names()) {
            assertThat(Files.size(directory.resolve(name))).isBetween(1L, 100L);
            read.addAll(Files.readAllLines(directory.resolve(name)));
        }
        assertThat(read).isEqualTo(lines);
        assertThat(names()).startsWith("etcd-2026-03-10T12-00-00.000.log").endsWith("etcd.log");
    }

    @Test
    void aFileThatWasMovedAwayIsBegunAgain() throws IOException {
        Path log = directory.resolve("new/etcd.log");
        try (RotatingFile file = new RotatingFile(log, new LogRotation(100, 0, 0, false, false), CLOCK)) {
            Files.move(log, directory.resolve("moved"));
            file.write("after\n".getBytes(UTF_8));
        }
        assertThat(log).hasContent("after");
    }

    @Test
    void deletesOldAndSurplusBackupsCompressesTheRestAndLeavesOtherFiles() throws IOException {
        for (String name : List.of(
                "etcd-2026-03-01T00-00-00.000.log.gz",
                "etcd-2026-03-09T00-00-00.000.log",
                "etcd-2026-03-09T01-00-00.000.log",
                "etcd-notes.log",
                "etcd.log")) {
            Files.writeString(directory.resolve(name), name);
        }
        Path log = directory.resolve("etcd.log");
        new LogBackups(log, new LogRotation(100, 7, 0, true, false), CLOCK).clean();
        assertThat(names()).hasSize(4).doesNotContain("etcd-2026-03-01T00-00-00.000.log.gz");

        LogBackups backups = new LogBackups(log, new LogRotation(100, 0, 2, true, true), CLOCK);
        backups.add();
        backups.clean();
        assertThat(names())
                .containsExactly(
                        "etcd-2026-03-09T01-00-00.000.log.gz", "etcd-2026-03-10T14-00-00.000.log.gz", "etcd-notes.log");
        try (InputStream in = new GZIPInputStream(Files.newInputStream(directory.resolve(names().get(1))))) {
            assertThat(in).hasContent("etcd.log");
        }
    }

    @Test
    void backupsThatCannotBeCompressedOrDeletedHoldUpNoOthers() throws IOException {
        for (int day = 1; day <= 4; day++) {
            Files.writeString(backup(day, ""), "line");
        }
        Path blocksCompression = Files.createDirectories(backup(4, ".gz").resolve("obstacle"));
        Path blocksDeletion = Files.createDirectories(backup(2, ".gz").resolve("obstacle"));
        LogBackups backups =
                new LogBackups(directory.resolve("etcd.log"), new LogRotation(100, 0, 2, true, true), CLOCK);
        assertThatThrownBy(backups::clean).isInstanceOf(IOException.class);
        assertThat(backup(1, "")).doesNotExist();
        assertThat(backup(3, ".gz")).exists();
        assertThat(backup(4, "")).hasContent("line");

        Files.delete(blocksCompression);
        Files.delete(blocksDeletion);
        backups.clean();
        assertThat(names()).map(directory::resolve).containsExactly(backup(3, ".gz"), backup(4, ".gz"));
    }

    @Test
    void linesGoToTheOldFileUntilANewOneCanBeOpened() throws IOException {
        Path log = directory.resolve("etcd.log");
        try (RotatingFile file = new RotatingFile(log, new LogRotation(100, 0, 0, false, false), CLOCK)) {
            Files.move(log, directory.resolve("moved"));
            Files.createDirectory(log);
            file.write("during\n".getBytes(UTF_8));
            Files.delete(log);
            file.write("after\n".getBytes(UTF_8));
        }
        assertThat(directory.resolve("moved")).hasContent("during");
        assertThat(log).hasContent("after");
    }

    private Path backup(int day, String suffix) {
        return directory.resolve("etcd-2026-03-0" + day + "T00-00-00.000.log" + suffix);
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }
}
