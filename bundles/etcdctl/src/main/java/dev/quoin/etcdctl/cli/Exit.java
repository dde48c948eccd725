package dev.quoin.etcdctl.cli;

/** Ends the command with an exit code. Its message, if any, is the text for standard error. */
public final class Exit extends RuntimeException {
    public static final int ERROR = 1;
    public static final int BAD_CONNECTION = 2;
    public static final int INVALID_INPUT = 3;
    public static final int BAD_FEATURE = 4;
    public static final int INTERRUPTED = 5;
    public static final int BAD_ARGUMENTS = 128;

    private static final long serialVersionUID = 1;

    private final int code;
    private final String reason;
    private String hint = "";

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
