package dev.quoin.raft;

import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.raft.log.RaftLog;

/** APP at a follower (paper §5.3). */
final class Appends {

    private final Node node;

    // The term and the index of the last acknowledgement of an append that matched.
    private long acknowledgedTerm;
    private long acknowledgedIndex;

    Appends(Node node) {
        this.node = node;
    }

    void handle(Message append) {
        RaftLog log = node.log;
        if (append.index() < log.committed()) {
            // An old or repeated append. Committed entries always match the leader's.
            node.send(node.message(MessageType.APP_RESP, append.from()).index(log.committed()));
            return;
        }
        long agreed = log.maybeAppend(append.index(), append.logTerm(), append.entries());
        if (agreed < 0) {
            reject(append);
            return;
        }
        if (!onlyCommits(append)) {
            acknowledgedTerm = node.term;
            acknowledgedIndex = agreed;
            node.send(node.message(MessageType.APP_RESP, append.from()).index(agreed));
        }
        log.commitTo(Math.min(append.commit(), agreed));
    }

    /**
     * Whether an append only commits all that this member has acknowledged to its leader, so that a response would repeat the
     * last one. If that one was lost, the leader sends the append again after a heartbeat, as etcd's does. The repeated append
     * commits nothing new, and is answered.
     */
    private boolean onlyCommits(Message append) {
        return append.entries().isEmpty()
                && acknowledgedTerm == node.term
                && acknowledgedIndex == append.index()
                && append.commit() >= append.index()
                && node.log.committed() < append.index();
    }

    /**
     * Rejects an append with a hint where the logs may match. The leader's terms up to the rejected index are at most
     * {@code logTerm}, so all of this member's entries with a higher term are skipped at once.
     */
    private void reject(Message append) {
        RaftLog log = node.log;
        long hint = log.findConflictByTerm(append.index(), append.logTerm());
        node.send(node.message(MessageType.APP_RESP, append.from())
                .index(append.index())
                .reject(true)
                .rejectHint(hint)
                .logTerm(Math.max(log.term(hint), 0)));
    }
}
