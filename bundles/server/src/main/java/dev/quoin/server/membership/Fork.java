package dev.quoin.server.membership;

import java.util.List;
import java.util.Objects;

/**
 * The point at which an operator has begun a new history from existing data, by a force or a restore. The cluster ID does not change with
 * a force, and repeats with a restore, so only these records tell such histories apart. A member that joins takes them over.
 *
 * @param id distinguishes two forks from the same data
 * @param member the member that was forced or restored
 * @param logTerm the term of the last entry that this member had received
 * @param logIndex the index of that entry
 * @param writes the data with which the new history began
 * @param checksum the checksum of the restored keys; 0 for a force
 * @param leftBehind the members that a force has removed; none for a restore
 */
public record Fork(
        long id, long member, long logTerm, long logIndex, WriteCounters writes, long checksum, List<Long> leftBehind) {

    public Fork {
        // Gson passes null for a missing field.
        Objects.requireNonNull(writes);
        leftBehind = List.copyOf(leftBehind);
    }

    /** Returns whether both began from one history: they restored the same snapshot, or each has left the other behind. */
    public boolean isSiblingOf(Fork other) {
        return leftBehind.isEmpty()
                ? other.leftBehind.isEmpty() && checksum == other.checksum && writes.equals(other.writes)
                : leftBehind.contains(other.member) && other.leftBehind.contains(member);
    }
}
