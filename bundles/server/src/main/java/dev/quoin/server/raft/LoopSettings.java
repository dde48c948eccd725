package dev.quoin.server.raft;

/**
 * The settings of a {@link RaftLoop}.
 *
 * @param slowDiskTransfer whether a leader whose disk stalls transfers leadership
 * @param earlyElection whether an election begins as soon as the leader's process is gone
 */
public record LoopSettings(long memberId, int electionTicks, boolean slowDiskTransfer, boolean earlyElection) {}
