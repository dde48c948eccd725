package dev.quoin.v3.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.rpc.grpc.caller.CallerOptions;
import io.grpc.Metadata;
import io.grpc.StatusException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForwardingTest {
    private static final String[] WEB_SOCKET = {"upgrade", "websocket", "connection", "Upgrade", "host", "member:2379"};

    @Test
    void passesOnOnlyTheMetadataThatEtcdReads() {
        Metadata metadata = Forwarding.metadata(
                request("grpc-metadata-hasleader", "true", "grpc-metadata-other", "x", "authorization", "Bearer t"));
        assertThat(metadata.keys()).containsExactlyInAnyOrder("hasleader", "authorization");
        assertThat(token(request("authorization", "Bearer t"))).isEqualTo("t");
    }

    @Test
    void aWebSocketTakesItsTokenFromTheSubprotocol() {
        assertThat(token(webSocket("sec-websocket-protocol", "Bearer, t"))).isEqualTo("t");
        assertThat(token(request("sec-websocket-protocol", "Bearer, t"))).isNull();
    }

    @ParameterizedTest
    @CsvSource({"'', true", "https://member:2379, true", "https://other:2379, false", "https://other.member:2379, false"
    })
    void cookiesAndCertificatesCountOnlyForThisServersOwnPages(String origin, boolean counts) throws StatusException {
        HttpRequest request = webSocket("origin", origin, "cookie", "a=b; token=t");
        assertThat(token(request)).isEqualTo(counts ? "t" : null);
        assertThat("alice".equals(Forwarding.options(request).getOption(CallerOptions.COMMON_NAME)))
                .isEqualTo(counts);
    }

    @Test
    void aTimeoutBecomesADeadline() throws StatusException {
        assertThat(Forwarding.options(request("grpc-timeout", "3H"))
                        .getDeadline()
                        .timeRemaining(TimeUnit.MINUTES))
                .isBetween(170L, 180L);
        assertThat(Forwarding.options(request("grpc-timeout", "0S")).getDeadline())
                .isNull();
        assertThatThrownBy(() -> Forwarding.options(request("grpc-timeout", "3s")))
                .hasMessageContaining("invalid grpc-timeout");
    }

    private static String token(HttpRequest request) {
        return Forwarding.metadata(request).get(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER));
    }

    private static HttpRequest webSocket(String... headers) {
        return request(Stream.concat(Stream.of(WEB_SOCKET), Stream.of(headers)).toArray(String[]::new));
    }

    /** From a client with a certificate for alice. */
    private static HttpRequest request(String... namesAndValues) {
        Map<String, List<String>> headers = new HashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            headers.put(namesAndValues[i], List.of(namesAndValues[i + 1]));
        }
        return new HttpRequest("GET", "/v3/watch", Map.of(), headers, new byte[0], "client", "", "alice");
    }
}
