package dev.quoin.api.server;

/**
 * The failure of a request, with the gRPC status code and description for the client. It has no stack trace, because it
 * is created often.
 */
public final class MemberException extends Exception {

    private static final long serialVersionUID = 1L;

    private final EtcdError.Code code;

    /** Creates an exception with the code and text of one of etcd's errors. */
    public MemberException(EtcdError error) {
        super(error.text(), null, false, false);
        this.code = error.code();
    }

    /** Creates an exception for one of etcd's errors, with a colon and the detail appended to its text. */
    public MemberException(EtcdError error, String detail) {
        super(error.text() + ": " + detail, null, false, false);
        this.code = error.code();
    }

    /** Creates an exception that reaches the client with the code {@code UNKNOWN} and the given text. */
    public MemberException(String text) {
        super(text, null, false, false);
        this.code = EtcdError.Code.UNKNOWN;
    }

    /** Creates an exception with any code and text, for an error that {@link EtcdError} does not list. */
    public MemberException(EtcdError.Code code, String text) {
        super(text, null, false, false);
        this.code = code;
    }

    /**
     * Returns a {@code RESOURCE_EXHAUSTED} error, for lack of memory or of another resource. The text should tell the
     * client what to do.
     */
    public static MemberException exhausted(String text) {
        return new MemberException(EtcdError.Code.RESOURCE_EXHAUSTED, "etcdserver: " + text);
    }

    /**
     * Returns the error for a write that was applied but whose response cannot be delivered. Its code is
     * {@code UNKNOWN}, so that clients neither treat the write as refused nor retry it.
     */
    public static MemberException responseLost(String reason) {
        return new MemberException("etcdserver: the write was applied, but its response could not be read: " + reason);
    }

    /** Returns the gRPC code. */
    public EtcdError.Code code() {
        return code;
    }

    /** Returns the gRPC status description. */
    public String text() {
        return String.valueOf(getMessage());
    }
}
