package dev.quoin.backend;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.StateStore;
import dev.quoin.backend.buffer.Batching;
import dev.quoin.backend.buffer.StoreMeters;
import dev.quoin.env.LocalDisk;
import dev.quoin.env.fixture.RecordingMeters;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** etcd's alert on slow commits needs the syncs in {@code etcd_disk_backend_commit_duration_seconds}. */
@Timeout(60)
class CommitDurationTest extends ThreeEngines {
    @Test
    void includesTheSyncsThatAreDueAndThoseThatAreAskedFor() throws Exception {
        RecordingMeters meters = new RecordingMeters();
        offer.add(xodus);
        ActiveStore active =
                new ActiveStore(new LocalDisk(), offer, new StoreMeters(meters), Batching.of(3_600_000, 20), "");
        try (StateStore store = active.open(root)) {
            Transactions.put(store, "first");
            store.commit(Durability.BUFFERED);
            assertThat(xodus.syncedBatches).hasValue(1);
            assertThat(meters.observed).hasSize(1);

            store.commit(Durability.SYNCED);
            assertThat(meters.observed)
                    .hasSize(2)
                    .allMatch(name -> name.startsWith("etcd_disk_backend_commit_duration_seconds"));
        }
    }
}
