package dev.quoin.common.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quoin.gocompat.x509.SelfSigned;
import dev.quoin.itests.support.http.FaultRelay;
import dev.quoin.itests.support.http.FaultRelay.Fault;
import dev.quoin.itests.support.http.LoopbackServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class OutboundHttpTest {
    private final LoopbackServer server = new LoopbackServer() {
        @Override
        protected void handle(Request request) throws IOException {
            request.reply(200, "hello");
        }
    };

    @AfterEach
    void stop() {
        server.close();
    }

    private static SelfSigned certificate() throws Exception {
        return SelfSigned.ecdsa(List.of("127.0.0.1"), 1, Instant.now().minusSeconds(60));
    }

    private static OutboundHttp http(Map<String, String> environment) {
        return new OutboundHttp(environment, Duration.ofMinutes(1));
    }

    private static String get(OutboundHttp http, String url) throws IOException {
        try (OutboundResponse response = http.get(url + "/", Map.of())) {
            return new String(response.bytes(100), UTF_8);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void uploadThatTheServerStopsReadingTimesOut(boolean secure) throws Exception {
        SelfSigned tls = certificate();
        OutboundHttp http =
                new OutboundHttp(Map.of(), Duration.ofMillis(300)).withAuthorities(List.of(tls.certificate()));
        byte[] body = new byte[32 << 20];
        try (FaultRelay relay = secure
                ? FaultRelay.withTls(server.url(), tls.key(), tls.certificate())
                : new FaultRelay(server.url())) {
            relay.faults = head -> Fault.STALL_REQUEST;
            // On a busy machine the handshake may time out first.
            Throwable failure;
            do {
                failure = catchThrowable(
                        () -> http.send("PUT", relay.url(), Map.of(), new ByteArrayInputStream(body), body.length));
            } while (failure instanceof SocketTimeoutException
                    && !failure.getMessage().startsWith("Write"));
            assertThat(failure).hasMessage("Write timed out");
        }
    }

    @Test
    void responseThatIsCutIsAFailure() throws IOException {
        try (FaultRelay relay = new FaultRelay(server.url())) {
            relay.faults = head -> Fault.CUT_RESPONSE;
            assertThatThrownBy(() -> get(http(Map.of()), relay.url())).isInstanceOf(IOException.class);
        }
    }

    @Test
    void trustsTheVariablesUnlessAuthoritiesAreGiven(@TempDir Path directory) throws Exception {
        SelfSigned tls = certificate();
        Path file = directory.resolve("ca.pem");
        tls.write(file, directory.resolve("key.pem"));
        OutboundHttp byVariables = http(Map.of("SSL_CERT_FILE", file.toString(), "SSL_CERT_DIR", "missing"));
        try (FaultRelay relay = FaultRelay.withTls(server.url(), tls.key(), tls.certificate())) {
            assertThat(get(byVariables, relay.url())).isEqualTo("hello");
            assertThat(get(http(Map.of()).withCaFile(file.toString()), relay.url()))
                    .isEqualTo("hello");
            assertThatThrownBy(() -> get(
                            byVariables.withAuthorities(List.of(certificate().certificate())), relay.url()))
                    .isInstanceOf(SSLException.class);
        }
    }

    @Test
    void usesTheProxyOfTheEnvironment() throws IOException {
        assertThat(get(http(Map.of("HTTP_PROXY", server.url())), "http://store.test"))
                .isEqualTo("hello");
    }
}
