package dev.quoin.compat.swap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.DefragmentRequest;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A compacted store is defragmented under load: its space is freed and no request fails. */
@Tag("long")
class DefragmentTest {

    private static final int KEYS = 10_000;
    private static final int REVISIONS = 4;

    private static final int PER_SECOND = 200;
    private static final int PUTS_AROUND = 100;
    private static final long CALL_MINUTES_MAX = 10;

    /** More than are written, so that no checkpoint competes with the copy. */
    private static final String NO_SNAPSHOT = "--snapshot-count=1000000";

    private static final double KEPT_MAX = 0.6;

    @TempDir
    Path directory;

    @Test
    void givesSpaceBackWhileNoRequestFails() throws Exception {
        Path data = directory.resolve("quoin");
        Keys keys = new Keys(KEYS);
        try (Server server = Server.start(Server.Kind.QUOIN, data, NO_SNAPSHOT);
                Client client = new Client(server)) {
            Random random = new Random(1);
            long revision = 0;
            for (int i = 0; i < REVISIONS; i++) {
                revision = keys.fill(client, random);
            }
            // Before the compaction, after which Xodus frees files by itself.
            long before = bytes(data);
            Path engines = data.resolve("member/snap/backend");
            assertThat(engines.resolve("xodus-1")).isDirectory();
            client.keyValues()
                    .withDeadlineAfter(CALL_MINUTES_MAX, TimeUnit.MINUTES)
                    .compact(CompactionRequest.newBuilder()
                            .setRevision(revision)
                            .setPhysical(true)
                            .build());
            long sizeBefore = client.status().getDbSize();
            PacedLoad load = new PacedLoad(client, keys, PER_SECOND, 0, 2);
            try (load) {
                load.awaitPuts(PUTS_AROUND);
                client.maintenance()
                        .withDeadlineAfter(CALL_MINUTES_MAX, TimeUnit.MINUTES)
                        .defragment(DefragmentRequest.getDefaultInstance());
                load.awaitPuts(PUTS_AROUND);
            }
            keys.check(client);
            assertThat(load.failures()).isEmpty();
            assertThat((double) client.status().getDbSize()).isLessThan(KEPT_MAX * sizeBefore);
            // The old store is deleted piece by piece, after its last reader has ended.
            Await.until("the space is freed", () -> !Files.exists(engines.resolve("xodus-1")));
            assertThat((double) bytes(data)).isLessThan(KEPT_MAX * before);
        }
    }

    /** What the store takes on the disk, without the log, the checkpoints and the reserve. Files go while it is being asked. */
    private static long bytes(Path data) throws IOException {
        long[] sum = {0};
        Files.walkFileTree(data.resolve("member").resolve("snap"), new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                sum[0] += file.toString().endsWith(".checkpoint") || file.endsWith("reserve") ? 0 : attributes.size();
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException gone) {
                return FileVisitResult.CONTINUE;
            }
        });
        return sum[0];
    }
}
