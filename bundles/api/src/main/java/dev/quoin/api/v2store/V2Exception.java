package dev.quoin.api.v2store;

/** Signals that a v2 operation failed. It carries the fields of etcd's JSON error response. */
public final class V2Exception extends Exception {

    private static final long serialVersionUID = 1L;

    private final int code;
    private final String details;
    private final long index;

    /** Creates an exception, without a stack trace, from the fields of the error response. */
    public V2Exception(int code, String message, String details, long index) {
        super(message, null, false, false);
        this.code = code;
        this.details = details;
        this.index = index;
    }

    /** Returns etcd's v2 error code, such as 100 for a key that was not found. */
    public int code() {
        return code;
    }

    /**
     * Returns the {@code cause} field of the error response, such as the affected key. The response omits it if it is
     * empty.
     */
    public String details() {
        return details;
    }

    /** Returns the index of the tree at the time of the failure. */
    public long index() {
        return index;
    }
}
