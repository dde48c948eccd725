package dev.quoin.exam;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class QuoinOptionSettingsTest {

    @Test
    void aSettingReplacesItsDefaultAndLeavesTheOthers() {
        QuoinOption option =
                QuoinOption.quoin().setting(QuoinOption.MEMBER, "name", "own").setting("com.example", "key", "value");

        Map<String, Map<String, String>> all = option.configurations(Path.of("data"));

        assertThat(all.get(QuoinOption.MEMBER))
                .containsEntry("name", "own")
                .containsEntry("data-dir", "data")
                .containsEntry("advertise-client-urls", option.clientUrl().toString());
        assertThat(all.get("com.example")).isEqualTo(Map.of("key", "value"));
    }

    @Test
    void readinessIsAskedAtTheFirstMetricsUrlOfTheTest() {
        QuoinOption option = QuoinOption.quoin()
                .setting(QuoinOption.ENDPOINT, "listen-metrics-urls", " http://127.0.0.1:1 ,http://127.0.0.1:2");

        assertThat(option.metricsUrl()).hasToString("http://127.0.0.1:1");
    }

    @Test
    void noPortIsGivenTwiceAlsoBeyondOneBlock() {
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            ports.add(FreePorts.url().getPort());
        }

        assertThat(ports).doesNotHaveDuplicates().allMatch(port -> port > 10_000 && port < 32_768);
    }
}
