package dev.quoin.server.providers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.storage.DirectoryContents;
import dev.quoin.api.storage.DirectoryInspector;
import dev.quoin.server.config.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectoryListingTest {
    private static final String SEGMENT = "0000000000000000-0000000000000000.wal";

    @TempDir
    Path disk;

    private List<Path> write(String... names) throws IOException {
        List<Path> files = new ArrayList<>();
        for (String name : names) {
            Path file = disk.resolve(name).normalize();
            Files.createDirectories(file.getParent());
            files.add(Files.writeString(file, "content"));
        }
        return files;
    }

    private DataDirectory directory(String wal) {
        return DataDirectory.of(disk.resolve("m"), disk.resolve(wal).toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"m/member/wal", "wal", "m", "m/logs/etcd", ""})
    void anOrdinaryDirectoryHasNothingUnknownWhereverItsWalIs(String wal) throws IOException {
        List<Path> files =
                write("./" + wal + "/" + SEGMENT, "m/member/snap/state", "m/member/snap/backend/xodus-1.synced");
        write(
                "m/member/snap/backend/xodus-1/00000000000.xd",
                "m/member/snap/providers",
                "m/member/snap/listed-as",
                "m/fixtures/peer/cert.pem",
                "m/fixtures/peer/key.sealed",
                "m/quoin.bundles/own.jar",
                "m/quoin.updates/server.jar",
                "m/quoin.deploy/state.json",
                "m/quoin.fallback");
        Files.createFile(disk.resolve("m/quoin.peer-tls-only"));
        Files.createDirectories(disk.resolve("m/lost+found"));
        Files.createDirectories(disk.resolve(wal).resolve("lost+found"));

        DirectoryContents contents = DirectoryListing.forStatus(directory(wal));
        assertThat(contents.files()).containsExactlyInAnyOrderElementsOf(files);
        assertThat(contents.stores()).containsExactly(disk.resolve("m/member/snap/backend/xodus-1"));
        assertThat(contents.setAside()).isEmpty();
    }

    @Test
    void aLinkToOneOfTheMembersDirectoriesIsNotUnknown() throws IOException {
        write("fast/" + SEGMENT, "m/member/snap/state");
        Path link = Files.createSymbolicLink(disk.resolve("m/member/wal"), disk.resolve("fast"));

        DirectoryContents contents = DirectoryListing.forStatus(directory("m/member/wal"));
        assertThat(contents.files()).contains(link.resolve(SEGMENT));
        assertThat(contents.setAside()).isEmpty();
    }

    @Test
    void whateverIsUnknownIsReportedAndNotOpened() throws IOException {
        List<Path> unknown = write(
                "m/backup.db",
                "m/fixtures/peer/key.pem",
                "m/member/copy",
                "m/member/snap/db.imported",
                "m/member/snap/db.tmp.123",
                "m/member/snap/rebuild.db.part",
                "wal/" + SEGMENT + ".broken");
        for (Path file : write(
                "m/member.20270109/db",
                "m/member/wal/" + SEGMENT,
                "m/member/snap/backend/xodus-1.bak/00000000000.xd",
                "m/lost+found/#12",
                "wal/member.set-aside/" + SEGMENT)) {
            unknown.add(file.getParent());
        }

        DirectoryContents contents = DirectoryListing.forStatus(directory("wal"));
        assertThat(contents.setAside()).containsExactlyInAnyOrderElementsOf(unknown);
        assertThat(contents.files()).isEmpty();
    }

    @Test
    void filesInFlightCountForTheStatusButStopNoStart() throws IOException {
        List<Path> unfinished = write(
                "wal/0.tmp",
                "m/member/snap/tmp3",
                "m/member/snap/tmp4.snap.store/store.mv",
                "m/member/snap/state.tmp",
                "m/member/snap/000000000000002a.checkpoint.tmp",
                "m/member/snap/backend/xodus-2.tee");

        assertThat(DirectoryListing.forStatus(directory("wal")).files())
                .containsExactlyInAnyOrderElementsOf(unfinished);
        assertThat(DirectoryListing.of(directory("wal")).files()).isEmpty();
    }

    @Test
    void aFileThatIsRenamedDuringTheInspectionIsNotOverlooked() throws IOException {
        Path prepared = write("wal/0.tmp").get(0);
        DirectoryInspector overtaken = new DirectoryInspector() {
            @Override
            public void check(DirectoryContents contents) {}

            @Override
            public List<String> status(DirectoryContents contents) throws IOException {
                if (Files.exists(prepared)) {
                    Files.move(prepared, prepared.resolveSibling(SEGMENT));
                }
                return contents.files().stream()
                        .filter(Files::exists)
                        .map(Path::toString)
                        .toList();
            }
        };

        assertThat(Inspectors.status(overtaken, directory("wal")))
                .singleElement()
                .asString()
                .endsWith(SEGMENT);
    }
}
