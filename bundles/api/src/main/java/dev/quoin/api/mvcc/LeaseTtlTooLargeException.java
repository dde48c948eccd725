package dev.quoin.api.mvcc;

/** Signals that the time to live requested for a lease exceeds 9,000,000,000 seconds. */
public final class LeaseTtlTooLargeException extends Exception {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with etcd's message and no stack trace. */
    public LeaseTtlTooLargeException() {
        super("too large lease TTL", null, false, false);
    }
}
