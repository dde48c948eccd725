package dev.quoin.backend;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreMove;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.env.LocalDisk;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A defragmentation copies nothing that an acknowledged compaction deletes. */
@Timeout(60)
class DefragmentAfterCompactionTest extends ThreeEngines {
    @Test
    void waitsForTheDeletionsAndTakesThoseThatAreStillBuffered() throws Exception {
        ActiveStore active = active(new LocalDisk(), "");
        try (StateStore store = active.open(root)) {
            store.checkpointBy(watcher -> {});
            StoreTxn txn = store.begin();
            txn.append(Bucket.KEY, Transactions.revision(1), new byte[100_000]);
            txn.put(Bucket.META, "scheduledCompactRev".getBytes(UTF_8), Transactions.revision(2));
            txn.end();
            store.commit(Durability.SYNCED);

            StoreMove defragmentation = new BackendOperations(offer, active, () -> "").defragment(progress -> {});
            await().until(() -> defragmentation.progress().step().isEnd() || copierWaits());
            txn = store.begin();
            txn.delete(Bucket.KEY, Transactions.revision(1));
            txn.put(Bucket.META, "finishedCompactRev".getBytes(UTF_8), Transactions.revision(2));
            txn.end();

            assertThat(defragmentation.await().bytes()).isBetween(1L, 1_000L);
        }
    }

    private static boolean copierWaits() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread ->
                        thread.getName().equals("backend-copier") && thread.getState() == Thread.State.TIMED_WAITING);
    }
}
