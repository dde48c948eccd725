package dev.quoin.raft;

import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.api.raft.Raft;
import dev.quoin.api.raft.Status.ProgressState;
import dev.quoin.raft.tracker.Progress;

/** HEARTBEAT at a follower, HEARTBEAT_RESP at the leader, and the leader's quorum check. */
final class Heartbeats {

    private final Node node;
    private final Replication replication;
    private final Reads reads;

    Heartbeats(Node node, Replication replication, Reads reads) {
        this.node = node;
        this.replication = replication;
        this.reads = reads;
    }

    void handle(Message heartbeat) {
        long commit = heartbeat.commit();
        if (node.lostEntries.lasts()) {
            // The leader's match index may still include the entries that this member lost. Only an entry of the
            // leader's term proves that the two logs match up to it.
            commit = Math.min(commit, node.log.lastIndex());
            commit = node.log.matches(commit, heartbeat.term()) ? commit : node.log.committed();
        }
        node.log.commitTo(commit);
        node.send(node.message(MessageType.HEARTBEAT_RESP, heartbeat.from()).context(heartbeat.context()));
    }

    /**
     * The follower is alive, so it is sent what it lacks. If its in-flight window is full, it gets an empty append,
     * whose response shows which entries arrived.
     */
    void handleAnswer(Message answer, Progress progress) {
        progress.recentActive(true);
        progress.resume();
        if (progress.match() < node.log.lastIndex() || progress.state() == ProgressState.PROBE) {
            replication.sendAppend(answer.from(), progress);
        }
        reads.acknowledge(answer.from(), answer.context());
    }

    /** Steps down if no quorum has responded within an election timeout (thesis §6.2). */
    void checkQuorum() {
        if (!node.tracker.quorumActive()) {
            node.becomeFollower(node.term, Raft.NONE);
        }
        node.tracker.forgetActivity(node.id);
    }
}
