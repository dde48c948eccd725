package dev.quoin.raft;

import dev.quoin.raft.tracker.Progress;

/** Advances a leader's commit index (paper §5.3, §5.4.2). */
final class Commitment {

    private final Node node;
    private final Replication replication;
    private final Reads reads;

    Commitment(Node node, Replication replication, Reads reads) {
        this.node = node;
        this.replication = replication;
        this.reads = reads;
    }

    /**
     * Commits the highest index that a quorum has stored, if its entry is of the current term. Entries of earlier terms
     * are only committed along with it (paper Figure 8). The next Ready sends the new commit index to the followers.
     */
    boolean maybeCommit() {
        long index = node.tracker.committed();
        if (index <= node.log.committed() || !node.log.matches(index, node.term)) {
            return false;
        }
        node.log.commitTo(index);
        replication.broadcastAppend();
        reads.releasePostponed();
        return true;
    }

    /** Records that the leader's own disk holds the log up to the stable index. */
    void acknowledgeSelf() {
        Progress self = node.tracker.progress(node.id);
        if (self != null && self.maybeUpdate(node.log.stable())) {
            maybeCommit();
        }
    }
}
