package dev.quoin.api.server;

/** A request was not answered with a result. Made often, so it carries no stack trace. */
public final class MemberException extends Exception {

    private static final long serialVersionUID = 1L;

    private final EtcdError.Code code;

    public MemberException(EtcdError error) {
        super(error.text(), null, false, false);
        this.code = error.code();
    }

    /** An error of etcd's with more than its text: {@code detail} follows after a colon. */
    public MemberException(EtcdError error, String detail) {
        super(error.text() + ": " + detail, null, false, false);
        this.code = error.code();
    }

    /** An error that etcd has no name for: it reaches clients as UNKNOWN with its raw text. */
    public MemberException(String text) {
        super(text, null, false, false);
        this.code = EtcdError.Code.UNKNOWN;
    }

    /** An error that {@link EtcdError} does not list. */
    public MemberException(EtcdError.Code code, String text) {
        super(text, null, false, false);
        this.code = code;
    }

    /** A refusal for lack of memory or of another resource: RESOURCE_EXHAUSTED, with a text that says what to do. */
    public static MemberException exhausted(String text) {
        return new MemberException(EtcdError.Code.RESOURCE_EXHAUSTED, "etcdserver: " + text);
    }

    /** A write has been applied, and its response cannot be given: UNKNOWN, which no client takes for a refusal or repeats. */
    public static MemberException responseLost(String reason) {
        return new MemberException("etcdserver: the write was applied, but its response could not be read: " + reason);
    }

    /** The gRPC code. */
    public EtcdError.Code code() {
        return code;
    }

    /** The gRPC status description. */
    public String text() {
        return String.valueOf(getMessage());
    }
}
