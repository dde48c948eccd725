package dev.quoin.api.raft;

/**
 * Signals that a proposal was not appended to the log, for example because there is no leader, leadership is being
 * transferred, this member was removed, or the limit on uncommitted bytes is reached. It is safe to retry the proposal.
 */
public final class ProposalDroppedException extends Exception {

    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message includes why the proposal was dropped. */
    public ProposalDroppedException(String reason) {
        super("raft proposal dropped: " + reason);
    }
}
