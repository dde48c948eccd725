package dev.quoin.backend.xodus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.backend.contract.ContractBatch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Cleans files of very small records in a JVM whose heap does not hold the live records of one file. */
@Tag("ci")
class CleanerHeapTest {
    private static final int RECORDS = 500_000;
    private static final int BATCH_RECORDS = 10_000;

    @Test
    void copiesAFileOfSmallRecordsInASmallHeapAndLosesNone(@TempDir Path root) throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx40m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        System.getProperty("java.class.path"),
                        CleanerHeapTest.class.getName(),
                        root.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();

        try (Backend backend = XodusBackend.open(root, UnsyncedWriter::new);
                BackendSnapshot snapshot = backend.snapshot()) {
            int wrong = 0;
            for (int i = 0; i < RECORDS; i++) {
                wrong += Arrays.equals(snapshot.get(Bucket.KEY, bytes(i)), isDeleted(i) ? null : bytes(~i)) ? 0 : 1;
            }
            assertThat(wrong).isZero();
        }
    }

    public static void main(String[] arguments) throws BackendException {
        Path root = Path.of(arguments[0]);
        try (Backend backend = XodusBackend.open(root, UnsyncedWriter::new)) {
            for (int first = 0; first < RECORDS; first += BATCH_RECORDS) {
                ContractBatch puts = new ContractBatch();
                ContractBatch deletions = new ContractBatch();
                for (int i = first; i < first + BATCH_RECORDS; i++) {
                    puts.append(Bucket.KEY, bytes(i), bytes(~i));
                    if (isDeleted(i)) {
                        deletions.delete(Bucket.KEY, bytes(i));
                    }
                }
                backend.apply(puts, Durability.BUFFERED);
                backend.apply(deletions, Durability.BUFFERED);
            }
            Path oldest = root.resolve("00000000000.xd");
            assertThat(oldest).exists();
            // The two newest files are never cleaned.
            for (int i = 0; backend.sizeOnDisk() <= 16 << 20; i++) {
                backend.apply(new ContractBatch().put(Bucket.META, bytes(i), new byte[1 << 18]), Durability.BUFFERED);
            }
            backend.reclaim();
            await().atMost(2, TimeUnit.MINUTES).until(() -> !Files.exists(oldest));
        }
    }

    private static boolean isDeleted(int record) {
        return record % 4 == 0;
    }

    private static byte[] bytes(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }
}
