package dev.quoin.server.raft;

import dev.quoin.api.raft.ReadState;
import dev.quoin.api.raft.SoftState;

/** Receives Raft's events. Called on Raft's thread, and must not block. */
public interface RaftListener {

    /** Leader, role or term changed. */
    void leadership(SoftState state, long term);

    /** A read index was confirmed. */
    void confirmed(ReadState read);

    /** The log lacks entries that this member has acknowledged. Returns true if the member ends its run; otherwise Raft fails. */
    default boolean logIsOutdated() {
        return false;
    }

    /** The member cannot go on; called once, from any of its threads. */
    void fatal(String what, Throwable cause);
}
