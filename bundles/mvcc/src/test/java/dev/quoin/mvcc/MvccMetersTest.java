package dev.quoin.mvcc;

import static dev.quoin.mvcc.TestStores.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.mvcc.RangeContent;
import dev.quoin.env.fixture.RecordingMeters;
import dev.quoin.mvcc.values.ValueRing;
import org.junit.jupiter.api.Test;

class MvccMetersTest {

    private final RecordingMeters meters = new RecordingMeters();

    @Test
    void countsOperationsAsEtcdDoes() throws Exception {
        MapStore store = new MapStore();
        try (KeyValueStore mvcc = KeyValueStore.open(
                store,
                TestStores.options(false),
                TestStores.CLOCK,
                meters,
                new ValueRing(1024, 2),
                new ValueRing(1024, 2))) {
            TestStores.put(store, mvcc, "a", "123");
            TestStores.write(store, mvcc, txn -> {
                txn.put(bytes("a"), bytes("4"), 0);
                txn.put(bytes("b"), bytes("5"), 0);
                txn.deleteRange(bytes("b"), null);
                txn.deleteRange(bytes("none"), null);
            });
            mvcc.range(bytes("a"), null, 0, 0, RangeContent.COUNT);
            TestStores.compact(store, mvcc, 3);
            mvcc.hashKv(0);
            assertThat(meters.values())
                    .containsEntry("etcd_mvcc_put_total[]", 3L)
                    .containsEntry("etcd_debugging_mvcc_put_total[]", 3L)
                    .containsEntry("etcd_mvcc_delete_total[]", 2L)
                    .containsEntry("etcd_mvcc_range_total[]", 1L)
                    .containsEntry("etcd_mvcc_txn_total[]", 1L)
                    .containsEntry("etcd_debugging_mvcc_db_compaction_keys_total[]", 3L)
                    .containsEntry("etcd_debugging_mvcc_index_compaction_pause_duration_milliseconds[]", 1L)
                    .containsEntry("etcd_debugging_mvcc_db_compaction_total_duration_milliseconds[]", 1L)
                    .containsEntry("etcd_mvcc_hash_rev_duration_seconds[]", 1L)
                    .containsEntry("etcd_mvcc_hash_duration_seconds[]", 0L);
            assertThat(meters.gauge("etcd_debugging_mvcc_keys_total")).isEqualTo(1);
            assertThat(meters.gauge("etcd_debugging_mvcc_current_revision")).isEqualTo(3);
            assertThat(meters.gauge("etcd_debugging_mvcc_compact_revision")).isEqualTo(3);
            assertThat(meters.gauge("etcd_debugging_mvcc_total_put_size_in_bytes"))
                    .isEqualTo(8);
            assertThat(meters.gauge("etcd_debugging_mvcc_db_compaction_last")).isPositive();
            assertThat(meters.gauge("etcd_mvcc_db_total_size_in_bytes")).isNotNaN();
            assertThat(meters.gauge("etcd_mvcc_db_total_size_in_use_in_bytes")).isNotNaN();
        }
    }
}
