package dev.quoin.backend.buffer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.backend.HeapEngine;
import dev.quoin.backend.directory.OpenEngine;
import dev.quoin.backend.directory.StoreDirectory;
import dev.quoin.backend.engine.GuardedFactory;
import dev.quoin.env.LocalDisk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BatchQueueTest {

    @Test
    void aGrowingBatchWakesTheWriterAlthoughItWasLargeBeforeTheStoreGrew(@TempDir Path directory) throws Exception {
        OpenEngine engine = new StoreDirectory(new LocalDisk(), directory)
                .open(GuardedFactory.trusted(new HeapEngine("heap", false)), "heap-1");
        BatchQueue queue = new BatchQueue(new Batching(1, Duration.ofHours(1).toNanos(), 10_000), engine.snapshot());
        FutureTask<WriterWork> work = new FutureTask<>(queue::next);
        Thread writer = new Thread(work);
        try {
            // The writer is still busy with an earlier batch, after which this one counts as small.
            put(queue, 8 << 10);
            queue.measured(8 << 20);
            writer.start();
            await().until(() -> writer.getState() == Thread.State.TIMED_WAITING);

            put(queue, 1 << 20);
            assertThat(work).succeedsWithin(Duration.ofSeconds(10)).isInstanceOf(WriterWork.Apply.class);
        } finally {
            queue.close();
        }
    }

    private static void put(BatchQueue queue, int bytes) throws BackendException {
        queue.enter().put(Bucket.META, new byte[1], new byte[bytes]);
        queue.leave();
    }
}
