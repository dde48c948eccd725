package dev.quoin.operator.model;

/** A spec that cannot be applied. The message starts with the path of the field. */
public final class InvalidSpecException extends Exception {
    private static final long serialVersionUID = 1L;

    public InvalidSpecException(String field, String problem) {
        super(field + ": " + problem);
    }
}
