package dev.quoin.api.mvcc;

/** Signals that the requested revision has already been compacted. */
public final class CompactedException extends Exception {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with etcd's message and no stack trace. */
    public CompactedException() {
        super("mvcc: required revision has been compacted", null, false, false);
    }
}
