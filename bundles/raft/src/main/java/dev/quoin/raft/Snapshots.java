package dev.quoin.raft;

import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.raft.Status.ProgressState;
import dev.quoin.raft.confchange.Membership;
import dev.quoin.raft.log.RaftLog;
import dev.quoin.raft.tracker.Progress;

/** SNAP at a follower (paper §7), and at the leader the transport's reports of snapshots and lost messages. */
final class Snapshots {

    private final Node node;

    Snapshots(Node node) {
        this.node = node;
    }

    void handle(Message message) {
        Snapshot snapshot = message.snapshot();
        boolean restored = snapshot != null && restore(snapshot);
        long index = restored ? node.log.lastIndex() : node.log.committed();
        node.send(node.message(MessageType.APP_RESP, message.from()).index(index));
    }

    private boolean restore(Snapshot snapshot) {
        RaftLog log = node.log;
        if (snapshot.index() <= log.committed()) {
            return false;
        }
        ConfState state = snapshot.metadata().confState();
        boolean member = state.voters().contains(node.id)
                || state.learners().contains(node.id)
                || state.votersOutgoing().contains(node.id);
        if (!member) {
            return false;
        }
        if (log.matches(snapshot.index(), snapshot.term())) {
            log.commitTo(snapshot.index()); // the log already covers the snapshot: keep it, with its later entries
            return false;
        }
        log.restore(snapshot);
        node.tracker.switchTo(Membership.EMPTY, log.lastIndex());
        node.tracker.switchTo(Membership.of(state), log.lastIndex());
        return true;
    }

    /** Takes the outcome of sending a snapshot. Either way, appends pause until the follower's next response. */
    void report(long from, boolean received) {
        Progress progress = node.isLeader() ? node.tracker.progress(from) : null;
        if (progress == null || progress.state() != ProgressState.SNAPSHOT) {
            return;
        }
        if (received) {
            progress.becomeProbe();
        } else {
            progress.snapshotFailed();
        }
        progress.pause();
    }

    /** A message to the follower was lost, and probably the pipelined appends after it, so it is probed again. */
    void reportUnreachable(long from) {
        Progress progress = node.isLeader() ? node.tracker.progress(from) : null;
        if (progress != null && progress.state() == ProgressState.REPLICATE) {
            progress.becomeProbe();
        }
    }
}
