package dev.quoin.ctl;

import dev.quoin.os.FailureText;
import io.grpc.Status;
import java.util.Objects;

/** Describes the failures of the commands that use the v3 API. */
public final class Clients {
    private Clients() {}

    /** Why a call failed, with the cause of a failed connection. */
    public static String reason(RuntimeException failure) {
        Status status = Status.fromThrowable(failure);
        Throwable cause = status.getCause();
        if (cause != null && FailureText.of(cause).contains("not an SSL/TLS record")) {
            // Netty's own message is a dump of the bytes.
            return "the endpoint does not serve TLS";
        }
        return Objects.requireNonNullElse(
                        status.getDescription(), status.getCode().name())
                + (cause == null ? "" : " (" + FailureText.of(cause) + ")");
    }
}
