package dev.quoin.v3.gateway.json;

/** The memory for a request's decoded form was refused. */
public final class TooLargeException extends Exception {

    private static final long serialVersionUID = 1L;

    TooLargeException() {
        super(
                "the request needs too much memory when decoded; send it in smaller parts, or raise QUOIN_HEAP",
                null,
                false,
                false);
    }
}
