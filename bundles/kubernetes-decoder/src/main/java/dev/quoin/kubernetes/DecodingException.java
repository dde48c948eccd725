package dev.quoin.kubernetes;

/** A value is no object that can be decoded. The message says what it is instead. */
public final class DecodingException extends Exception {
    private static final long serialVersionUID = 1;

    DecodingException(String message) {
        super(message);
    }

    DecodingException(String message, Throwable cause) {
        super(message, cause);
    }
}
