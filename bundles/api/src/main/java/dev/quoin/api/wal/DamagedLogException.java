package dev.quoin.api.wal;

/**
 * Signals that log records which had been synced to disk can no longer be read. {@link WriteAheadLogs#salvage} may
 * recover the other records.
 */
public class DamagedLogException extends WalException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message that describes the damage. */
    public DamagedLogException(String message) {
        super(message);
    }
}
