package dev.quoin.api.forwarding;

import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.peer.PeerTransport;
import dev.quoin.api.peer.SnapshotCargo;
import dev.quoin.api.raft.Message;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import org.osgi.annotation.versioning.ConsumerType;

/** A base class for a wrapper of a {@link PeerTransport}. It forwards each call to {@link #delegate()}. */
@ConsumerType
public abstract class ForwardingPeerTransport implements PeerTransport {

    /** Creates a wrapper. */
    protected ForwardingPeerTransport() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    protected abstract PeerTransport delegate();

    @Override
    public void send(List<Message> messages) {
        delegate().send(messages);
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #sendSnapshot(Message, StoredBytes, SnapshotCargo)} and
     * not this method. Then it uses that override.
     */
    @Override
    public void sendSnapshot(Message message, SnapshotCargo cargo) {
        if (Overrides.wouldBypass(
                this, "sendSnapshot(Message, SnapshotCargo)", "sendSnapshot(Message, StoredBytes, SnapshotCargo)")) {
            try {
                sendSnapshot(
                        message,
                        StoredBytes.of(
                                Objects.requireNonNull(message.snapshot()).data()),
                        cargo);
            } catch (IOException e) {
                cargo.close();
                throw new UncheckedIOException(e);
            }
        } else {
            delegate().sendSnapshot(message, cargo);
        }
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #sendSnapshot(Message, SnapshotCargo)} and not this
     * method. Then it uses that override, with the snapshot's data on the heap.
     */
    @Override
    public void sendSnapshot(Message message, StoredBytes data, SnapshotCargo cargo) throws IOException {
        if (Overrides.wouldBypass(
                this, "sendSnapshot(Message, StoredBytes, SnapshotCargo)", "sendSnapshot(Message, SnapshotCargo)")) {
            PeerTransport.super.sendSnapshot(message, data, cargo);
        } else {
            delegate().sendSnapshot(message, data, cargo);
        }
    }

    @Override
    public void putPeer(long id, List<String> peerUrls) {
        delegate().putPeer(id, peerUrls);
    }

    @Override
    public void putRemote(long id, List<String> peerUrls) {
        delegate().putRemote(id, peerUrls);
    }

    @Override
    public void removePeer(long id) {
        delegate().removePeer(id);
    }

    @Override
    public void removeAllPeers() {
        delegate().removeAllPeers();
    }

    @Override
    public long activeSince(long id) {
        return delegate().activeSince(id);
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #activeSince} and not this method. Then it uses that
     * override.
     */
    @Override
    public boolean isReachedBy(long id) {
        if (Overrides.wouldBypass(this, "isReachedBy", "activeSince")) {
            return PeerTransport.super.isReachedBy(id);
        }
        return delegate().isReachedBy(id);
    }

    @Override
    public void close() {
        delegate().close();
    }
}
