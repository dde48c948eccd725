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
 * @param writes the data with which the new history began, before its revision was raised. A restored member knows no such revision, and has 0
 * @param raisedBy how far the revision was raised, without a write of a client
 * @param checksum the checksum of the restored keys; 0 for a force
 * @param leftBehind the members that a force has removed; none for a restore
 */
public record Fork(
        long id,
        long member,
        long logTerm,
        long logIndex,
        WriteCounters writes,
        long raisedBy,
        long checksum,
        List<Long> leftBehind) {

    public Fork {
        // Gson passes null for a missing field.
        Objects.requireNonNull(writes);
        leftBehind = List.copyOf(leftBehind);
    }

    public Fork withRaisedBy(long revisions) {
        return new Fork(id, member, logTerm, logIndex, writes, revisions, checksum, leftBehind);
    }

    /** Returns the revision at which the new history began. */
    public long firstRevision() {
        return writes.revision() + raisedBy;
    }

    /** Returns whether both began from one history: they restored the same snapshot, or each has left the other behind. */
    public boolean isSiblingOf(Fork other) {
        return leftBehind.isEmpty()
                ? other.leftBehind.isEmpty() && checksum == other.checksum && writes.equals(other.writes)
                : leftBehind.contains(other.member) && other.leftBehind.contains(member);
    }
}
