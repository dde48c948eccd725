package dev.quoin.backend.buffer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.Bucket;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BatchingTest {

    @ParameterizedTest(name = "{4}")
    @CsvSource({
        "  0,   4000,        0, 2000, a batch of less than a page waits",
        "  0,   4096,        0,  100, a page beside an empty store does not",
        "  0,  59000,  6000000, 2000, a batch of less than 1 % of the store waits",
        "  0,  60000,  6000000,  100, a larger one does not",
        "  0, 131072, 90000000,  100, nor does one of 128 KiB beside a large store",
        "100,     10,        0,  100, an interval that was set holds for a small batch too",
        "900, 131072,        0,  900, and for a larger one",
        " -1,   4096,        0,  100, a negative interval is the default",
        " -1,   4000,        0, 2000, also for a small batch"
    })
    void aBatchIsDueByItsSize(long configuredMillis, int bytes, long storeBytes, long dueMillis, String why) {
        WriteBuffer batch = new WriteBuffer();
        batch.begin(0);
        batch.put(Bucket.META, new byte[1], new byte[bytes]);
        assertThat(Duration.ofNanos(Batching.of(configuredMillis, 0).dueNanos(batch, storeBytes)))
                .as(why)
                .hasMillis(dueMillis);
    }

    @Test
    void aNegativeLimitIsTheDefault() {
        assertThat(Batching.of(0, -1).operationsMax()).isEqualTo(Batching.DEFAULT_OPERATIONS);
    }
}
