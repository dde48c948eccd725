package dev.quoin.server.membership;

/**
 * How far clients have changed a member's data. The counters compare two copies only if one continues the other.
 *
 * @param v2Index the index of the v2 tree if that has keys, users or roles, and otherwise 0. Membership changes advance it too, which errs on the side of keeping data
 */
public record WriteCounters(long revision, long authRevision, long v2Index) {

    /** The counters of a member whose release does not report them. */
    public static final WriteCounters UNKNOWN = new WriteCounters(-1, -1, -1);

    /** The counters of a new cluster. */
    public static final WriteCounters NEW = new WriteCounters(1, 1, 0);

    public WriteCounters lessRevisions(long revisions) {
        return new WriteCounters(revision - revisions, authRevision, v2Index);
    }

    public boolean isAtLeast(WriteCounters other) {
        return revision >= other.revision && authRevision >= other.authRevision && v2Index >= other.v2Index;
    }
}
