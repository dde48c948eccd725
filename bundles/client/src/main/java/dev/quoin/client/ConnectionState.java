package dev.quoin.client;

/**
 * Whether a client can use its cluster. See {@link Client#onConnectionState}.
 */
public enum ConnectionState {
    /** The first read has not ended yet. A listener is not called with this state. */
    CONNECTING,
    /** A member that has a quorum answers. */
    CONNECTED,
    /** No member has answered a linearizable read in time, or the login has failed. The client keeps trying. */
    DISCONNECTED,
    /** The monitor or the client has been closed. This is the last state. */
    CLOSED
}
