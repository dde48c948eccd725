package dev.quoin.gocompat.flags;

/** A value that its flag does not take; the message is etcd's reason, without flag and value. */
public final class FlagValueException extends Exception {
    private static final long serialVersionUID = 1;

    public FlagValueException(String reason) {
        super(reason);
    }
}
