package dev.quoin.peer.stream;

import dev.quoin.api.endpoint.MemberUrl;
import dev.quoin.api.peer.LocalPeer;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.Message;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.peer.http.Connections;
import dev.quoin.peer.http.Dialer;
import dev.quoin.peer.http.Reasons;
import dev.quoin.peer.http.RequestHead;
import dev.quoin.peer.http.Response;
import dev.quoin.peer.http.UrlPicker;
import dev.quoin.peer.wire.MessageCodec;
import dev.quoin.peer.wire.Outgoing;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages as separate POST requests, a few at a time, while there is no stream. Thread-safe and non-blocking.
 */
public final class Pipeline {
    private static final int REQUESTS_MAX = 4;
    private static final int WAITING_MAX = 64;

    /** For the entries that wait or are being sent. The queue of the stream is empty meanwhile. */
    private static final LongSupplier ENTRY_BYTES_MAX = MemoryShare.PEER_QUEUE.limit();

    private static final int RESPONSE_BYTES_MAX = 64 << 10;
    /** 1 Mbit/s: a request is given the time that its body takes at this rate. */
    private static final int BYTES_PER_MILLI_MIN = 125;

    private final LocalPeer local;
    private final UrlPicker picker;
    private final Dialer dialer;
    private final PeerStatus status;
    private final PeerMeters meters;
    private final Outcome outcome;
    private final Queue<Message> waiting = new ArrayDeque<>();
    private int inFlight;
    private long entryBytes;
    private boolean closed;
    private @Nullable Connections connections;

    /** Receives the outcome of each message, on any thread. */
    public interface Outcome {
        void delivered(Message message);

        void failed(Message message);

        /** The other member says that this one was removed from the cluster. */
        void removed();
    }

    public Pipeline(
            LocalPeer local, UrlPicker picker, Dialer dialer, PeerStatus status, PeerMeters meters, Outcome outcome) {
        this.local = local;
        this.picker = picker;
        this.dialer = dialer;
        this.status = status;
        this.meters = meters;
        this.outcome = outcome;
    }

    /** Sends or queues a message. Returns false if the queue is full. */
    public boolean offer(Message message) {
        synchronized (this) {
            if (closed || waiting.stream().anyMatch(other -> Outgoing.sameAppend(message, other))) {
                return true;
            }
            long bytes = entryBytes(message);
            if (waiting.size() == WAITING_MAX
                    || (bytes > 0 && entryBytes > 0 && entryBytes + bytes > ENTRY_BYTES_MAX.getAsLong())) {
                return false;
            }
            entryBytes += bytes;
            if (inFlight == REQUESTS_MAX) {
                return waiting.add(message);
            }
            inFlight++;
        }
        post(message);
        return true;
    }

    private static long entryBytes(Message message) {
        return message.entries().stream().mapToLong(Entry::size).sum();
    }

    private synchronized void release(Message message) {
        entryBytes -= entryBytes(message);
    }

    /** Drops the queued messages and closes the connections. */
    public synchronized void close() {
        closed = true;
        waiting.clear();
        if (connections != null) {
            connections.close();
        }
    }

    private void post(Message message) {
        byte[] body = MessageCodec.encode(message);
        Connections through = connections();
        long millis = local.writeMillis()
                + Math.max(local.readMillis(), 2 * local.electionMillis())
                + body.length / BYTES_PER_MILLI_MIN;
        var unused = through.send(() -> request(through.url(), body), millis, RESPONSE_BYTES_MAX)
                .whenComplete((answer, failure) -> {
                    try {
                        finish(message, body.length, through.url(), answer, failure);
                    } finally {
                        release(message);
                        next();
                    }
                });
    }

    private void finish(
            Message message, int bytes, MemberUrl url, @Nullable Response answer, @Nullable Throwable failure) {
        String refusal = failure != null ? Reasons.of(failure) : answer == null ? "EOF" : refusal(answer, url);
        if (refusal == null) {
            status.activate();
            meters.sentMessage(bytes);
            outcome.delivered(message);
            return;
        }
        picker.unreachable(url);
        synchronized (this) {
            if (closed) {
                return;
            }
        }
        status.deactivate("pipeline", "write", refusal);
        meters.sendFailed();
        if (answer != null && answer.status() == PostRefusal.REMOVED) {
            outcome.removed();
        }
        outcome.failed(message);
    }

    private @Nullable String refusal(Response answer, MemberUrl url) {
        return PostRefusal.of(answer.status(), answer.text(), url + "/raft");
    }

    private void next() {
        Message message;
        synchronized (this) {
            message = closed ? null : waiting.poll();
            if (message == null) {
                inFlight--;
                return;
            }
        }
        post(message);
    }

    /** The connection pool for the currently chosen URL. */
    private synchronized Connections connections() {
        MemberUrl url = picker.pick();
        Connections current = connections;
        if (current == null || !current.url().equals(url)) {
            if (current != null) {
                current.close();
            }
            current = new Connections(dialer, url, () -> Dialer.timeoutMillis(local));
            connections = current;
        }
        return current;
    }

    private FullHttpRequest request(MemberUrl url, byte[] body) {
        FullHttpRequest request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1, HttpMethod.POST, "/raft", Unpooled.wrappedBuffer(body));
        request.headers().set("Host", url.place());
        request.headers().set("Content-Length", body.length);
        request.headers().set("Content-Type", "application/protobuf");
        RequestHead.add(request.headers(), local);
        return request;
    }
}
