package dev.quoin.server.raft;

/**
 * Whether another member has been reached or heard since this one started. Until then this member's election timer
 * stands still. A cold start on a busy machine takes longer than an election timeout, and the member would otherwise
 * depose a leader whose heartbeats cannot reach it yet. Raft's thread.
 */
final class FirstContact {

    private final Transport transport;
    private boolean made;

    FirstContact(Transport transport) {
        this.transport = transport;
    }

    /** Records that a message from another member has arrived. */
    void heard() {
        made = true;
    }

    boolean made() {
        made = made || transport.reachesAnybody();
        return made;
    }
}
