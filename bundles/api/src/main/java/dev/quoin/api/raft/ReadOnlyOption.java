package dev.quoin.api.raft;

/** How a leader confirms a read index (thesis §6.4). */
public enum ReadOnlyOption {
    /** The leader confirms its leadership by a round of heartbeats that a majority answers. */
    SAFE,
    /**
     * The leader relies on its lease, without contacting other members. This requires {@link RaftConfig#checkQuorum()},
     * and clocks that run at about the same speed.
     */
    LEASE_BASED
}
