package dev.quoin.proxy.host;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class NetworkTest {

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "localhost"})
    void anAttemptThatThrowsFailsItsPromise(String host) throws Exception {
        int invalidPort = 65_536;
        try (Network network = new Network("test", 1)) {
            assertThat(network.connect(network.loops().next(), host, invalidPort, 0)
                            .await()
                            .cause())
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }
}
