package dev.quoin.compat.swap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Seeds;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.DefragmentRequest;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A compacted store is defragmented under load: its space is freed and no request fails. With {@code -Dfull} it holds 1 GB,
 * and the copy time and the longest write are printed beside etcd's; {@code -DcopyRate=BYTES} tries another rate limit.
 */
@Tag("long")
class DefragmentTest {

    private static final int KEYS = 10_000;
    private static final int REVISIONS = 4;

    /** With {@link #REVISIONS} more than 1 GB of values. */
    private static final int KEYS_FULL = Integer.getInteger("keys", 1_000_000);

    private static final int PER_SECOND = 1_000;
    private static final long WARM_UP_NANOS_FULL = TimeUnit.SECONDS.toNanos(40);
    private static final long CALL_MINUTES_MAX = 10;

    /** More than are written, so that no checkpoint competes with the copy. */
    private static final String NO_SNAPSHOT = "--snapshot-count=1000000";

    private static final double KEPT_MAX = 0.6;
    private static final long GOES_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);
    private static final long TIDIED_NANOS = Seeds.full() ? TimeUnit.SECONDS.toNanos(2) : 0;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    @TempDir
    Path directory;

    @Test
    void givesSpaceBackWhileNoRequestFails() throws Exception {
        Path data = directory.resolve("quoin");
        Measured measured = measure(Server.Kind.QUOIN, data);
        assertThat(measured.failures()).isEmpty();
        assertThat((double) measured.bytesAfter()).isLessThan(KEPT_MAX * measured.bytesBefore());
        if (Seeds.full()) {
            report(measured, measure(Server.Kind.ETCD, directory.resolve("etcd")));
        }
    }

    private record Measured(
            long millis, double longestPutMillis, long bytesBefore, long bytesAfter, Iterable<String> failures) {}

    private static Measured measure(Server.Kind kind, Path data) throws Exception {
        Keys keys = new Keys(Seeds.full() ? KEYS_FULL : KEYS);
        Map<String, String> environment = Seeds.full() ? Server.asInstalled("3g") : Map.of("QUOIN_HEAP", "400m");
        List<String> flags = new ArrayList<>(List.of(NO_SNAPSHOT, "--quota-backend-bytes=8589934592"));
        String rate = System.getProperty("copyRate");
        if (kind == Server.Kind.QUOIN && rate != null) {
            flags.add("--backend-copy-rate=" + rate);
        }
        try (Server server = Server.start(kind, data, environment, flags.toArray(String[]::new));
                Client client = new Client(server)) {
            Random random = new Random(1);
            long revision = 0;
            for (int i = 0; i < REVISIONS; i++) {
                revision = keys.fill(client, random);
            }
            client.keyValues()
                    .withDeadlineAfter(CALL_MINUTES_MAX, TimeUnit.MINUTES)
                    .compact(CompactionRequest.newBuilder()
                            .setRevision(revision)
                            .setPhysical(true)
                            .build());
            long before = bytes(data);
            long millis;
            double longestPutMillis;
            PacedLoad load = new PacedLoad(client, keys, PER_SECOND, 0, 2);
            try (load) {
                if (Seeds.full()) {
                    LockSupport.parkNanos(WARM_UP_NANOS_FULL);
                    load.settle();
                }
                long from = load.times().elapsedMillis();
                client.maintenance()
                        .withDeadlineAfter(CALL_MINUTES_MAX, TimeUnit.MINUTES)
                        .defragment(DefragmentRequest.getDefaultInstance());
                millis = load.times().elapsedMillis() - from;
                load.awaitAnswers();
                longestPutMillis = load.times().sinceLast().getMaxValue() / 1e6;
            }
            keys.check(client);
            return new Measured(millis, longestPutMillis, before, bytesOnceTidied(data, before), load.failures());
        }
    }

    private static void report(Measured quoin, Measured etcd) throws IOException {
        String table = """
                defragmentation      Quoin     etcd  ratio  target
                copy time, ms     %8d %8d  %5.2f  at most 5
                longest write, ms %8.0f %8.0f  %5.2f  below 0.2
                MiB before        %8d %8d
                MiB after         %8d %8d
                """.formatted(
                        quoin.millis(),
                        etcd.millis(),
                        (double) quoin.millis() / etcd.millis(),
                        quoin.longestPutMillis(),
                        etcd.longestPutMillis(),
                        quoin.longestPutMillis() / etcd.longestPutMillis(),
                        quoin.bytesBefore() >> 20,
                        etcd.bytesBefore() >> 20,
                        quoin.bytesAfter() >> 20,
                        etcd.bytesAfter() >> 20);
        System.out.println(table);
        Figures.say("%s", table);
    }

    /** The store that was left goes piece by piece, as soon as nobody reads it any more. */
    private static long bytesOnceTidied(Path data, long before) throws IOException {
        long begun = System.nanoTime();
        long least = before;
        long lessNanos = begun;
        while (System.nanoTime() - begun < GOES_NANOS_MAX
                && (least >= KEPT_MAX * before || System.nanoTime() - lessNanos < TIDIED_NANOS)) {
            LockSupport.parkNanos(POLL_NANOS);
            long now = bytes(data);
            if (now < least) {
                least = now;
                lessNanos = System.nanoTime();
            }
        }
        return least;
    }

    /** What the store takes on the disk, without the log and the checkpoints. Files go while it is being asked. */
    private static long bytes(Path data) throws IOException {
        long[] sum = {0};
        Files.walkFileTree(data.resolve("member").resolve("snap"), new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                sum[0] += file.toString().endsWith(".checkpoint") ? 0 : attributes.size();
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
