package dev.quoin.peer;

import dev.quoin.api.endpoint.HttpResponder.HttpBody;
import dev.quoin.api.endpoint.MemberUrl;
import dev.quoin.api.env.ByteSource;
import dev.quoin.api.peer.LocalPeer;
import dev.quoin.api.peer.PeerReceiver;
import dev.quoin.api.peer.SnapshotCargo;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.peer.http.UrlPicker;
import dev.quoin.peer.snapshot.SnapshotSender;
import dev.quoin.peer.stream.Absence;
import dev.quoin.peer.stream.PeerMeters;
import dev.quoin.peer.stream.PeerStatus;
import dev.quoin.peer.stream.Pipeline;
import dev.quoin.peer.stream.StreamReader;
import dev.quoin.peer.stream.StreamWriter;
import dev.quoin.peer.wire.Outgoing;
import dev.quoin.peer.wire.StreamType;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections to another member: two streams in each direction, and a {@link Pipeline} for use while a stream is
 * down. Thread-safe and non-blocking.
 *
 * <p>An append that repeats the last one in a stream's queue, or any in the pipeline's, is left out, so that a leader's
 * probes do not pile up on a slow link.
 */
final class RemotePeer {
    private static final Logger LOG = LoggerFactory.getLogger(RemotePeer.class);
    /** The number of stream heartbeats sent within the other member's read timeout. */
    private static final long HEARTBEATS = 3;

    private static final long COMPLAINT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LocalPeer local;
    private final long id;
    private final PeerReceiver receiver;
    private final PeerMeters meters;
    private final PeerStatus status;
    private final UrlPicker picker;
    private final StreamWriter entries;
    private final StreamWriter others;
    private final Pipeline pipeline;
    private final SnapshotSender snapshots;
    private final List<StreamReader> readers;
    private final Prober prober;
    private final ScheduledFuture<?> heartbeats;
    private volatile boolean readsWithCertificate;
    private volatile long complainedAt = System.nanoTime() - COMPLAINT_NANOS;

    RemotePeer(TransportContext context, LocalPeer local, long id, List<MemberUrl> urls, PeerReceiver receiver) {
        this.local = local;
        this.id = id;
        this.receiver = receiver;
        this.meters = new PeerMeters(context.meters(), local.memberId(), id);
        this.status = new PeerStatus(id, context.clock()::nanos, meters);
        this.picker = new UrlPicker(urls);
        this.entries = writer(StreamType.MSG_APP_V2);
        this.others = writer(StreamType.MESSAGE);
        this.pipeline =
                new Pipeline(local, picker, context.dialer(), status, meters, new PipelineReports(id, receiver));
        this.snapshots = new SnapshotSender(local, context.sending(), picker, status, meters, receiver);
        EventLoop loop = context.loops().loops().next();
        Absence absence = new Absence(() -> streams() > 0, () -> receiver.departed(id));
        this.readers = List.of(
                reader(StreamType.MSG_APP_V2, context, loop, absence),
                reader(StreamType.MESSAGE, context, loop, absence));
        this.prober = new Prober(id, context.requests(), context.clock(), loop, meters, urls);
        // The other member may have the lowest read timeout, whatever this one has.
        long heartbeatMillis = Math.min(local.readMillis(), LocalPeer.STREAM_MILLIS) / HEARTBEATS;
        this.heartbeats =
                loop.scheduleAtFixedRate(this::heartbeat, heartbeatMillis, heartbeatMillis, TimeUnit.MILLISECONDS);
        readers.forEach(StreamReader::start);
        prober.start();
    }

    private StreamWriter writer(StreamType type) {
        return new StreamWriter(type, local, id, status, meters, () -> receiver.unreachable(id));
    }

    private StreamReader reader(StreamType type, TransportContext context, EventLoop loop, Absence absence) {
        return new StreamReader(
                type,
                local,
                id,
                picker,
                context.dialer(),
                loop,
                status,
                this::received,
                () -> receiver.removedFromCluster(id),
                absence);
    }

    /** Sends a message. If its queue is full, drops it and reports the member as unreachable. */
    void send(Outgoing outgoing) {
        Message message = outgoing.message();
        StreamWriter.Offer offer = StreamWriter.Offer.DETACHED;
        if (message.type() == MessageType.APP) {
            offer = entries.offer(outgoing);
        }
        if (offer == StreamWriter.Offer.DETACHED && message.type() != MessageType.SNAP) {
            offer = others.offer(outgoing);
        }
        boolean taken =
                offer == StreamWriter.Offer.DETACHED ? pipeline.offer(message) : offer == StreamWriter.Offer.TAKEN;
        if (!taken) {
            meters.sendFailed();
            receiver.unreachable(id);
            complain("dropped internal Raft message since sending buffer is full (overloaded network)", message);
        }
    }

    void sendSnapshot(Message message, ByteSource data, SnapshotCargo cargo) {
        snapshots.send(message, data, cargo);
    }

    /**
     * Writes the stream of this type to {@code body} from now on.
     *
     * @param certified whether the request came with a verified certificate
     */
    void attach(StreamType type, HttpBody body, boolean certified) {
        if (type == StreamType.MESSAGE) {
            readsWithCertificate = certified;
        }
        (type == StreamType.MSG_APP_V2 ? entries : others).attach(body);
    }

    void update(List<MemberUrl> urls) {
        picker.update(urls);
        prober.update(urls);
    }

    PeerMeters meters() {
        return meters;
    }

    boolean readsOurStream() {
        return others.isAttached();
    }

    MemberUrl url() {
        return picker.pick();
    }

    /**
     * Whether refusing plain text could cut this member off. Each direction has TLS if its URLs demand that, or if a stream
     * now runs over TLS. One direction proves nothing about the other: etcd serves TLS, and yet dials {@code http} URLs without it.
     */
    boolean mayNeedPlainText(boolean ownUrlsSecure) {
        boolean outgoing = picker.allSecure() || readers.stream().anyMatch(StreamReader::readsOverTls);
        boolean incoming = ownUrlsSecure || (readsOurStream() && readsWithCertificate);
        return !outgoing || !incoming;
    }

    long activeSince() {
        return status.activeSince();
    }

    /** How many streams the other member reads: 0 to 2. */
    int streams() {
        return (entries.isAttached() ? 1 : 0) + (others.isAttached() ? 1 : 0);
    }

    void close() {
        heartbeats.cancel(false);
        prober.close();
        readers.forEach(StreamReader::close);
        entries.close();
        others.close();
        pipeline.close();
        snapshots.close();
        status.stop();
    }

    private void heartbeat() {
        entries.heartbeat();
        others.heartbeat();
    }

    private void received(Message message, long bytes) {
        meters.received(bytes);
        if (message.type().isLocal()) {
            return;
        }
        if (!receiver.received(message)) {
            meters.receiveFailed();
            complain("dropped internal Raft message since receiving buffer is full (overloaded network)", message);
        }
    }

    /** Logs at most once a second, since messages are dropped in bursts. */
    private void complain(String text, Message message) {
        long now = System.nanoTime();
        if (now - complainedAt < COMPLAINT_NANOS) {
            return;
        }
        complainedAt = now;
        LOG.atWarn()
                .addKeyValue("message-type", message.type().wireName())
                .addKeyValue("local-member-id", Long.toHexString(local.memberId()))
                .addKeyValue("from", Long.toHexString(message.from()))
                .addKeyValue("remote-peer-id", Long.toHexString(id))
                .addKeyValue("remote-peer-active", status.activeSince() != 0)
                .log(text);
    }
}
