package dev.quoin.compat.crash;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.env.LocalDisk;
import dev.quoin.env.SystemClock;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.wal.SegmentedLogs;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a member does whose log does not hold all that there was: not yet, or no longer. */
@Tag("long")
class LostLogTest {

    private static final int VALUE_BYTES = 1 << 20;
    private static final int VALUES = 150;
    private static final int LARGE_KEYS = 30;
    private static final int KEYS_MAX = 50_000;
    private static final ByteString KEY = ByteString.copyFromUtf8("big");

    @Test
    void isBootstrappedAgainAfterAKillBeforeItsFirstEntry(@TempDir Path directory) throws Exception {
        Path data = directory.resolve("data");
        try (Server server = embedded(data).start()) {
            server.stop();
        }
        Path wal = data.resolve("member").resolve("wal");
        SegmentedLogs logs = new SegmentedLogs(new LocalDisk(), new SystemClock());
        byte[] metadata;
        try (WriteAheadLog log = logs.open(wal, SnapshotMark.NONE)) {
            metadata = log.takeContent().metadata();
        }
        Damage.deleteTree(data);
        logs.create(wal, metadata).close();
        try (Server server = embedded(data).start()) {
            assertThat(server.etcdctl("put", "a", "b").text()).isEqualTo("OK\n");
        }
    }

    @Test
    void rebuildsFromACheckpointAndRefusesWithoutOne(@TempDir Path directory) throws Exception {
        Path data = directory.resolve("data");
        String[] options = {"--storage-backend=memory", "--snapshot-count=20", "--max-wals=1"};
        try (Server server = Server.start(Server.Kind.QUOIN, data, options);
                Client client = new Client(server)) {
            try {
                writeAndCompact(client);
            } catch (StatusRuntimeException e) {
                throw new AssertionError("the server said: " + server.log(), e);
            }
            server.kill();
        }
        assertThat(data.resolve("member/wal/0000000000000000-0000000000000000.wal"))
                .doesNotExist();
        try (Server server = embedded(data, options).start();
                Client client = new Client(server)) {
            assertThat(client.keyValues()
                            .range(RangeRequest.newBuilder().setKey(KEY).build())
                            .getKvs(0)
                            .getValue())
                    .isEqualTo(value(VALUES));
        }
        deleteCheckpoints(data.resolve("member").resolve("snap"));
        try (Server server = embedded(data, options).launch()) {
            assertThat(server.awaitExit()).isEqualTo(1);
            assertThat(server.log())
                    .contains("entries that the log no longer holds")
                    .contains("restore the backend directory or a snapshot")
                    .contains("etcdutl rebuild --data-dir=");
        }
    }

    @Test
    void comesBackInMemoryFromACheckpointThatIsOlderThanItsSnapshots(@TempDir Path directory) throws Exception {
        Path data = directory.resolve("data");
        String[] options = {"--storage-backend=memory", "--snapshot-count=20"};
        Path snap = data.resolve("member").resolve("snap");
        int keys = 0;
        try (Server server = Server.start(Server.Kind.QUOIN, data, options);
                Client client = new Client(server)) {
            // Small ones in the end: the log does not grow by a share of the store then, and no further checkpoint is
            // due.
            while (newest(snap, ".checkpoint") == 0 || newest(snap, ".checkpoint") >= newest(snap, ".snap")) {
                assertThat(keys).isLessThan(KEYS_MAX);
                client.keyValues()
                        .put(PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8("key" + keys))
                                .setValue(keys < LARGE_KEYS ? value(keys) : KEY)
                                .build());
                keys++;
            }
            server.kill();
        }
        try (Server server = embedded(data, options).start()) {
            assertThat(server.etcdctl("get", "key", "--prefix", "--keys-only")
                            .text()
                            .lines())
                    .filteredOn(line -> !line.isEmpty())
                    .hasSize(keys);
        }
    }

    private static Server embedded(Path data, String... options) {
        return Server.of(Server.Kind.QUOIN, data)
                .alwaysEmbedded()
                .at(Release.INSTALLED)
                .flags(options);
    }

    /** The highest index that a file of this kind has in its name, or 0. */
    private static long newest(Path snap, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(snap)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(suffix))
                    .map(name -> name.substring(0, name.length() - suffix.length()))
                    .mapToLong(name -> Long.parseLong(name.substring(name.indexOf('-') + 1), 16))
                    .max()
                    .orElse(0);
        }
    }

    private static void writeAndCompact(Client client) {
        for (int i = 1; i <= VALUES; i++) {
            client.keyValues()
                    .put(PutRequest.newBuilder().setKey(KEY).setValue(value(i)).build());
            if (i % 10 == 0) {
                client.keyValues()
                        .compact(dev.quoin.rpc.etcdserverpb.CompactionRequest.newBuilder()
                                .setRevision(i)
                                .build());
            }
        }
    }

    private static ByteString value(int number) {
        return ByteString.copyFrom(new byte[VALUE_BYTES]).concat(ByteString.copyFromUtf8("v" + number));
    }

    private static void deleteCheckpoints(Path snap) throws IOException {
        List<Path> checkpoints;
        try (Stream<Path> files = Files.list(snap)) {
            checkpoints = files.filter(file -> file.toString().endsWith(".checkpoint"))
                    .toList();
        }
        assertThat(checkpoints).isNotEmpty();
        for (Path checkpoint : checkpoints) {
            Files.delete(checkpoint);
        }
    }
}
