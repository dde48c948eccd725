package dev.quoin.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SameUrlsTest {
    @ParameterizedTest
    @CsvSource({"http://u@127.0.0.1:2380, true", "http://127.0.0.1:002380, true", "http://127.0.0.1:2381, false"})
    void comparesWhatIsDialed(String url, boolean same) {
        assertThat(SameUrls.same(List.of(url), List.of("http://127.0.0.1:2380")))
                .isEqualTo(same);
    }
}
