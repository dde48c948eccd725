package dev.quoin.api.backend;

/**
 * The progress of a {@link StoreMove}.
 *
 * @param step the current phase
 * @param keys the number of key-value pairs copied so far
 * @param keysTotal the number of pairs in the store when the copy began
 * @param bytes the bytes of keys and values copied so far or, in the checkpoint phase, the bytes of the checkpoint
 *     written so far
 * @param bytesPerSecond the average rate since the copy or the checkpoint began, or 0 before the first byte
 * @param millis milliseconds since the move began
 * @param millisLeft the estimated milliseconds until the checkpoint is written, the copy is verified or the copy has
 *     caught up, whichever comes next; -1 if there is no estimate
 */
public record MoveProgress(
        Step step, long keys, long keysTotal, long bytes, long bytesPerSecond, long millis, long millisLeft) {

    /** The phases of a move in their order, followed by its three possible outcomes. */
    public enum Step {
        /** A checkpoint is written, because the new engine keeps nothing when the process ends. */
        CHECKPOINT,
        /** The store, as it was when the move began, is copied. */
        COPY,
        /** The copy is read back and verified. */
        CHECK,
        /** The writes made since the move began are applied to the copy. */
        CATCH_UP,
        /** The new store is active. */
        DONE,
        /** The move was canceled; the old store stays active. */
        CANCELED,
        /** The move failed; the old store stays active. */
        FAILED;

        /** Returns whether the move has ended, because it is done, was canceled or has failed. */
        public boolean isEnd() {
            return compareTo(DONE) >= 0;
        }
    }
}
