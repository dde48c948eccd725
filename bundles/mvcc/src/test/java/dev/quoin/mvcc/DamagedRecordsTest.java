package dev.quoin.mvcc;

import static dev.quoin.mvcc.TestStores.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.CorruptRecordException;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.mvcc.KeyRange;
import dev.quoin.api.mvcc.RangeContent;
import dev.quoin.mvcc.work.ThreadWorkers;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.channels.Channels;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How the store reacts to records that are missing or cannot be parsed. */
class DamagedRecordsTest {
    private final MapStore store = new MapStore();

    @BeforeEach
    void writeRevisionsTwoAndThree() throws Exception {
        try (KeyValueStore mvcc = TestStores.open(store, false)) {
            TestStores.put(store, mvcc, "a", "1");
            TestStores.put(store, mvcc, "a", "2");
        }
    }

    @Test
    void aRangeFailsIfARecordIsMissing() throws Exception {
        try (KeyValueStore mvcc = TestStores.open(store, false)) {
            deleteRecord(3);
            assertThatThrownBy(() -> mvcc.range(bytes("a"), null, 0, 0, RangeContent.KEYS_AND_VALUES))
                    .isInstanceOf(BackendException.class)
                    .hasMessageContaining("revision 3.0 is in the index and not in the store");
        }
    }

    @Test
    void aCursorFailsIfARecordIsMissing() throws Exception {
        try (KeyValueStore mvcc = TestStores.open(store, false);
                KeyRange range = mvcc.openRange(bytes("a"), null, 0)) {
            deleteRecord(3);
            KeyRange.Cursor cursor = range.cursor(RangeContent.KEYS_AND_VALUES);
            assertThatThrownBy(cursor::next)
                    .isInstanceOf(BackendException.class)
                    .hasMessageContaining("revision 3.0 is in the index and not in the store");
        }
    }

    @Test
    void aDamagedPreviousValueIsOmitted() throws Exception {
        try (KeyValueStore mvcc = TestStores.open(store, false)) {
            TestStores.put(store, mvcc, "a", "3");
            putGarbage(Bucket.KEY, RevisionKey.encode(2, 0, false));
            assertThat(mvcc.history.previous(bytes("a"), 3)).isNull();
            assertThat(mvcc.history.previous(bytes("a"), 4).getValue()).isEqualTo(bytes("2"));
        }
    }

    @Test
    void aWalkReportsAKeyThatIsNotARevision() throws Exception {
        try (KeyValueStore mvcc = TestStores.open(store, false)) {
            putGarbage(Bucket.KEY, new byte[] {0});
            assertThatThrownBy(() -> mvcc.walk().read(100))
                    .isInstanceOf(CorruptRecordException.class)
                    .hasMessageContaining("not a revision");
        }
    }

    @Test
    void aStoreWithADamagedLeaseDoesNotOpen() throws Exception {
        putGarbage(Bucket.LEASE, new byte[Long.BYTES]);
        assertThatThrownBy(() -> TestStores.open(store, false))
                .isInstanceOf(CorruptRecordException.class)
                .hasMessageContaining("not a lease");
    }

    @Test
    void aStoreDoesNotOpenFromASavedIndexIfALeasedRecordIsMissing() throws Exception {
        ByteArrayOutputStream image = new ByteArrayOutputStream();
        try (KeyValueStore mvcc = TestStores.open(store, false)) {
            StoreTxn grant = store.begin();
            mvcc.lessor().grant(grant, 7, 100);
            grant.end();
            TestStores.write(store, mvcc, txn -> txn.put(bytes("leased"), bytes("v"), 7));
            try (BackendSnapshot pinned = store.pin()) {
                mvcc.indexImage(pinned).writeTo(Channels.newChannel(image));
            }
        }
        deleteRecord(4);
        var sources = new Recovery.Sources(null, Channels.newChannel(new ByteArrayInputStream(image.toByteArray())));
        assertThatThrownBy(() -> TestStores.open(store, new ThreadWorkers(), sources))
                .isInstanceOf(CorruptRecordException.class)
                .hasMessageContaining("there is no record of");
    }

    private void deleteRecord(long revision) throws BackendException {
        StoreTxn txn = store.begin();
        txn.delete(Bucket.KEY, RevisionKey.encode(revision, 0, false));
        txn.end();
    }

    private void putGarbage(Bucket bucket, byte[] key) throws BackendException {
        StoreTxn txn = store.begin();
        txn.put(bucket, key, new byte[] {(byte) 0xff});
        txn.end();
    }
}
