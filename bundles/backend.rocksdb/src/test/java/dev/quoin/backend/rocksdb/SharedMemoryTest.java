package dev.quoin.backend.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.shares.MemoryShare;
import org.junit.jupiter.api.Test;

class SharedMemoryTest {

    /** The bundle cannot import the table, which is an inner package. */
    @Test
    void takesWhatTheTableOfSharesCountsForIt() {
        assertThat(SharedMemory.BYTES).isEqualTo(MemoryShare.ROCKSDB.bytes());
    }
}
