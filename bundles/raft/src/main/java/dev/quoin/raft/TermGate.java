package dev.quoin.raft;

import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.api.raft.Raft;

/** Compares a message's term with this member's (paper §5.1), and decides whether the message is handled. */
final class TermGate {

    private final Node node;

    TermGate(Node node) {
        this.node = node;
    }

    boolean admits(Message message) {
        if (message.term() == 0) {
            return true; // forwarded proposals and reads have no term
        }
        if (message.term() > node.term) {
            return admitsLater(message);
        }
        return message.term() == node.term || rejectEarlier(message);
    }

    private boolean admitsLater(Message message) {
        MessageType type = message.type();
        boolean asksForVote = type == MessageType.VOTE || type == MessageType.PRE_VOTE;
        if (asksForVote && inLease() && !VoteRequests.isForced(message)) {
            return false; // the leader was heard within the election timeout (thesis §4.2.3)
        }
        boolean preVoteGranted = type == MessageType.PRE_VOTE_RESP && !message.reject();
        if (type == MessageType.PRE_VOTE || preVoteGranted) {
            return true; // a pre-vote names a future term, and changes no member's term
        }
        boolean fromLeader = type == MessageType.APP || type == MessageType.HEARTBEAT || type == MessageType.SNAP;
        node.becomeFollower(message.term(), fromLeader ? message.from() : Raft.NONE);
        return true;
    }

    private boolean inLease() {
        return node.config.checkQuorum() && node.leader != Raft.NONE && node.timers.inLease();
    }

    /**
     * Answers two kinds of message of an earlier term. An old leader must learn the later term: otherwise a member that
     * lost an election could neither win one nor rejoin, since votes are refused within the leader's lease. An old
     * pre-candidate must get a rejection: otherwise a cluster in which pre-vote is being enabled could deadlock.
     */
    private boolean rejectEarlier(Message message) {
        MessageType type = message.type();
        boolean fromLeader = type == MessageType.APP || type == MessageType.HEARTBEAT;
        if (fromLeader && (node.config.checkQuorum() || node.config.preVote())) {
            node.send(node.message(MessageType.APP_RESP, message.from()));
        } else if (type == MessageType.PRE_VOTE) {
            node.send(node.message(MessageType.PRE_VOTE_RESP, message.from()).reject(true));
        }
        return false;
    }
}
