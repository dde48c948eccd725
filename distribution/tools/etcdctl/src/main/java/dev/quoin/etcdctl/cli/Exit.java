package dev.quoin.etcdctl.cli;

/** Ends the command with an exit code. Its message, if any, is the text for standard error. */
public final class Exit extends RuntimeException {
    public static final int ERROR = 1;
    public static final int BAD_CONNECTION = 2;
    public static final int INVALID_INPUT = 3;
    public static final int BAD_FEATURE = 4;
    public static final int INTERRUPTED = 5;
    public static final int BAD_ARGUMENTS = 128;
    public static final int SIGNALED = 130;

    private static final long serialVersionUID = 1;

    private final int code;
    private final String reason;
    private String hint = "";
    private String detail = "";

    private Exit(int code, String prefix, String reason) {
        super(prefix + reason, null, false, false);
        this.code = code;
        this.reason = reason;
    }

    /** Prints {@code Error: reason}. */
    public static Exit error(int code, String reason) {
        return new Exit(code, "Error: ", reason);
    }

    public static Exit badArguments(String reason) {
        return error(BAD_ARGUMENTS, reason);
    }

    /** Prints the text as it is, or nothing if it is empty. */
    public static Exit plain(int code, String text) {
        return new Exit(code, "", text);
    }

    /** Adds advice that is shown on a terminal only. */
    public Exit withHint(String advice) {
        hint = advice;
        return this;
    }

    /** Adds what went wrong underneath, where etcdctl's own message hides it. It is always shown, on a line before. */
    public Exit withDetail(String cause) {
        detail = cause;
        return this;
    }

    /** The same failure with another code and reason. */
    public Exit reworded(int otherCode, String otherReason) {
        return error(otherCode, otherReason).withHint(hint).withDetail(detail);
    }

    /** The same failure as a text without {@code Error:}. */
    public Exit asPlain(String text) {
        return plain(code, text).withHint(hint).withDetail(detail);
    }

    public String detail() {
        return detail;
    }

    /** The detail, or the reason where there is none. */
    public String explanation() {
        return detail.isEmpty() ? reason : detail;
    }

    public int code() {
        return code;
    }

    public String reason() {
        return reason;
    }

    public String hint() {
        return hint;
    }
}
