package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A leader whose disk takes longer for a sync than an election; strace holds the calls of the real process. */
@Tag("long")
class StalledDiskTest {

    private static final int SYNC_MICROS = 3_000_000;
    private static final long END_SECONDS = 60;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final HealthPages pages = new HealthPages();

    @Test
    void theLeaderStepsDownAndSaysWhyWhileTheOthersGoOn() throws IOException {
        try (Cluster cluster =
                EmbeddedClusters.startWithProcess("m1", directory, List.of(Kind.QUOIN, Kind.QUOIN, Kind.QUOIN))) {
            Server slow = cluster.members().get(0);
            Server other = cluster.members().get(1);
            cluster.moveLeaderTo(slow);
            try (Stall stall = Stall.of(slow.pid())) {
                Await.until("another leader", () -> {
                    // What is written makes the leader sync; the others are enough for it to be committed.
                    Cluster.put(other, "k", "before");
                    return cluster.leader() != slow;
                });
                Cluster.put(other, "k", "after");
                awaitAll(
                        () -> pages.ready(slow),
                        "[!]log_disk warning: the disk of the log has stalled\n",
                        "[+]serializable_read ok\n");
                awaitAll(
                        () -> pages.metrics(slow),
                        "\nquoin_server_log_disk_stalled 1\n",
                        "\netcd_server_is_leader 0\n");
                Await.until("another member to be well", () -> pages.isReady(other));
                assertThat(stall.goesOn()).isTrue();
            }
            Await.until("the disk to be well again", () -> pages.isReady(slow));
            awaitAll(() -> pages.metrics(slow), "\nquoin_server_log_disk_stalled 0\n");
            assertThat(slow.printed("this leader's disk has stalled; it steps down"))
                    .isTrue();
            cluster.hash();
        }
    }

    /** Waits until a page says all of this at once. */
    private static void awaitAll(Callable<String> page, String... lines) throws IOException {
        Await.until(String.join("", lines), () -> {
            String text = page.call();
            return Stream.of(lines).allMatch(text::contains);
        });
    }

    /** Holds every sync of a process until it is closed. */
    private record Stall(Process tracer) implements Closeable {

        static Stall of(long pid) throws IOException {
            return new Stall(new ProcessBuilder(
                            "strace",
                            "-f",
                            "-qq",
                            "-o",
                            "/dev/null",
                            "-e",
                            "trace=fsync,fdatasync",
                            "-e",
                            "inject=fsync,fdatasync:delay_enter=" + SYNC_MICROS,
                            "-p",
                            Long.toString(pid))
                    .inheritIO()
                    .start());
        }

        boolean goesOn() {
            return tracer.isAlive();
        }

        /** Lets go of the process. */
        @Override
        public void close() throws IOException {
            tracer.destroy();
            try {
                if (!tracer.waitFor(END_SECONDS, TimeUnit.SECONDS)) {
                    tracer.destroyForcibly();
                    throw new IOException("strace does not end");
                }
            } catch (InterruptedException e) {
                throw new IOException("interrupted", e);
            }
        }
    }
}
