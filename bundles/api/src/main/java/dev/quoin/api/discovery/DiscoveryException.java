package dev.quoin.api.discovery;

/** Discovery failed for good. The message is etcd's where etcd has one. */
public final class DiscoveryException extends Exception {
    private static final long serialVersionUID = 1;

    public DiscoveryException(String message) {
        super(message);
    }

    public DiscoveryException(String message, Throwable cause) {
        super(message, cause);
    }
}
