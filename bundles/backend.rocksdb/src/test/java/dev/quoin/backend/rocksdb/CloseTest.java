package dev.quoin.backend.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A missing guard shows here as a crash of the JVM. */
@Timeout(60)
class CloseTest {

    private static final int READERS = 3;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void readersAreRefusedWhenTheirStoreOrSnapshotCloses(boolean wholeStore, @TempDir Path root) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(READERS);
        try {
            for (int round = 0; round < 10; round++) {
                try (Backend store = new RocksDbFactory().open(root)) {
                    Records.write(store, round, 1);
                    BackendSnapshot shared = store.snapshot();
                    CountDownLatch reading = new CountDownLatch(READERS);
                    List<Future<?>> readers = new ArrayList<>();
                    for (int i = 0; i < READERS; i++) {
                        readers.add(threads.submit(() -> assertThatThrownBy(() -> readForever(store, shared, reading))
                                .isExactlyInstanceOf(BackendException.class)
                                .hasMessageEndingWith("is closed")));
                    }
                    reading.await();
                    AutoCloseable closed = wholeStore ? store : shared;
                    closed.close();
                    for (Future<?> reader : readers) {
                        reader.get();
                    }
                }
            }
        } finally {
            threads.shutdown();
        }
    }

    private static void readForever(Backend store, BackendSnapshot shared, CountDownLatch reading)
            throws BackendException {
        while (true) {
            assertThat(shared.get(Bucket.KEY, Records.key(7))).isEqualTo(Records.value(7));
            assertThat(Records.check(shared)).isOne();
            reading.countDown();
            assertThat(Records.check(store)).isOne();
            assertThat(store.sizeInUse()).isNotNegative();
            shared.forgetCached();
            store.reclaim();
        }
    }
}
