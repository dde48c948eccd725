package dev.quoin.itests.operations.torture;

import java.net.ConnectException;

/** An error after which a client may try again: a lost connection, a time-out, an election, an expired token. */
final class Retry extends Exception {
    private static final long serialVersionUID = 1;

    private final boolean sent;

    Retry(String reason, boolean sent) {
        super(reason, null, false, false);
        this.sent = sent;
    }

    /** For a failure of the connection. */
    static Retry after(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ConnectException) {
                return new Retry(cause.toString(), false);
            }
        }
        return new Retry(failure.toString(), true);
    }

    /** Whether the request may have taken effect. */
    boolean sent() {
        return sent;
    }
}
