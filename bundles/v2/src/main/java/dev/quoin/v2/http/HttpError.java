package dev.quoin.v2.http;

import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** An error that the members, stats and auth routes report as {@code {"message": ...}}. */
public final class HttpError extends Exception {

    private static final long serialVersionUID = 1L;

    private final int status;

    public HttpError(int status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    /** The caller lacks the role {@code root}. */
    public static HttpError insufficientCredentials() {
        return new HttpError(401, "Insufficient credentials");
    }

    /** Not 429, which v2 clients take as final: after 503 they try another member. */
    public static HttpError noMemory(String reason) {
        return new HttpError(503, reason);
    }

    /** The failure behind the wrappers that futures add. */
    public static Throwable unwrap(Throwable failure) {
        Throwable cause = failure.getCause();
        boolean wrapper = failure instanceof CompletionException || failure instanceof ExecutionException;
        return wrapper && cause != null ? unwrap(cause) : failure;
    }

    public int status() {
        return status;
    }

    public String text() {
        return String.valueOf(getMessage());
    }
}
