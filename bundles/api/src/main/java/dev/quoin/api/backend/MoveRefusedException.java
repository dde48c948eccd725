package dev.quoin.api.backend;

/**
 * Signals that a {@link StoreMove} cannot start. The store is unchanged. The message tells the operator why, and what
 * to do.
 */
public final class MoveRefusedException extends BackendException {

    private static final long serialVersionUID = 1L;

    private final Reason reason;

    /** The reasons for which a move is refused. */
    public enum Reason {
        /** No engine of this name is installed. */
        NOT_INSTALLED,
        /** The store is on this engine already. */
        ACTIVE_ALREADY,
        /** Another move is running. */
        BUSY,
        /** The disk (or the memory) has no room for a second store. */
        NO_ROOM,
        /** No store is open, or it has failed, or it is being replaced by a snapshot of the leader. */
        NOT_SERVING
    }

    /** Creates an exception with a reason for programs and a message for the operator. */
    public MoveRefusedException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    /** Returns why the move was refused. */
    public Reason reason() {
        return reason;
    }
}
