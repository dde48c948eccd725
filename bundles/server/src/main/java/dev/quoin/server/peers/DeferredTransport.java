package dev.quoin.server.peers;

import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.peer.PeerTransport;
import dev.quoin.api.peer.SnapshotCargo;
import dev.quoin.api.raft.Message;
import dev.quoin.server.membership.NoPeers;
import java.io.IOException;
import java.util.List;

/** A transport that drops all messages until the real one is opened. That happens once, before the executors start. */
final class DeferredTransport implements PeerTransport {

    private volatile PeerTransport open = new NoPeers();

    void open(PeerTransport transport) {
        open = transport;
    }

    @Override
    public void send(List<Message> messages) {
        open.send(messages);
    }

    @Override
    public void sendSnapshot(Message message, SnapshotCargo cargo) {
        open.sendSnapshot(message, cargo);
    }

    @Override
    public void sendSnapshot(Message message, StoredBytes data, SnapshotCargo cargo) throws IOException {
        open.sendSnapshot(message, data, cargo);
    }

    @Override
    public void putPeer(long id, List<String> peerUrls) {
        open.putPeer(id, peerUrls);
    }

    @Override
    public void putRemote(long id, List<String> peerUrls) {
        open.putRemote(id, peerUrls);
    }

    @Override
    public void removePeer(long id) {
        open.removePeer(id);
    }

    @Override
    public void removeAllPeers() {
        open.removeAllPeers();
    }

    @Override
    public long activeSince(long id) {
        return open.activeSince(id);
    }

    @Override
    public boolean isReachedBy(long id) {
        return open.isReachedBy(id);
    }

    @Override
    public void close() {
        open.close();
    }
}
