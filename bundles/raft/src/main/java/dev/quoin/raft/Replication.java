package dev.quoin.raft;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.raft.SnapshotSource;
import dev.quoin.raft.log.CompactedEntries;
import dev.quoin.raft.log.RaftLog;
import dev.quoin.raft.tracker.Progress;
import java.util.List;

/**
 * Sends a leader's appends, snapshots and heartbeats. A broadcast is only scheduled, and {@link #flush} builds its
 * messages for the next Ready. So all proposals since the last Ready share one append, and all reads one heartbeat.
 */
final class Replication {

    private final Node node;
    private final SnapshotSource snapshots;
    private final CompactedEntries compacted;

    Replication(Node node, SnapshotSource snapshots) {
        this.node = node;
        this.snapshots = snapshots;
        this.compacted = new CompactedEntries(snapshots);
    }

    /** The term at an index, if a follower can be sent the entries after it, and otherwise {@link RaftLog#UNKNOWN_TERM}. */
    long term(long index) {
        return index >= node.log.firstIndex() - 1 ? node.log.term(index) : compacted.term(index);
    }

    /** As {@link RaftLog#findConflictByTerm}, and goes on among the compacted entries. */
    long findConflictByTerm(long index, long term) {
        long at = node.log.findConflictByTerm(index, term);
        return at < node.log.firstIndex() ? compacted.findConflictByTerm(at, term) : at;
    }

    /** Schedules an append to each follower that has not been sent all entries, or the commit index. */
    void broadcastAppend() {
        node.leadership.appendDue = true;
    }

    /** Whether a follower that is not paused has not been sent a commit index as high as {@code index}. */
    boolean owesCommit(long index) {
        if (!node.isLeader()) {
            return false;
        }
        for (int i = 0; i < node.tracker.size(); i++) {
            Progress progress = node.tracker.progressAt(i);
            if (node.tracker.idAt(i) != node.id && !progress.paused() && progress.canBumpCommit(index)) {
                return true;
            }
        }
        return false;
    }

    void broadcastHeartbeat() {
        node.leadership.heartbeatDue = true;
    }

    /** Sends the scheduled broadcasts. */
    void flush() {
        if (!node.isLeader()) {
            return;
        }
        Leadership leadership = node.leadership;
        if (leadership.heartbeatDue) {
            leadership.heartbeatDue = false;
            sendHeartbeats(leadership.reads.heartbeatContext());
        }
        if (leadership.appendDue) {
            leadership.appendDue = false;
            sendAppends();
        }
    }

    private void sendHeartbeats(byte[] context) {
        for (int i = 0; i < node.tracker.size(); i++) {
            long to = node.tracker.idAt(i);
            if (to != node.id) {
                Progress progress = node.tracker.progressAt(i);
                // Never beyond the follower's match index: its log may still differ there.
                long commit = Math.min(progress.match(), node.log.committed());
                node.send(node.message(MessageType.HEARTBEAT, to).commit(commit).context(context));
                progress.sentCommit(commit);
            }
        }
    }

    private void sendAppends() {
        for (int i = 0; i < node.tracker.size(); i++) {
            long to = node.tracker.idAt(i);
            if (to != node.id) {
                Progress progress = node.tracker.progressAt(i);
                maybeSendAppend(to, progress, progress.canBumpCommit(node.log.committed()));
                sendAll(to, progress);
            }
        }
    }

    /** Sends appends until the follower has been sent all entries, or is paused. */
    void sendAll(long to, Progress progress) {
        while (maybeSendAppend(to, progress, false)) {}
    }

    /** Sends an append, without entries if there are none, unless the flow is paused. */
    void sendAppend(long to, Progress progress) {
        maybeSendAppend(to, progress, true);
    }

    /** Sends the follower its next entries, or a snapshot if they are gone. Returns whether a message was sent. */
    boolean maybeSendAppend(long to, Progress progress, boolean evenIfEmpty) {
        if (progress.paused()) {
            return false;
        }
        RaftLog log = node.log;
        long previous = progress.next() - 1;
        long previousTerm = term(previous);
        if (previousTerm == RaftLog.UNKNOWN_TERM) {
            return maybeSendSnapshot(to, progress);
        }
        // While the in-flight window is full, only empty appends are sent. If all appends in the window were lost, the
        // response to an empty one restarts replication.
        boolean nothing = previous >= log.lastIndex() || !progress.admitsEntries();
        if (nothing && !evenIfEmpty) {
            return false;
        }
        List<Entry> entries = nothing ? List.of() : entries(to, progress.next());
        if (!nothing && entries.isEmpty()) {
            return false; // they are being read
        }
        Message.Builder append = node.message(MessageType.APP, to)
                .index(previous)
                .logTerm(previousTerm)
                .entries(entries)
                .commit(log.committed());
        node.send(append);
        progress.sentEntries(entries.size(), bytes(entries));
        progress.sentCommit(log.committed());
        return true;
    }

    private List<Entry> entries(long to, long from) {
        RaftLog log = node.log;
        return log.lacksData(from)
                ? compacted.entriesWithin(to, from, node.config.maxSizePerMsg())
                : log.entriesWithin(from, log.lastIndex() + 1, node.config.maxSizePerMsg());
    }

    private boolean maybeSendSnapshot(long to, Progress progress) {
        if (!progress.recentActive()) {
            return false; // a snapshot is large, and the follower is probably down
        }
        Snapshot snapshot = snapshots.latest();
        if (snapshot == null || snapshot.index() == 0) {
            return false;
        }
        progress.becomeSnapshot(snapshot.index());
        node.send(node.message(MessageType.SNAP, to).snapshot(snapshot));
        return true;
    }

    private static long bytes(List<Entry> entries) {
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            bytes += entries.get(i).size();
        }
        return bytes;
    }
}
