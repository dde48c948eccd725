package dev.quoin.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Dictionary;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.osgi.framework.FrameworkUtil;

final class DeclaredKeysTest {
    @ParameterizedTest
    @CsvSource({
        "yes, false, true",
        "On, false, true",
        "1, false, true",
        "'true ', false, true",
        "no, true, false",
        "FALSE, true, false",
        "maybe, true, true",
        "maybe, false, false",
        "'', true, true"
    })
    void aBooleanMeansWhatItSaysOrKeepsItsDefault(String text, boolean initial, boolean read) {
        Map<String, Object> written = new HashMap<>(Map.of("Guarded", text, "answer", "yes"));
        Dictionary<String, Object> properties = FrameworkUtil.asDictionary(written);

        DeclaredKeys.asDeclared("orchard", properties, Map.of("guarded", initial, "answer", "no"));

        assertThat(written).isEqualTo(Map.of("guarded", read, "answer", "yes"));
    }
}
