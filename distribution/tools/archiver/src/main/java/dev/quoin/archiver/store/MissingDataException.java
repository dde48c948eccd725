package dev.quoin.archiver.store;

/** An archive lacks what was asked for, perhaps because its files were deleted or overwritten. */
public final class MissingDataException extends RefusedException {
    private static final long serialVersionUID = 1L;

    public MissingDataException(String message) {
        super(message);
    }
}
