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
import org.rocksdb.Cache;

@Tag("long")
class ResourcesTest {

    private static final int STORE_MIB = 300;

    @Test
    void twoStoresStayWithinOneCacheAndTheirOpenFilesAndFreeDeletedSpace(@TempDir Path root) throws Exception {
        ChildJvm.run(List.of("prlimit", "--nofile=600"), root, ResourcesTest.class);
    }

    public static void main(String[] arguments) throws Exception {
        try (Backend first = new RocksDbFactory().open(Path.of("first"));
                Backend second = new RocksDbFactory().open(Path.of("second"))) {
            Records.check(first);
            Cache cache = SharedMemory.acquire().cache;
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
                peak = Math.max(peak, cache.getUsage());
            }
            assertThat(Records.check(first) + Records.check(second)).isEqualTo(2 * STORE_MIB);
            peak = Math.max(peak, cache.getUsage());
            // The cache's own limit is not strict, but what is pinned in it must fit into the rest.
            assertThat(peak).isBetween(SharedMemory.CACHE_BYTES / 2, SharedMemory.BYTES);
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

    private static long openFiles() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("/proc/self/fd"))) {
            return files.count();
        }
    }
}
