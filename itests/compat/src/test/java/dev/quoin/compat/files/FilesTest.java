package dev.quoin.compat.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.compat.Embedded;
import dev.quoin.compat.State;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What one of the two has written is what the other goes on from. */
class FilesTest {

    private static final Path MEMBER = Path.of("member");

    @TempDir
    private Path directory;

    private Path written;
    private Path taken;

    @BeforeEach
    void name() {
        written = directory.resolve("written");
        taken = directory.resolve("taken");
    }

    @Test
    @Tag("long")
    void etcdStartsOnTheLogOfAMember() throws IOException {
        State before = writeWith(Server.Kind.QUOIN);
        copyTree(written.resolve(MEMBER).resolve("wal"), taken.resolve(MEMBER).resolve("wal"));
        assertThat(goOnWith(Server.Kind.ETCD)).isEqualTo(before);
    }

    @Test
    void replaysTheLogOfAnEtcd() throws IOException {
        State before = writeWith(Server.Kind.ETCD);
        copyTree(written.resolve(MEMBER).resolve("wal"), taken.resolve(MEMBER).resolve("wal"));
        assertThat(goOnWith(Server.Kind.QUOIN)).isEqualTo(before);
    }

    @Test
    @Tag("long")
    void takesOverTheDirectoryOfAnEtcdThatHasCompactedItsLog() throws IOException {
        State before = writeWith(Server.Kind.ETCD, "--snapshot-count=50");
        copyTree(written, taken);
        assertThat(filesIn(snap(), ".snap")).isNotEmpty();
        assertThat(goOnWith(Server.Kind.QUOIN)).isEqualTo(before);
        assertThat(snap().resolve("db.imported")).exists();
        assertThat(snap().resolve("db")).doesNotExist();
        assertThat(goOnWith(Server.Kind.QUOIN)).isEqualTo(before);
    }

    @Test
    void etcdStartsOnARestoredSnapshotOfAMember() throws IOException {
        State before = restoreSnapshotOf(Server.Kind.QUOIN);
        assertThat(goOnWith(Server.Kind.ETCD)).isEqualTo(before);
    }

    /** The log of a restored snapshot reaches back to its first entry, and holds none of the keys. */
    @Test
    @Tag("long")
    void keepsARestoredSnapshotInMemoryAndNeverTakesItsLogForAll() throws Exception {
        State before = restoreSnapshotOf(Server.Kind.ETCD);
        assertThat(goOnWith(Server.Kind.QUOIN, "--storage-backend=memory")).isEqualTo(before);
        assertThat(goOnWith(Server.Kind.QUOIN)).isEqualTo(before);
        for (Path checkpoint : filesIn(snap(), ".checkpoint")) {
            Files.delete(checkpoint);
        }
        try (Server server = Server.launch(Server.Kind.QUOIN, taken, Map.of())) {
            assertThat(server.process().waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(server.process().exitValue()).isEqualTo(1);
            assertThat(server.log()).contains("there is no checkpoint to rebuild it from");
        }
    }

    private State restoreSnapshotOf(Server.Kind kind) throws IOException {
        Path file = directory.resolve("snapshot");
        State before;
        try (Server server = Embedded.start(kind, written);
                Client client = new Client(server)) {
            Workload.write(client);
            before = State.above(server, 0);
            assertThat(server.etcdctl("snapshot", "save", file.toString()))
                    .extracting(Output::status)
                    .isEqualTo(0);
            Output status = server.etcdctl("snapshot", "status", file.toString());
            assertThat(status.status()).as(status.text()).isEqualTo(0);
            assertThat(status.text()).contains(", " + revision(before) + ", ");
            Output restored = server.etcdctl(
                    "snapshot",
                    "restore",
                    file.toString(),
                    "--name=m",
                    "--initial-cluster=m=http://127.0.0.1:1",
                    "--initial-advertise-peer-urls=http://127.0.0.1:1",
                    "--data-dir=" + taken);
            assertThat(restored.status()).as(restored.text()).isEqualTo(0);
        }
        return before;
    }

    private static String revision(State state) {
        return state.hash().replaceAll(".*at revision (\\d+) .*", "$1");
    }

    private State writeWith(Server.Kind kind, String... options) throws IOException {
        try (Server server = Embedded.start(kind, written, options);
                Client client = new Client(server)) {
            Workload.write(client);
            State state = State.above(server, 0);
            server.stop();
            return state;
        }
    }

    private State goOnWith(Server.Kind kind, String... options) throws IOException {
        try (Server server = Embedded.start(kind, taken, options)) {
            State state = State.above(server, 0);
            server.stop();
            return state;
        }
    }

    private Path snap() {
        return taken.resolve(MEMBER).resolve("snap");
    }

    private static List<Path> filesIn(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }

    private static void copyTree(Path from, Path to) throws IOException {
        List<Path> all = new ArrayList<>();
        try (Stream<Path> tree = Files.walk(from)) {
            tree.filter(path -> !path.toString().endsWith(".tmp") && !path.endsWith("quoin.sock"))
                    .forEach(all::add);
        }
        for (Path path : all) {
            Path target = to.resolve(from.relativize(path));
            if (Files.isDirectory(path)) {
                Files.createDirectories(target);
            } else {
                Files.copy(path, target, LinkOption.NOFOLLOW_LINKS);
            }
        }
    }
}
