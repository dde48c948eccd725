package dev.quoin.server.raft;

import org.jspecify.annotations.Nullable;

/** A request of this member on its way into the log. Raft's thread calls its methods. */
public interface Proposal {

    /** The entry certainly did not get into the log. */
    void dropped(byte[] data);

    /** The log has no room yet. The proposal keeps the data, so that a request that is refused meanwhile frees it at once. */
    void waits(byte[] data);

    /** Ends the wait and returns the data, or null if the request has been refused. */
    byte @Nullable [] resume();

    /** Whether the request has not been answered yet. */
    boolean isPending();
}
