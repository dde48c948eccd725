package dev.quoin.raft.quorum;

/** The result of an election so far. */
public enum VoteResult {
    /** Too few voters have responded. */
    PENDING,
    /** Too many voters refused for a majority to remain. */
    LOST,
    /** A majority granted. */
    WON
}
