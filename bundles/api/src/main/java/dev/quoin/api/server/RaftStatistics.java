package dev.quoin.api.server;

import java.time.Instant;
import java.util.Map;

/**
 * Statistics of the Raft append messages that a member has sent and received since it started.
 *
 * @param leader the last known leader, 0 before the first election
 * @param leaderSince when this member learned of that leader
 * @param followers the statistics of each follower by member ID; empty unless this member is the leader
 */
public record RaftStatistics(
        String name,
        long memberId,
        Instant started,
        long leader,
        Instant leaderSince,
        Appends received,
        Appends sent,
        Map<Long, Follower> followers) {

    /** Append messages in one direction; the rates are those of the latest messages, 0 after an idle second. */
    public record Appends(long count, double perSecond, double bytesPerSecond) {}

    /**
     * Appends to one follower. Times are round trips in milliseconds.
     *
     * @param successes appends that it acknowledged
     * @param failures times that it was unreachable
     */
    public record Follower(
            long successes,
            long failures,
            double current,
            double average,
            double standardDeviation,
            double minimum,
            double maximum) {}
}
