package dev.quoin.server.membership;

import dev.quoin.api.peer.PeerRequest;
import dev.quoin.api.peer.PeerRequests;
import dev.quoin.api.peer.PeerResponse;
import dev.quoin.api.peer.PeerTransport;
import dev.quoin.api.peer.SnapshotCargo;
import dev.quoin.api.raft.Message;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Stands in while no peer transport is installed: requests fail, and messages are dropped. */
public final class NoPeers implements PeerTransport, PeerRequests {

    /** The message of every failed request. */
    public static final String ABSENT = "the feature of the peer transport is not installed";

    @Override
    public CompletableFuture<PeerResponse> send(PeerRequest request) {
        return CompletableFuture.failedFuture(new IOException(ABSENT));
    }

    @Override
    public void send(List<Message> messages) {}

    @Override
    public void sendSnapshot(Message message, SnapshotCargo cargo) {
        cargo.close();
    }

    @Override
    public void putPeer(long id, List<String> peerUrls) {}

    @Override
    public void putRemote(long id, List<String> peerUrls) {}

    @Override
    public void removePeer(long id) {}

    @Override
    public void removeAllPeers() {}

    @Override
    public long activeSince(long id) {
        return 0;
    }

    @Override
    public void close() {}
}
