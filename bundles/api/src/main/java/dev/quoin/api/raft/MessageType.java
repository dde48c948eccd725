package dev.quoin.api.raft;

/**
 * The kinds of {@link Message}, with the numbers and names of {@code raftpb}. A <em>local</em> type stands for an event
 * within one member, and is never sent over the network.
 */
public enum MessageType {
    /** A local request to start an election. */
    HUP(0, "MsgHup"),
    /** A local signal that the leader should send heartbeats. */
    BEAT(1, "MsgBeat"),
    /** Proposed entries, local or forwarded to the leader. */
    PROP(2, "MsgProp"),
    /** AppendEntries (paper §5.3): entries after (index, logTerm), and the commit index. */
    APP(3, "MsgApp"),
    /**
     * The response to {@link #APP} or {@link #SNAP}. In a rejection, {@code rejectHint} and {@code logTerm} tell the
     * leader where the logs may agree.
     */
    APP_RESP(4, "MsgAppResp"),
    /** RequestVote (paper §5.2) with the candidate's last (index, logTerm). */
    VOTE(5, "MsgVote"),
    /** Response to {@link #VOTE}. */
    VOTE_RESP(6, "MsgVoteResp"),
    /** InstallSnapshot (paper §7). */
    SNAP(7, "MsgSnap"),
    /**
     * The leader's heartbeat. It carries a commit index that is within the follower's log, and a read-index context.
     */
    HEARTBEAT(8, "MsgHeartbeat"),
    /** Response to {@link #HEARTBEAT}, returning its context. */
    HEARTBEAT_RESP(9, "MsgHeartbeatResp"),
    /** Local: the transport could not reach a peer. */
    UNREACHABLE(10, "MsgUnreachable"),
    /** Local: the outcome of sending a snapshot. */
    SNAP_STATUS(11, "MsgSnapStatus"),
    /** A local signal that the leader should check whether a majority is still responding. */
    CHECK_QUORUM(12, "MsgCheckQuorum"),
    /**
     * A request to transfer leadership to the member in {@link Message#from()} (thesis §3.10). A follower forwards it
     * to the leader.
     */
    TRANSFER_LEADER(13, "MsgTransferLeader"),
    /** The leader asks its successor to campaign at once. */
    TIMEOUT_NOW(14, "MsgTimeoutNow"),
    /** Ask for a read index (thesis §6.4), local or forwarded to the leader; the context is in the first entry. */
    READ_INDEX(15, "MsgReadIndex"),
    /** Response to {@link #READ_INDEX}. */
    READ_INDEX_RESP(16, "MsgReadIndexResp"),
    /** Asks whether the receiver would vote for the sender in this later term (thesis §9.6). */
    PRE_VOTE(17, "MsgPreVote"),
    /**
     * The response to {@link #PRE_VOTE}. It carries the requested term if it grants the vote, and otherwise the
     * responder's term.
     */
    PRE_VOTE_RESP(18, "MsgPreVoteResp"),
    /** Reserved by {@code raftpb}; never sent. */
    STORAGE_APPEND(19, "MsgStorageAppend"),
    /** Reserved by {@code raftpb}; never sent. */
    STORAGE_APPEND_RESP(20, "MsgStorageAppendResp"),
    /** Reserved by {@code raftpb}; never sent. */
    STORAGE_APPLY(21, "MsgStorageApply"),
    /** Reserved by {@code raftpb}; never sent. */
    STORAGE_APPLY_RESP(22, "MsgStorageApplyResp"),
    /** A local request that a follower forget its leader; see {@link Raft#forgetLeader()}. */
    FORGET_LEADER(23, "MsgForgetLeader");

    private static final MessageType[] BY_NUMBER = values();

    private final int number;
    private final String wireName;

    MessageType(int number, String wireName) {
        this.number = number;
        this.wireName = wireName;
    }

    /** Returns the number of this constant in {@code raftpb}. */
    public int number() {
        return number;
    }

    /** Returns the name in etcd's logs and metrics. */
    public String wireName() {
        return wireName;
    }

    /** Returns whether this is a local type, which a member must never accept from the network. */
    public boolean isLocal() {
        return switch (this) {
            case HUP,
                    BEAT,
                    UNREACHABLE,
                    SNAP_STATUS,
                    CHECK_QUORUM,
                    STORAGE_APPEND,
                    STORAGE_APPEND_RESP,
                    STORAGE_APPLY,
                    STORAGE_APPLY_RESP,
                    FORGET_LEADER -> true;
            default -> false;
        };
    }

    /** Returns whether this is a response, which is accepted only from members of the configuration. */
    public boolean isResponse() {
        return switch (this) {
            case APP_RESP, VOTE_RESP, HEARTBEAT_RESP, READ_INDEX_RESP, PRE_VOTE_RESP -> true;
            default -> false;
        };
    }

    /**
     * Returns the type with the given wire number.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static MessageType ofNumber(int number) {
        if (number < 0 || number >= BY_NUMBER.length) {
            throw new IllegalArgumentException("unknown message type " + number);
        }
        return BY_NUMBER[number];
    }
}
