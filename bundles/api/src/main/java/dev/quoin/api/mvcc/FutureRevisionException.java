package dev.quoin.api.mvcc;

/** Signals that the requested revision is greater than the store's current revision. */
public final class FutureRevisionException extends Exception {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with etcd's message and no stack trace. */
    public FutureRevisionException() {
        super("mvcc: required revision is a future revision", null, false, false);
    }
}
