package dev.quoin.v3.gateway.json;

/** The memory for a request's decoded form was refused. */
public final class TooLargeException extends Exception {

    private static final long serialVersionUID = 1L;

    TooLargeException() {
        super(null, null, false, false);
    }
}
