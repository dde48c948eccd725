package dev.quoin.raft;

import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.api.raft.Status.ProgressState;
import dev.quoin.raft.log.RaftLog;
import dev.quoin.raft.tracker.Progress;

/** APP_RESP at a leader: updates the follower's {@link Progress} (paper §5.3). */
final class AppendResponses {

    private final Node node;
    private final Replication replication;
    private final Commitment commitment;

    AppendResponses(Node node, Replication replication, Commitment commitment) {
        this.node = node;
        this.replication = replication;
        this.commitment = commitment;
    }

    void handle(Message answer, Progress progress) {
        progress.recentActive(true);
        if (answer.reject()) {
            rejected(answer, progress);
        } else if (answer.index() <= node.log.lastIndex()) {
            accepted(answer, progress);
        }
    }

    /**
     * Chooses the next index to probe. The rejection holds the follower's term at the hinted index. Its earlier entries
     * have no higher term, so the leader's entries with a higher term cannot match and are skipped. Peers up to etcd
     * 3.4 send no term.
     */
    private void rejected(Message answer, Progress progress) {
        long probe = answer.rejectHint();
        if (answer.logTerm() > 0) {
            probe = replication.findConflictByTerm(answer.rejectHint(), answer.logTerm());
        }
        if (progress.maybeDecreaseTo(answer.index(), probe)) {
            if (progress.state() == ProgressState.REPLICATE) {
                progress.becomeProbe();
            }
            replication.sendAppend(answer.from(), progress);
        }
    }

    private void accepted(Message answer, Progress progress) {
        boolean news = progress.maybeUpdate(answer.index());
        boolean probed = progress.match() == answer.index() && progress.state() == ProgressState.PROBE;
        if (!news && !probed) {
            return;
        }
        switch (progress.state()) {
            case PROBE -> progress.becomeReplicate();
            case REPLICATE -> progress.freeInflightsTo(answer.index());
            case SNAPSHOT -> {
                // The snapshot may have come from another leader. Any will do that the leader's log continues.
                if (replication.term(progress.match()) != RaftLog.UNKNOWN_TERM) {
                    progress.becomeReplicate();
                }
            }
        }
        if (!commitment.maybeCommit() && progress.canBumpCommit(node.log.committed())) {
            replication.broadcastAppend(); // this follower was paused when the commit index advanced
        }
        replication.sendAll(answer.from(), progress);
        if (answer.from() == node.leadership.transferee && progress.match() == node.log.lastIndex()) {
            node.send(node.message(MessageType.TIMEOUT_NOW, answer.from()));
        }
    }
}
