package dev.quoin.peer;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.endpoint.HttpUpload;
import dev.quoin.api.peer.LocalPeer;
import dev.quoin.api.peer.PeerReceiver;
import dev.quoin.api.raft.Message;
import dev.quoin.peer.http.ErrorResponses;
import dev.quoin.peer.http.RequestHead;
import dev.quoin.peer.snapshot.SnapshotReceiver;
import dev.quoin.peer.wire.MessageCodec;
import dev.quoin.peer.wire.StreamType;
import dev.quoin.rpc.wire.MalformedMessageException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles the HTTP requests of other members for an open transport, with etcd's checks in etcd's order. */
final class MessageReceiver {
    private static final Logger LOG = LoggerFactory.getLogger(MessageReceiver.class);

    private static final String CONTENT_TYPE = "content-type";
    private static final String UNPROCESSED = "error processing raft message";

    private final LocalPeer local;
    private final PeerReceiver receiver;
    private final Admission admission;
    private final PeerTable peers;
    private final SnapshotReceiver.IncomingTransfers snapshots;
    private final Map<String, String> headers;

    MessageReceiver(
            LocalPeer local, PeerReceiver receiver, PeerTable peers, SnapshotReceiver.IncomingTransfers snapshots) {
        this.local = local;
        this.receiver = receiver;
        this.admission = new Admission(local);
        this.peers = peers;
        this.snapshots = snapshots;
        this.headers = ErrorResponses.headers(local);
    }

    /** Handles {@code POST /raft}, which carries one message. */
    void message(HttpRequest request, HttpResponder responder) {
        if (!request.method().equals("POST")) {
            ErrorResponses.notAllowed(responder, "POST");
            return;
        }
        String refusal = admission.refusal(request);
        if (refusal != null) {
            ErrorResponses.respond(responder, 412, headers, refusal);
            return;
        }
        introduce(request);
        Message message;
        try {
            message = MessageCodec.decode(request.body(), 0, request.body().length);
        } catch (MalformedMessageException e) {
            warn("failed to unmarshal Raft message", e.getMessage());
            ErrorResponses.respond(responder, 400, headers, "error unmarshalling raft message");
            return;
        }
        RemotePeer sender = peers.find(message.from());
        if (sender != null) {
            sender.meters().received(request.body().length);
        }
        if (receiver.removed(message.from())) {
            warn("rejected Raft message from removed member", Long.toHexString(message.from()));
            // etcd answers 500 here too, although its sender understands 403. The stream's 410 reports the removal.
            ErrorResponses.respond(responder, 500, headers, UNPROCESSED);
        } else if (message.type().isLocal() || receiver.received(message)) {
            responder.respond(204, headers, new byte[0]);
        } else {
            warn(
                    "failed to process Raft message",
                    message.to() == local.memberId()
                            ? "too many messages are waiting, or the sender is unknown"
                            : "it is for member " + Long.toHexString(message.to()));
            ErrorResponses.respond(responder, 500, headers, UNPROCESSED);
        }
    }

    /** Handles {@code GET /raft/stream/TYPE/ID}, whose response is a stream of messages to that member. */
    void stream(HttpRequest request, HttpResponder responder) {
        if (!request.method().equals("GET")) {
            ErrorResponses.notAllowed(responder, "GET");
            return;
        }
        Map<String, String> both = Map.of(
                RequestHead.SERVER_VERSION, local.serverVersion(),
                RequestHead.CLUSTER_ID, Long.toHexString(local.clusterId()));
        String refusal = admission.refusal(request);
        if (refusal != null) {
            ErrorResponses.respond(responder, 412, both, refusal);
            return;
        }
        StreamType type = type(request.path());
        if (type == null) {
            ErrorResponses.respond(responder, 404, both, "invalid path");
            return;
        }
        long from;
        try {
            from = id(request.path().substring(request.path().lastIndexOf('/') + 1));
        } catch (NumberFormatException e) {
            warn("failed to parse path into ID", request.path());
            ErrorResponses.respond(responder, 404, both, "invalid from");
            return;
        }
        if (receiver.removed(from)) {
            warn("rejected stream from remote peer because it was removed", Long.toHexString(from));
            ErrorResponses.respond(responder, 410, both, "removed member");
            return;
        }
        RemotePeer peer = peers.find(from);
        if (peer == null) {
            introduce(from, request);
            LOG.atWarn()
                    .addKeyValue("local-member-id", Long.toHexString(local.memberId()))
                    .addKeyValue("remote-peer-id-from", Long.toHexString(from))
                    .log("failed to find remote peer in cluster");
            ErrorResponses.respond(responder, 404, both, "error sender not found");
            return;
        }
        String to = Admission.header(request, RequestHead.TO);
        if (!to.equals(Long.toHexString(local.memberId()))) {
            warn("ignored streaming request; ID mismatch", to);
            ErrorResponses.respond(responder, 412, both, "to field mismatch");
            return;
        }
        peer.attach(type, responder.stream(200, both), !request.commonName().isEmpty());
    }

    /** Handles {@code POST /raft/snapshot}. */
    HttpUpload snapshot(HttpRequest request, HttpResponder responder) {
        String refusal = admission.refusal(request);
        if (refusal != null) {
            snapshots.refused();
            ErrorResponses.respond(responder, 412, headers, refusal);
            return new RaftHandler.IgnoredUpload();
        }
        introduce(request);
        return new SnapshotReceiver(local, receiver, snapshots, Admission.header(request, CONTENT_TYPE), responder);
    }

    private static @Nullable StreamType type(String path) {
        int slash = path.lastIndexOf('/');
        for (StreamType type : StreamType.values()) {
            if (path.substring(0, slash).equals(RaftHandler.STREAMS + type.path())) {
                return type;
            }
        }
        return null;
    }

    /** Passes on the peer URLs of a sender that is not a known member, so that it can be answered. */
    private void introduce(HttpRequest request) {
        try {
            introduce(id(Admission.header(request, RequestHead.FROM)), request);
        } catch (NumberFormatException e) {
            LOG.debug("a sender without an id", e);
        }
    }

    private void introduce(long id, HttpRequest request) {
        String urls = Admission.header(request, RequestHead.PEER_URLS);
        if (!urls.isEmpty() && peers.find(id) == null) {
            receiver.introduced(id, List.of(urls.split(",", -1)));
        }
    }

    private static long id(String text) {
        if (text.startsWith("+")) {
            throw new NumberFormatException(text);
        }
        return Long.parseUnsignedLong(text, 16);
    }

    private void warn(String text, @Nullable String error) {
        LOG.atWarn()
                .addKeyValue("local-member-id", Long.toHexString(local.memberId()))
                .addKeyValue("error", String.valueOf(error))
                .log(text);
    }
}
