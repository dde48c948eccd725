package dev.quoin.api.mvcc;

/** Signals that a lease with the requested ID already exists. */
public final class LeaseExistsException extends Exception {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with etcd's message and no stack trace. */
    public LeaseExistsException() {
        super("lease already exists", null, false, false);
    }
}
