package dev.quoin.api.forwarding;

import dev.quoin.api.peer.LocalPeer;
import dev.quoin.api.peer.PeerReceiver;
import dev.quoin.api.peer.PeerRequests;
import dev.quoin.api.peer.PeerTransport;
import dev.quoin.api.peer.PeerTransports;
import org.osgi.annotation.versioning.ConsumerType;

/** A base class for a wrapper of {@link PeerTransports}. It forwards each call to {@link #delegate()}. */
@ConsumerType
public abstract class ForwardingPeerTransports implements PeerTransports {

    /** Creates a wrapper. */
    protected ForwardingPeerTransports() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    protected abstract PeerTransports delegate();

    @Override
    public PeerTransport open(LocalPeer local, PeerReceiver receiver) {
        return delegate().open(local, receiver);
    }

    @Override
    public PeerRequests requests() {
        return delegate().requests();
    }
}
