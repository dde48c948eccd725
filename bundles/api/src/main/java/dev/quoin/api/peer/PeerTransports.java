package dev.quoin.api.peer;

import org.osgi.annotation.versioning.ConsumerType;

/** The service that opens a member's {@link PeerTransport}. Any thread may call it. */
@ConsumerType
public interface PeerTransports {

    /**
     * Opens a transport, which connects to peers in the background and serves {@code /raft} on the peer listeners until
     * the caller closes it. Only one transport can be open, so a previous one is closed first.
     */
    PeerTransport open(LocalPeer local, PeerReceiver receiver);

    /**
     * Returns the HTTP client for other members' peer ports. It works without an open transport, so a joining member
     * can use it.
     */
    PeerRequests requests();
}
