package dev.quoin.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

final class ClientsTest {
    @Test
    void explainsATlsConnectionToAPlainPort() {
        Status status = Status.UNAVAILABLE
                .withDescription("io exception")
                .withCause(new SSLException("not an SSL/TLS record: 485454502f312e31"));
        assertThat(Clients.reason(status.asRuntimeException())).isEqualTo("the endpoint does not serve TLS");
    }
}
