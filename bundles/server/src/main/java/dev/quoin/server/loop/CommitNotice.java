package dev.quoin.server.loop;

import dev.quoin.api.raft.Raft;

/**
 * Tells followers how far the log is committed where no append does so soon. Most often one does: a client that had its
 * answer sends the next request, and half of all messages of a lone write would only have told of its commitment.
 *
 * <p>On Raft's thread.
 */
final class CommitNotice {

    /** Longer than a client takes for its next request, and too short for a watcher at a follower to notice. */
    private static final long WAIT_MILLIS = 5;

    private final SerialExecutor executor;
    private boolean waits;

    CommitNotice(SerialExecutor executor) {
        this.executor = executor;
    }

    /** Looks whether there is something to tell; after each burst. */
    void observe(Raft raft) {
        long committed = raft.committed();
        if (!waits && raft.owesCommit(committed)) {
            waits = true;
            executor.later(WAIT_MILLIS, () -> due(raft, committed));
        }
    }

    private void due(Raft raft, long committed) {
        waits = false;
        if (raft.owesCommit(committed)) {
            raft.tellCommit();
        }
    }
}
