package dev.quoin.gocompat.net;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberListTest {
    @Test
    void orderAndWhiteSpaceDoNotMatter() throws Exception {
        assertThat(MemberList.parse(" b = HTTP://b:2380\u00a0,\n\u00a0a\u200b=https://[::1]:2380,\u00a0")
                        .peerUrls())
                .containsExactly(Map.entry("a", "https://[::1]:2380"), Map.entry("b", "http://b:2380"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ",",
                "http://a:2380",
                "=http://a:2380",
                "a=a:2380",
                "a=http://a",
                "a=http://a:0",
                "a=http://a:70000",
                "a=http://0.0.0.0:2380",
                "a=unix://a:2380",
                "a=http://a:2380,a=http://b:2380",
                "a=http://a:2380,b=http://a:2380",
                "a=http://a:2380 b=http://b:2380",
                "a=http://a:2380;b=http://b:2380"
            })
    void refusesAListThatCannotWork(String text) {
        assertThatThrownBy(() -> MemberList.parse(text)).isInstanceOf(FlagValueException.class);
    }

    @Seeded
    void aDamagedListIsReadOrRefused(long seed) {
        Random random = new Random(seed);
        for (int round = 0; round < 50; round++) {
            String text =
                    new String(Fuzz.mutate(random, "a=http://a:2380,b=https://[::1]:2380".getBytes(UTF_8)), UTF_8);
            try {
                assertThat(MemberList.parse(text).peerUrls().values())
                        .allMatch(url -> MemberList.clientUrl(url, true).startsWith("https://"));
            } catch (FlagValueException e) {
                assertThat(e.getMessage()).isNotBlank();
            }
        }
    }
}
