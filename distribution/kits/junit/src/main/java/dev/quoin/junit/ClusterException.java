package dev.quoin.junit;

/**
 * Signals that an action on a test cluster has failed. The message gives the member and the reason, and may end with an
 * excerpt of the member's log.
 */
public final class ClusterException extends RuntimeException {
    private static final long serialVersionUID = 1;

    ClusterException(String message, Throwable cause) {
        super(message, cause);
    }

    static ClusterException of(Throwable cause) {
        return cause instanceof ClusterException known
                ? known
                : new ClusterException(String.valueOf(cause.getMessage()), cause);
    }
}
