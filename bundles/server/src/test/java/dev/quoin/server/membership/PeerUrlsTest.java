package dev.quoin.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerUrlsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://127.0.0.1:2380",
                "https://[::1]:2380",
                "http://[fe80::1%25eth0]:1",
                "unix://localhost:1",
                " HTTP://a_b:1 ",
                "http://u:p@a:1",
                "http://a:1?b"
            })
    void takesWhatEtcdTakes(String url) {
        assertThat(PeerUrls.valid(List.of(url), "3.4.0")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nonsense",
                "http://127.0.0.1",
                "ftp://a:1",
                "http://a:1/",
                "http://a:1/path",
                "http://a:b:1",
                "http://a b:1",
                "http://a:238O",
                "http://a:-1",
                "http://a:1,",
                "http://a:1%",
                "http://a%:1",
                "http://a:1?\0b",
                "http://a:1#%",
                "unix://a b",
                "unix:///a\nb",
                "unix://localhost:m1",
                ""
            })
    void refusesWhatEtcdRefuses(String url) {
        assertThat(PeerUrls.valid(List.of("http://a:1", url), "3.7.0")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"unix:///run/m1.sock", "unixs://m1.sock"})
    void takesASocketPathOnlyWhereEveryEtcdDoes(String url) {
        assertThat(PeerUrls.valid(List.of(url), "3.6.0")).isTrue();
        assertThat(PeerUrls.valid(List.of(url), "3.5.0")).isFalse();
        assertThat(PeerUrls.valid(List.of(url), "")).isFalse();
    }

    @Test
    void wantsOneAtLeast() {
        assertThat(PeerUrls.valid(List.of(), "3.7.0")).isFalse();
    }
}
