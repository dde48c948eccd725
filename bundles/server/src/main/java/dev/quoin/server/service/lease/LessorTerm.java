package dev.quoin.server.service.lease;

/**
 * The term in which this member's lessor is the primary, the one that renews and expires leases: from applying the first entry
 * of its own term until it loses leadership. A decision about a lease holds only within that term, because another leader may
 * since have renewed or revoked it. Any thread.
 */
public final class LessorTerm {

    /** The term while this member is not the primary. */
    public static final long NONE = 0;

    private volatile long term = NONE;

    /** Called after the lessor is promoted. */
    public void gained(long newTerm) {
        term = newTerm;
    }

    /** Called before the lessor is demoted. */
    public void lost() {
        term = NONE;
    }

    public long term() {
        return term;
    }

    /** Whether this member has been the primary ever since {@link #term()} returned {@code earlierTerm}. */
    public boolean still(long earlierTerm) {
        return earlierTerm != NONE && term == earlierTerm;
    }
}
