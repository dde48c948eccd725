package dev.quoin.raft;

import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.ProposalDroppedException;
import dev.quoin.api.raft.RaftRole;
import dev.quoin.api.raft.SnapshotSource;
import dev.quoin.raft.tracker.Progress;

/** Creates the message handlers, and dispatches each message to the handler for its type. */
final class Inbox {

    final Replication replication;
    final Reads reads;
    final Commitment commitment;
    final Proposals proposals;
    final Elections elections;
    final Transfers transfers;
    final ConfChanges confChanges;
    final Heartbeats heartbeats;
    final Snapshots snapshots;
    private final Node node;
    private final TermGate termGate;
    private final VoteRequests voteRequests;
    private final Appends appends;
    private final AppendResponses appendResponses;

    Inbox(Node node, SnapshotSource source) {
        this.node = node;
        replication = new Replication(node, source);
        reads = new Reads(node, replication);
        commitment = new Commitment(node, replication, reads);
        proposals = new Proposals(node, replication);
        elections = new Elections(node, proposals);
        transfers = new Transfers(node, replication, elections);
        confChanges = new ConfChanges(node, replication, commitment, reads, proposals);
        heartbeats = new Heartbeats(node, replication, reads);
        snapshots = new Snapshots(node);
        termGate = new TermGate(node);
        voteRequests = new VoteRequests(node);
        appends = new Appends(node);
        appendResponses = new AppendResponses(node, replication, commitment);
    }

    void step(Message message) {
        boolean fromUnknownPeer = message.type().isResponse() && node.tracker.progress(message.from()) == null;
        if (message.type().isLocal() || fromUnknownPeer || !termGate.admits(message)) {
            return;
        }
        switch (message.type()) {
            case VOTE, PRE_VOTE -> voteRequests.handle(message);
            case VOTE_RESP, PRE_VOTE_RESP -> elections.handleAnswer(message);
            case APP, HEARTBEAT, SNAP -> fromLeader(message);
            case APP_RESP, HEARTBEAT_RESP -> toLeader(message);
            case PROP -> propose(message);
            case READ_INDEX -> reads.handleRequest(message);
            case READ_INDEX_RESP -> reads.handleAnswer(message);
            case TRANSFER_LEADER -> transfers.transfer(message.from());
            case TIMEOUT_NOW -> transfers.handleTimeoutNow(message);
            default -> {}
        }
    }

    /** APP, HEARTBEAT or SNAP of the current term: the sender is its leader, so a candidate steps down (paper §5.2). */
    private void fromLeader(Message message) {
        if (node.isLeader()) {
            return; // a term has one leader, so the sender is faulty
        }
        if (node.role != RaftRole.FOLLOWER) {
            node.becomeFollower(message.term(), message.from());
        }
        node.timers.restartElection();
        node.leader = message.from();
        switch (message.type()) {
            case APP -> appends.handle(message);
            case HEARTBEAT -> heartbeats.handle(message);
            default -> snapshots.handle(message);
        }
    }

    private void toLeader(Message message) {
        Progress progress = node.tracker.progress(message.from());
        if (!node.isLeader() || progress == null) {
            return;
        }
        switch (message.type()) {
            case APP_RESP -> appendResponses.handle(message, progress);
            default -> heartbeats.handleAnswer(message, progress);
        }
    }

    private void propose(Message message) {
        try {
            if (!message.entries().isEmpty()) {
                proposals.proposeEntries(message.entries());
            }
        } catch (ProposalDroppedException e) {
            // A forwarded proposal may be lost like any message: the client's request then times out.
            return;
        }
    }
}
