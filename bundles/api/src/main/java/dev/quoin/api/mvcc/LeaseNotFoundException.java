package dev.quoin.api.mvcc;

/** Signals that the requested lease does not exist, or has expired. */
public final class LeaseNotFoundException extends Exception {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with etcd's message and no stack trace. */
    public LeaseNotFoundException() {
        super("lease not found", null, false, false);
    }
}
