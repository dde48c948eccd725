package dev.quoin.etcdctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GoTextTest {
    @Property(tries = 300)
    void anyBytesSurviveTextAndQuoting(@ForAll byte[] bytes) {
        String text = Utf8.text(ByteString.copyFrom(bytes));
        assertThat(Utf8.bytes(text).toByteArray()).isEqualTo(bytes);
        assertThat(Utf8.bytes(GoText.unquote(GoText.quote(text))).toByteArray()).isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource({"9,9 B", "999,999 B", "20480,20 kB", "24576,25 kB", "1500000,1.5 MB", "2147483648,2.1 GB"})
    void printsSizesInDecimalUnits(long bytes, String text) {
        assertThat(GoText.size(bytes)).isEqualTo(text);
    }
}
