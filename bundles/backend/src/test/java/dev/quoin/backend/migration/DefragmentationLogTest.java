package dev.quoin.backend.migration;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefragmentationLogTest {
    @ParameterizedTest
    @CsvSource({"0, 0 B", "803, 803 B", "1000, 1.0 kB", "9999, 10 kB", "20480, 20 kB", "2147483648, 2.1 GB"})
    void writesSizesAsEtcdDoes(long bytes, String text) {
        assertThat(DefragmentationLog.humanized(bytes)).isEqualTo(text);
    }
}
