package dev.quoin.peer;

import dev.quoin.api.endpoint.MemberUrl;
import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.peer.LocalPeer;
import dev.quoin.api.peer.PeerReceiver;
import dev.quoin.api.peer.PeerTransport;
import dev.quoin.api.peer.SnapshotCargo;
import dev.quoin.api.raft.Message;
import dev.quoin.peer.http.PeerAddresses;
import dev.quoin.peer.snapshot.SnapshotReceiver;
import dev.quoin.peer.wire.Outgoing;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** rafthttp for one open member. */
final class HttpTransport implements PeerTransport {
    private static final Logger LOG = LoggerFactory.getLogger(HttpTransport.class);

    private final LocalPeer local;
    private final PeerReceiver receiver;
    private final TransportContext context;
    private final RaftHandler handler;
    private final PeerTable table = new PeerTable();
    private final SnapshotReceiver.IncomingTransfers snapshots;
    private final MessageReceiver messages;
    private final List<MemberUrl> ownUrls;
    private volatile boolean closed;

    HttpTransport(LocalPeer local, PeerReceiver receiver, TransportContext context, RaftHandler handler) {
        this.local = local;
        this.receiver = receiver;
        this.context = context;
        this.handler = handler;
        this.ownUrls = urls(local.memberId(), local.peerUrls());
        this.snapshots = new SnapshotReceiver.IncomingTransfers(
                context.loops().transfers(), context.clock(), context.meters(), sender -> {
                    RemotePeer peer = table.find(sender);
                    return peer == null ? null : peer.meters();
                });
        this.messages = new MessageReceiver(local, receiver, table, snapshots);
        handler.serve(messages);
    }

    @Override
    public void send(List<Message> messages) {
        Outgoing before = null;
        for (int i = 0; i < messages.size(); i++) {
            Message message = messages.get(i);
            if (message.to() == 0 || message.to() == local.memberId()) {
                continue;
            }
            RemotePeer peer = table.find(message.to());
            if (peer != null) {
                before = Outgoing.of(message, before);
                peer.send(before);
                continue;
            }
            Remote remote = table.remote(message.to());
            if (remote != null) {
                remote.send(message);
            } else {
                LOG.debug("ignored message send request; unknown remote peer target {}", message.to());
            }
        }
    }

    @Override
    public void sendSnapshot(Message message, SnapshotCargo cargo) {
        sendSnapshot(
                message,
                StoredBytes.of(Objects.requireNonNull(message.snapshot()).data()),
                cargo);
    }

    @Override
    public void sendSnapshot(Message message, StoredBytes data, SnapshotCargo cargo) {
        RemotePeer peer = table.find(message.to());
        if (peer != null) {
            peer.sendSnapshot(message, data, cargo);
            return;
        }
        try {
            context.loops().transfers().execute(() -> {
                cargo.close();
                receiver.snapshotSent(message.to(), false);
            });
        } catch (RejectedExecutionException e) {
            cargo.close();
            receiver.snapshotSent(message.to(), false);
        }
    }

    @Override
    public synchronized void putPeer(long id, List<String> peerUrls) {
        List<MemberUrl> urls = urls(id, peerUrls);
        if (closed || id == local.memberId() || urls.isEmpty()) {
            return;
        }
        RemotePeer known = table.find(id);
        if (known != null) {
            known.update(urls);
            log("updated remote peer", id, peerUrls);
            return;
        }
        Remote remote = table.remotes().remove(id);
        if (remote != null) {
            remote.close();
        }
        table.peers().put(id, new RemotePeer(context, local, id, urls, receiver));
        log("added remote peer", id, peerUrls);
    }

    @Override
    public synchronized void putRemote(long id, List<String> peerUrls) {
        List<MemberUrl> urls = urls(id, peerUrls);
        boolean needless = closed
                || id == local.memberId()
                || urls.isEmpty()
                || table.find(id) != null
                || table.remote(id) != null;
        if (needless || table.remotes().size() >= PeerTable.REMOTES_MAX) {
            return;
        }
        table.remotes().put(id, new Remote(context, local, id, urls, receiver));
        log("added new remote peer", id, peerUrls);
    }

    @Override
    public synchronized void removePeer(long id) {
        RemotePeer peer = table.peers().remove(id);
        if (peer != null) {
            peer.close();
            log("removed remote peer", id, List.of());
        }
        Remote remote = table.remotes().remove(id);
        if (remote != null) {
            remote.close();
        }
    }

    @Override
    public synchronized void removeAllPeers() {
        table.peers().values().forEach(RemotePeer::close);
        table.peers().clear();
        table.remotes().values().forEach(Remote::close);
        table.remotes().clear();
    }

    @Override
    public long activeSince(long id) {
        RemotePeer peer = table.find(id);
        return peer == null ? 0 : peer.activeSince();
    }

    @Override
    public boolean isReachedBy(long id) {
        RemotePeer peer = table.find(id);
        return peer != null && peer.readsOurStream();
    }

    List<MemberUrl> ownUrls() {
        return ownUrls;
    }

    /** A URL of each member that may need plain text, in either direction. Empty if this transport is closed. */
    Optional<List<MemberUrl>> plainMembers() {
        boolean ownUrlsSecure = ownUrls.stream().allMatch(MemberUrl::secure);
        List<MemberUrl> plain = table.peers().values().stream()
                .filter(peer -> peer.mayNeedPlainText(ownUrlsSecure))
                .map(RemotePeer::url)
                .toList();
        // Checked last, because closing empties the table.
        return closed ? Optional.empty() : Optional.of(plain);
    }

    /** How many streams a member reads from this one: 0 to 2. */
    int streamsTo(long id) {
        RemotePeer peer = table.find(id);
        return peer == null ? 0 : peer.streams();
    }

    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        handler.leave(messages);
        removeAllPeers();
        snapshots.close();
    }

    private static List<MemberUrl> urls(long id, List<String> texts) {
        return texts.stream()
                .map(text -> url(id, text))
                .filter(Objects::nonNull)
                .toList();
    }

    private static @Nullable MemberUrl url(long id, String text) {
        try {
            return PeerAddresses.parse(text);
        } catch (URISyntaxException e) {
            LOG.atWarn()
                    .addKeyValue("remote-peer-id", Long.toHexString(id))
                    .addKeyValue("url", text)
                    .addKeyValue("error", e.getMessage())
                    .log("ignoring a peer URL");
            return null;
        }
    }

    private void log(String text, long id, List<String> urls) {
        LOG.atInfo()
                .addKeyValue("local-member-id", Long.toHexString(local.memberId()))
                .addKeyValue("remote-peer-id", Long.toHexString(id))
                .addKeyValue("remote-peer-urls", urls)
                .log(text);
    }
}
