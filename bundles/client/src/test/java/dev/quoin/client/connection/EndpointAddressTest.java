package dev.quoin.client.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class EndpointAddressTest {
    @ParameterizedTest
    @CsvSource({
        "http://a:1, a, 1, false",
        "HTTPS://a:1/, a, 1, true",
        "https://a, a, 443, true",
        "a:2379, a, 2379, true",
        "[::1]:2379, ::1, 2379, true",
        ":2379, 127.0.0.1, 2379, true",
        "unix://localhost:1, localhost:1, -1, false",
        "unixs:///run/etcd.sock, /run/etcd.sock, -1, true"
    })
    void parses(String endpoint, String host, int port, boolean secure) {
        assertThat(EndpointAddress.parse(endpoint, true)).isEqualTo(new EndpointAddress(host, port, secure));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "ftp://a:1", "a:b", "a:65536", "http://"})
    void refuses(String endpoint) {
        assertThatThrownBy(() -> EndpointAddress.parse(endpoint, false))
                .hasMessageStartingWith("invalid endpoint \"" + endpoint + "\"");
    }
}
