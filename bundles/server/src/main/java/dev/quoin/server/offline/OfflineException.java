package dev.quoin.server.offline;

/** A tool cannot go on with the directory or the flags that it was given. The message is for its user. */
public final class OfflineException extends Exception {
    private static final long serialVersionUID = 1L;

    OfflineException(String message) {
        super(message);
    }

    OfflineException(String message, Throwable cause) {
        super(message, cause);
    }
}
