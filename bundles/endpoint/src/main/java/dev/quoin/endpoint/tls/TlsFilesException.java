package dev.quoin.endpoint.tls;

import dev.quoin.os.FailureText;

/** A certificate, key or revocation list cannot be read or is invalid. */
public final class TlsFilesException extends Exception {
    private static final long serialVersionUID = 1L;

    public TlsFilesException(String message) {
        super(message);
    }

    public TlsFilesException(String message, Throwable cause) {
        super(message + ": " + FailureText.of(cause), cause);
    }
}
