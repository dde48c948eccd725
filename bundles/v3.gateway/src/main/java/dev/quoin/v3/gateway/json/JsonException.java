package dev.quoin.v3.gateway.json;

/** A request is not valid JSON, or not the expected message. The text is etcd's. */
public final class JsonException extends Exception {

    private static final long serialVersionUID = 1L;

    JsonException(String text) {
        super(text, null, false, false);
    }
}
