package dev.quoin.api.mvcc;

/** Signals that the requested watch ID is already in use on the {@link WatchStream}. */
public final class DuplicateWatchIdException extends Exception {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with etcd's message and no stack trace. */
    public DuplicateWatchIdException() {
        super("mvcc: duplicate watch ID provided on the WatchStream", null, false, false);
    }
}
