package dev.quoin.backend.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.backend.contract.ContractBatch;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Numbered records of 4 KiB. */
final class Records {

    static final int PER_MIB = 256;

    private Records() {}

    static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    static byte[] value(int number) {
        return Arrays.copyOf(key(~number), 4 << 10);
    }

    /** Writes one batch for each MiB in a range. */
    static void write(Backend store, int fromMib, int toMib) throws BackendException {
        for (int mib = fromMib; mib < toMib; mib++) {
            ContractBatch batch = new ContractBatch();
            for (int i = mib * PER_MIB; i < (mib + 1) * PER_MIB; i++) {
                batch.append(Bucket.KEY, key(i), value(i));
            }
            store.apply(batch, Durability.BUFFERED);
        }
    }

    /** Checks that the state holds whole batches from the first one on, and returns their number. */
    static int check(BackendSnapshot state) throws BackendException {
        int read = 0;
        try (BackendSnapshot.Cursor records = state.scan(Bucket.KEY, new byte[0], null)) {
            while (records.next()) {
                assertThat(Arrays.equals(records.value(), value(read++))).isTrue();
            }
        }
        assertThat(state.count(Bucket.KEY)).isEqualTo(read);
        assertThat(read % PER_MIB).isZero();
        return read / PER_MIB;
    }

    static int check(Backend store) throws BackendException {
        try (BackendSnapshot state = store.snapshot()) {
            return check(state);
        }
    }
}
