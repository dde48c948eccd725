package dev.quoin.ctl.offline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.env.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
@EnabledIfSystemProperty(named = "user.name", matches = "root")
class FileOwnersTest {
    private static final int USER = 65_534;

    @TempDir
    private Path directory;

    @Test
    void whatRootHasCreatedOrReplacedGoesToTheOwnerOfItsDirectory() throws IOException {
        Path data = ofUser(Files.createDirectory(directory.resolve("data")));
        Path wal = ofUser(Files.createDirectory(directory.resolve("wal")));
        Path member = ofUser(Files.createDirectory(data.resolve("member")));
        Path replaced = ofUser(Files.createFile(member.resolve("db")));
        FileOwners owners = new FileOwners(data, wal);
        Files.delete(replaced);
        Files.createFile(replaced);
        Path store = Files.createDirectory(member.resolve("store"));
        Path nested = Files.createFile(store.resolve("records"));
        Path segment = Files.createFile(wal.resolve("0.wal"));
        owners.restore();
        for (Path path : new Path[] {replaced, store, nested, segment}) {
            assertThat(Files.getAttribute(path, "unix:uid")).as("%s", path).isEqualTo(USER);
            assertThat(Files.getAttribute(path, "unix:gid")).as("%s", path).isEqualTo(USER);
        }
    }

    @Test
    void aToolThatIsKilledHasHandedOverWhatItCreatedAndWhatItPutIntoEffect() throws IOException {
        Path data = ofUser(Files.createDirectory(directory.resolve("data")));
        Path member = ofUser(Files.createDirectory(data.resolve("member")));
        Disk disk = OfflineMember.at(data, null).keepingOwners().disk();
        Path store = member.resolve("store");
        disk.createDirectories(store);
        assertThat(Files.getAttribute(store, "unix:uid")).isEqualTo(USER);
        Path marker = member.resolve("active.tmp");
        disk.create(marker).close();
        assertThat(Files.getAttribute(marker, "unix:uid")).isEqualTo(USER);
        Path ofEngine = Files.createFile(store.resolve("records"));
        disk.rename(marker, member.resolve("active"));
        assertThat(Files.getAttribute(ofEngine, "unix:uid")).isEqualTo(USER);
    }

    @Test
    void whatWasRootsOrIsNotTheMembersStaysRoots() throws IOException {
        Path data = ofUser(Files.createDirectory(directory.resolve("data")));
        Path member = ofUser(Files.createDirectory(data.resolve("member")));
        Path earlier = Files.createFile(member.resolve("notes"));
        FileOwners owners = new FileOwners(data, member.resolve("wal"));
        Path beside = Files.createFile(data.resolve("backup.db"));
        Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));
        Path linked = Files.createFile(elsewhere.resolve("file"));
        Files.createSymbolicLink(member.resolve("directory"), elsewhere);
        Files.createSymbolicLink(member.resolve("file"), linked);
        owners.restore();
        for (Path path : new Path[] {earlier, beside, elsewhere, linked}) {
            assertThat(Files.getAttribute(path, "unix:uid")).as("%s", path).isEqualTo(0);
        }
    }

    @Test
    void aLinkThatTakesThePlaceOfTheWalIsNotFollowed() throws IOException {
        Path data = ofUser(Files.createDirectory(directory.resolve("data")));
        Path member = ofUser(Files.createDirectory(data.resolve("member")));
        Path wal = ofUser(Files.createDirectory(member.resolve("wal")));
        Path elsewhere = ofUser(Files.createDirectory(directory.resolve("elsewhere")));
        Path unrelated = Files.createFile(elsewhere.resolve("file"));
        FileOwners owners = new FileOwners(data, wal);
        Files.move(wal, member.resolve("wal.old"));
        Files.createSymbolicLink(wal, elsewhere);
        owners.restore();
        assertThat(Files.getAttribute(unrelated, "unix:uid")).isEqualTo(0);
    }

    @Test
    void aWalThatWasLinkedToAnotherDiskIsTheMembers() throws IOException {
        Path data = ofUser(Files.createDirectory(directory.resolve("data")));
        Path member = ofUser(Files.createDirectory(data.resolve("member")));
        Path disk = ofUser(Files.createDirectory(directory.resolve("disk")));
        FileOwners owners = new FileOwners(data, Files.createSymbolicLink(member.resolve("wal"), disk));
        Path segment = Files.createFile(disk.resolve("0.wal"));
        owners.restore();
        assertThat(Files.getAttribute(segment, "unix:uid")).isEqualTo(USER);
    }

    private static Path ofUser(Path path) throws IOException {
        Files.setAttribute(path, "unix:gid", USER);
        return Files.setAttribute(path, "unix:uid", USER);
    }
}
