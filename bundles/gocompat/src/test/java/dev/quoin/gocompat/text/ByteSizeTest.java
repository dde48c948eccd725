package dev.quoin.gocompat.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ByteSizeTest {
    @ParameterizedTest
    @CsvSource({"9,9 B", "999,999 B", "20480,20 kB", "24576,25 kB", "1500000,1.5 MB", "2147483648,2.1 GB"})
    void printsSizesInDecimalUnits(long bytes, String text) {
        assertThat(ByteSize.text(bytes)).isEqualTo(text);
    }
}
