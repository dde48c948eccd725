package dev.quoin.api.raft;

/**
 * The position of a log's last entry. Raft compares logs by its term first, and then by its index (paper §5.4.1).
 *
 * @param term the term of the last entry
 * @param index the index of the last entry
 */
public record LogPosition(long term, long index) {

    /** The position of an empty log. */
    public static final LogPosition START = new LogPosition(0, 0);

    /** Returns whether a log that ends at this position is at least as up-to-date as one that ends at {@code other}. */
    public boolean isAtLeast(LogPosition other) {
        return term > other.term || (term == other.term && index >= other.index);
    }
}
