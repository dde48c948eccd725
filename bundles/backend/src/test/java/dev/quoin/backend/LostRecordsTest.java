package dev.quoin.backend;

import static dev.quoin.backend.Transactions.revision;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.DamagedStoreException;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.backend.checksum.RecordChecksum;
import dev.quoin.backend.engine.EngineFaultException;
import dev.quoin.env.LocalDisk;
import dev.quoin.env.fixture.Pairs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A store that opens with less than it had is damaged, and a new version of its engine does not get to replace it. */
@Timeout(60)
class LostRecordsTest extends ThreeEngines {

    private final ActiveStore active = active(new LocalDisk(), "");
    private Pairs earlier = new Pairs();
    private byte[] syncedAtFirst = {};

    private Pairs stored() {
        return xodus.stored(root.resolve("backend/xodus-1"));
    }

    private Path synced() {
        return root.resolve("backend/xodus-1.synced");
    }

    private void serve() throws Exception {
        try (StateStore store = active.open(root)) {
            store.checkpointBy(watcher -> {});
            Transactions.append(store, 1);
            store.commit(Durability.SYNCED);
            earlier = stored().copy();
            syncedAtFirst = Files.readAllBytes(synced());
            Transactions.append(store, 2);
            StoreTxn txn = store.begin();
            txn.put(Bucket.AUTH_USERS, revision(1), revision(1));
            txn.end();
        }
    }

    private void lose(String what) {
        switch (what) {
            case "all" -> become(new Pairs());
            case "batches" -> become(earlier);
            case "revisions" -> stored().of(Bucket.KEY).clear();
            case "oldest" -> stored().of(Bucket.KEY).pollFirstEntry();
            case "users" -> stored().of(Bucket.AUTH_USERS).clear();
            case "evidence" ->
                List.of(Bucket.KEY, Bucket.LOCAL)
                        .forEach(bucket -> stored().of(bucket).clear());
            default -> {
                // The number of revisions stays the same.
                stored().of(Bucket.KEY).pollLastEntry();
                stored().of(Bucket.KEY).put(revision(0), RecordChecksum.add(Bucket.KEY, revision(0), new byte[1]));
            }
        }
    }

    private void become(Pairs state) {
        for (Bucket bucket : Bucket.values()) {
            stored().of(bucket).clear();
            stored().of(bucket).putAll(state.of(bucket));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "all, 0 of the 2 batches",
        "batches, 1 of the 2 batches",
        "revisions, key has 0 records instead of 2",
        "oldest, key has 1 records instead of 2",
        "users, authUsers has 0 records instead of 1",
        "evidence, 0 of the 2 batches",
        "newest, newest revision is missing"
    })
    void isDamageAtAStartAndAFaultOfTheEngineAfterAnUpdate(String what, String finding) throws Exception {
        serve();
        Pairs whole = stored().copy();
        int batches = xodus.batches.get();
        lose(what);
        assertThatThrownBy(() -> active.open(root))
                .isInstanceOf(DamagedStoreException.class)
                .hasMessageContaining(finding);

        offer.add(xodus);
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> active.open(root))
                    .isInstanceOf(EngineFaultException.class)
                    .hasMessageContainingAll("the new version", finding);
        }
        assertThatThrownBy(() -> active.openNext(root)).isInstanceOf(EngineFaultException.class);
        assertThat(xodus.batches).hasValue(batches);

        become(whole);
        offer.add(xodus);
        try (StateStore store = active.open(root)) {
            assertThat(Transactions.lastOf(store)).isEqualTo(2);
        }
    }

    @Test
    void theRollbackMayRebuildWhatTheNewVersionHasDestroyed() throws Exception {
        serve();
        lose("all");
        offer.add(xodus);
        assertThatThrownBy(() -> active.open(root)).isInstanceOf(EngineFaultException.class);
        offer.add(xodus);
        assertThatThrownBy(() -> active.open(root)).isInstanceOf(DamagedStoreException.class);
        try (StateStore next = active.openNext(root)) {
            active.activate(next);
        }
        assertThat(Transactions.files(root)).containsExactly("active", "xodus-3");
    }

    @Test
    void aNewVersionMayRebuildAStoreOnWhichTheOldOneHasFailed() throws Exception {
        serve();
        try (StateStore store = active.open(root)) {
            store.checkpointBy(watcher -> {});
            xodus.trouble = () -> {
                throw new BackendException("out of order");
            };
            Transactions.append(store, 3);
            assertThatThrownBy(() -> store.commit(Durability.SYNCED)).hasMessageContaining("out of order");
        }
        lose("all");
        offer.add(xodus);
        assertThatThrownBy(() -> active.open(root)).isInstanceOf(DamagedStoreException.class);
    }

    @Test
    void aCrashMayLoseWholeBatchesButNoBucket() throws Exception {
        serve();
        Files.write(synced(), syncedAtFirst);
        lose("users");
        assertThatThrownBy(() -> active.open(root)).isInstanceOf(DamagedStoreException.class);
        lose("batches");
        try (StateStore store = active.open(root)) {
            assertThat(Transactions.lastOf(store)).isEqualTo(1);
        }
    }

    /** Such a release deletes the file, and updates the sizes but not the inventory. */
    @Test
    void anEarlierReleaseMayChangeTheOtherBucketsButNotLoseRevisions() throws Exception {
        serve();
        Files.delete(synced());
        lose("users");
        active.open(root).close();
        assertThat(synced()).as("a reader writes nothing").doesNotExist();
        lose("oldest");
        assertThatThrownBy(() -> active.open(root)).isInstanceOf(DamagedStoreException.class);
    }

    @Test
    void aDamagedRecordOfTheSyncIsNoEvidence() throws Exception {
        serve();
        byte[] bytes = Files.readAllBytes(synced());
        bytes[0] ^= 1;
        Files.write(synced(), bytes);
        try (StateStore store = active.open(root)) {
            assertThat(Transactions.lastOf(store)).isEqualTo(2);
        }
    }

    @Test
    void aStartKeepsAnOperatorsCopyOfTheStore() throws Exception {
        serve();
        for (String name : List.of("xodus-1.bak", "xodus-2", "xodus-2.tee", "examination.00ff")) {
            Files.createDirectory(root.resolve("backend").resolve(name));
        }
        active.open(root).close();
        assertThat(Transactions.files(root)).containsExactly("active", "xodus-1", "xodus-1.bak");
    }
}
