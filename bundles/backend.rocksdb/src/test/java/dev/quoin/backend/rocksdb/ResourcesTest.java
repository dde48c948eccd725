package dev.quoin.backend.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.backend.contract.ContractBatch;
import dev.quoin.os.OpenFileLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class ResourcesTest {

    private static final int STORE_MIB = 300;

    @Test
    void twoStoresStayWithinTheirNativeMemoryAndOpenFilesAndFreeDeletedSpace(@TempDir Path root) throws Exception {
        System.out.print(ChildJvm.run(
                List.of("prlimit", "--nofile=600"), root, ResourcesTest.class, "-Xms229m", "-XX:+AlwaysPreTouch"));
    }

    public static void main(String[] arguments) throws Exception {
        try (Backend first = new RocksDbFactory().open(Path.of("first"));
                Backend second = new RocksDbFactory().open(Path.of("second"))) {
            Records.check(first);
            long memory = anonymousBytes();
            long files = openFiles();
            long peak = 0;
            for (int mib = 0; mib < STORE_MIB; mib++) {
                Records.write(first, mib, mib + 1);
                Records.write(second, mib, mib + 1);
                // It is left open, as by a client that has stopped reading.
                assertThat(first.snapshot()
                                .scan(Bucket.KEY, Records.key(mib * Records.PER_MIB / 2), null)
                                .next())
                        .isTrue();
                peak = Math.max(peak, anonymousBytes() - memory);
            }
            assertThat(Records.check(first) + Records.check(second)).isEqualTo(2 * STORE_MIB);
            peak = Math.max(peak, anonymousBytes() - memory);
            System.out.println(
                    "native memory grew by " + (peak >> 20) + " MiB; the limit is " + (SharedMemory.BYTES >> 20));
            // Each store may hold three batches beyond the limit.
            assertThat(peak).isLessThan(SharedMemory.BYTES + (6 << 20));
            assertThat(openFiles() - files)
                    .isLessThanOrEqualTo(2L * OpenFileLimits.ofProcess().storeFiles());
            freesDeletedSpace(second);
        }
    }

    private static void freesDeletedSpace(Backend store) throws BackendException {
        ContractBatch deletions = new ContractBatch();
        IntStream.range(Records.PER_MIB, STORE_MIB * Records.PER_MIB)
                .forEach(i -> deletions.delete(Bucket.KEY, Records.key(i)));
        store.apply(deletions, Durability.BUFFERED);
        store.reclaim();
        await().atMost(1, TimeUnit.MINUTES).until(() -> store.sizeOnDisk() < 4 << 20);
        assertThat(Records.check(store)).isOne();
    }

    private static long anonymousBytes() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/status")).stream()
                .filter(line -> line.startsWith("RssAnon"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                .sum();
    }

    private static long openFiles() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("/proc/self/fd"))) {
            return files.count();
        }
    }
}
