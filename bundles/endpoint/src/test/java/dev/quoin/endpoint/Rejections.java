package dev.quoin.endpoint;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.endpoint.connection.TlsAdmission;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.tls.Authority;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Reads from the log why a listener rejects a connection. Its client sees only an alert, a reset or the end of the stream. */
final class Rejections {
    /** JDKs differ in the words before these. */
    static final String NO_CERTIFICATE = "certificate chain";

    static final String WRONG_NAME = "client certificate authentication failed";
    static final String UNKNOWN_AUTHORITY = "x509: certificate signed by unknown authority";

    private static final Logger LOG = Logger.getLogger(TlsAdmission.class.getName());

    private Rejections() {}

    static String revoked(Authority.Issued certificate) {
        return "certificate serial " + certificate.serial().toString(16) + " revoked";
    }

    /** Asserts that the call fails, and that a listener has rejected a connection for this reason. */
    static void assertRejected(String reason, ThrowingCallable call) {
        List<String> lines = new CopyOnWriteArrayList<>();
        LOG.setFilter(line -> {
            lines.add(line.getMessage());
            return false;
        });
        try {
            assertThatThrownBy(call).isInstanceOfAny(IOException.class, StatusRuntimeException.class);
            Await.until(
                    Duration.ofSeconds(20),
                    () -> "\"" + reason + "\" in " + lines,
                    () -> lines.stream().anyMatch(line -> line.contains(reason)));
        } finally {
            LOG.setFilter(null);
        }
    }
}
