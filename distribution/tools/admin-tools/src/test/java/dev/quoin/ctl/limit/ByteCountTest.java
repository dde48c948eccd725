package dev.quoin.ctl.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ByteCountTest {
    @ParameterizedTest
    @CsvSource({"0,0", "4096,4096", "7B,7", "100MiB,104857600", "100Mi,104857600", "1.5GB,1500000000", "2 kib,2048"})
    void readsDecimalAndBinaryUnits(String text, long bytes) {
        assertThat(new ByteCount().convert(text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-1", "MiB", "1iB", "1XB", "0.5", "999999999999TiB"})
    void refusesAnythingElse(String text) {
        assertThatThrownBy(() -> new ByteCount().convert(text)).hasMessageContaining("is not a size");
    }
}
