package dev.quoin.api.discovery;

/** Signals that discovery has failed and will not be retried. The message is etcd's if etcd has the same error. */
public final class DiscoveryException extends Exception {
    private static final long serialVersionUID = 1;

    /** Creates an exception with a message for the operator. */
    public DiscoveryException(String message) {
        super(message);
    }

    /** Creates an exception with a message for the operator and the underlying failure. */
    public DiscoveryException(String message, Throwable cause) {
        super(message, cause);
    }
}
