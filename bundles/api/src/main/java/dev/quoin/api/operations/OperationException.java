package dev.quoin.api.operations;

/** Signals that an operation was refused or has failed. It carries the reason, and advice for the operator. */
public final class OperationException extends Exception {

    private static final long serialVersionUID = 1L;

    private final String advice;

    /**
     * Creates an exception with a reason and advice for the operator.
     *
     * @param advice a sentence that says what to do, or the empty string
     */
    public OperationException(String reason, String advice) {
        super(reason);
        this.advice = advice;
    }

    /** Creates an exception with a reason, advice that may be empty, and the underlying failure. */
    public OperationException(String reason, String advice, Throwable cause) {
        super(reason, cause);
        this.advice = advice;
    }

    /** Returns why the operation was refused or failed. */
    public String reason() {
        return String.valueOf(getMessage());
    }

    /** Returns what the operator should do next, or the empty string if there is no advice. */
    public String advice() {
        return advice;
    }
}
