package dev.quoin.embedded;

import java.util.Objects;

/** Signals that an embedded member could not start, has failed, or could not stop. */
public final class MemberException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean removed;

    MemberException(String message, boolean removed) {
        super(message);
        this.removed = removed;
    }

    MemberException(Throwable cause) {
        super(Objects.requireNonNullElseGet(cause.getMessage(), cause::toString), cause);
        this.removed = false;
    }

    /** Returns whether the member stopped because it was removed from its cluster. It cannot start again on the same data. */
    public boolean isRemoved() {
        return removed;
    }
}
