package dev.quoin.backend;

import static dev.quoin.backend.Transactions.append;
import static dev.quoin.backend.Transactions.awaitFiles;
import static dev.quoin.backend.Transactions.lastOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.MoveProgress.Step;
import dev.quoin.api.backend.StateStore;
import dev.quoin.backend.buffer.Batching;
import dev.quoin.env.LocalDisk;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Another engine is configured while the store is on its way already. */
@Timeout(60)
class ConfiguredEngineTest extends ThreeEngines {

    private static final Batching SAME = Batching.of(3_600_000, 20);
    private static final int WRITTEN = 50;

    private static void fill(StateStore store) throws BackendException {
        for (long main = 1; main <= WRITTEN; main++) {
            append(store, main);
        }
        store.commit(Durability.BUFFERED);
    }

    @Test
    void theStoreGoesThereWhenItsDefragmentationHasEnded() throws Exception {
        ActiveStore active = active(new LocalDisk(), "xodus");
        try (StateStore store = active.open(root)) {
            fill(store);
            new BackendOperations(offer, active, () -> "")
                    .defragment(progress -> {
                        if (progress.step() == Step.CHECK) {
                            active.configure(SAME, "other");
                        }
                    })
                    .await();
            awaitFiles(root, "active", "other-3");
            assertThat(store.engine()).isEqualTo("other");
            assertThat(lastOf(store)).isEqualTo(WRITTEN);
        }
    }

    @Test
    void theStoreComesBackWhereTheFormerValueIsConfiguredAgain() throws Exception {
        ActiveStore active = active(new LocalDisk(), "xodus");
        try (StateStore store = active.open(root)) {
            fill(store);
            other.trouble = () -> {
                other.trouble = () -> {};
                active.configure(SAME, "xodus");
            };
            active.configure(SAME, "other");
            awaitFiles(root, "active", "xodus-3");
            assertThat(store.engine()).isEqualTo("xodus");
            assertThat(lastOf(store)).isEqualTo(WRITTEN);
        }
    }
}
