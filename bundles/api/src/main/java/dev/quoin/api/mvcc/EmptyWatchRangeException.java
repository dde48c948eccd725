package dev.quoin.api.mvcc;

/** Signals that a watch's range cannot contain any key, because its end is not greater than its start. */
public final class EmptyWatchRangeException extends Exception {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with etcd's message and no stack trace. */
    public EmptyWatchRangeException() {
        super("mvcc: watcher range is empty", null, false, false);
    }
}
