package dev.quoin.api.operations;

/**
 * A progress report of an {@link Operation}.
 *
 * @param operation the name of the operation
 * @param text what the operation is doing, or how it ended
 * @param outcome whether it ended, and how
 * @param advice what the operator should do if the operation failed; otherwise empty
 * @param amount how much data has been copied; {@link Amount#NONE} if nothing is being copied
 * @param elapsedMillis the milliseconds since the operation began
 */
public record Step(String operation, String text, Outcome outcome, String advice, Amount amount, long elapsedMillis) {

    /** Tells whether an operation is still running, and if not, how it ended. */
    public enum Outcome {
        UNDER_WAY,
        DONE,
        FAILED,
        CANCELLED
    }

    /**
     * The progress of an operation that copies data.
     *
     * @param keys the number of keys copied so far
     * @param keysTotal the number of keys to copy; 0 if it is unknown, or if the step writes data without copying keys
     * @param bytes the number of bytes written so far
     * @param millisLeft the estimated remaining time in milliseconds, or -1 if there is no estimate
     */
    public record Amount(long keys, long keysTotal, long bytes, long bytesPerSecond, long millisLeft) {

        /** The amount of a step that copies no data. */
        public static final Amount NONE = new Amount(0, 0, 0, 0, -1);
    }

    /** Returns whether this is the last step. */
    public boolean isLast() {
        return outcome != Outcome.UNDER_WAY;
    }
}
