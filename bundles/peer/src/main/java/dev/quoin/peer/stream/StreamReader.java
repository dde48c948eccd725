package dev.quoin.peer.stream;

import dev.quoin.api.endpoint.MemberUrl;
import dev.quoin.api.peer.LocalPeer;
import dev.quoin.api.raft.Message;
import dev.quoin.peer.http.Dialer;
import dev.quoin.peer.http.Reasons;
import dev.quoin.peer.http.RequestHead;
import dev.quoin.peer.http.UrlPicker;
import dev.quoin.peer.wire.StreamType;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one stream from another member: the endless response to a GET request, which is repeated whenever the stream
 * ends. Its state is confined to one event loop.
 */
public final class StreamReader {
    private static final Logger LOG = LoggerFactory.getLogger(StreamReader.class);
    private static final long REDIAL_MILLIS = 100;

    private final StreamType type;
    private final LocalPeer local;
    private final long remote;
    private final UrlPicker picker;
    private final Dialer dialer;
    private final EventLoop loop;
    private final PeerStatus status;
    private final ObjLongConsumer<Message> messages;
    private final Runnable removed;
    private final Absence absence;

    private @Nullable Channel channel;
    private @Nullable String lastComplaint;
    private long dialledAt;
    private volatile boolean overTls;
    private volatile boolean closed;

    /**
     * @param messages receives each message and its encoded size, on the connection's event loop
     * @param removed runs when the other member reports that this one was removed from the cluster
     * @param absence receives the outcome of each connection attempt, on {@code loop}
     */
    public StreamReader(
            StreamType type,
            LocalPeer local,
            long remote,
            UrlPicker picker,
            Dialer dialer,
            EventLoop loop,
            PeerStatus status,
            ObjLongConsumer<Message> messages,
            Runnable removed,
            Absence absence) {
        this.type = type;
        this.local = local;
        this.remote = remote;
        this.picker = picker;
        this.dialer = dialer;
        this.loop = loop;
        this.status = status;
        this.messages = messages;
        this.removed = removed;
        this.absence = absence;
    }

    public void start() {
        loop.execute(this::dial);
    }

    /** Whether the stream is established, and has TLS. May be called on any thread. */
    public boolean readsOverTls() {
        return overTls;
    }

    /** Ends the stream. May be called on any thread. */
    public void close() {
        closed = true;
        loop.execute(() -> {
            if (channel != null) {
                ChannelFuture unused = channel.close();
            }
        });
    }

    private void dial() {
        if (closed) {
            return;
        }
        dialledAt = System.nanoTime();
        MemberUrl url = picker.pick();
        var unused = dialer.dial(url, Dialer.timeoutMillis(local))
                .whenComplete((connected, failure) -> loop.execute(() -> {
                    if (connected != null) {
                        absence.connected(type);
                        ask(connected, url);
                    } else {
                        try {
                            absence.failed(type, Reasons.refused(failure), picker.size());
                        } finally {
                            refused(url, Reasons.of(failure));
                        }
                    }
                }));
    }

    private void ask(Channel connected, MemberUrl url) {
        if (closed) {
            ChannelFuture unused = connected.close();
            return;
        }
        channel = connected;
        FullHttpRequest request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1,
                HttpMethod.GET,
                "/raft/stream/" + type.path() + "/" + Long.toHexString(local.memberId()));
        request.headers().set("Host", url.place());
        RequestHead.add(request.headers(), local);
        request.headers().set(RequestHead.TO, Long.toHexString(remote));
        StreamHandler handler =
                new StreamHandler(new EventLoopListener(url), type.decoder(local.memberId(), remote), messages);
        connected.pipeline().addLast(new ReadTimeoutHandler(local.readMillis(), TimeUnit.MILLISECONDS), handler);
        // The connection runs on another loop, and may have closed before the handler was added.
        connected.writeAndFlush(request).addListener(written -> {
            if (!written.isSuccess()) {
                handler.end(false, Reasons.of(written.cause()));
                ChannelFuture unused = connected.close();
            }
        });
    }

    /** Moves the events of a {@link StreamHandler} to this reader's event loop. */
    private final class EventLoopListener implements StreamHandler.Listener {
        private final MemberUrl url;

        EventLoopListener(MemberUrl url) {
            this.url = url;
        }

        @Override
        public void begun() {
            loop.execute(() -> {
                lastComplaint = null;
                overTls = channel != null && channel.pipeline().get(SslHandler.class) != null;
                status.activate();
                LOG.atInfo()
                        .addKeyValue("stream-reader-type", type.title())
                        .addKeyValue("local-member-id", Long.toHexString(local.memberId()))
                        .addKeyValue("remote-peer-id", Long.toHexString(remote))
                        .log("established TCP streaming connection with remote peer");
            });
        }

        @Override
        public void ended(boolean quietly, String reason) {
            loop.execute(() -> lost(quietly, reason));
        }

        @Override
        public void refused(int code, String text, String clusterId) {
            loop.execute(() -> StreamReader.this.refused(url, code == 0 ? text : judge(code, text, clusterId)));
        }
    }

    private void lost(boolean quietly, String reason) {
        channel = null;
        redial();
        if (!closed) {
            LOG.atWarn()
                    .addKeyValue("stream-reader-type", type.title())
                    .addKeyValue("local-member-id", Long.toHexString(local.memberId()))
                    .addKeyValue("remote-peer-id", Long.toHexString(remote))
                    .addKeyValue("error", reason)
                    .log("lost TCP streaming connection with remote peer");
            if (!quietly) {
                status.deactivate(type.title(), "read", reason);
            }
        }
    }

    private void refused(MemberUrl url, String reason) {
        channel = null;
        redial();
        picker.unreachable(url);
        if (!closed) {
            status.deactivate(type.title(), "dial", reason);
        }
    }

    /** Schedules the next attempt. Callers do this first, so that an exception cannot end the attempts. */
    private void redial() {
        overTls = false;
        if (closed || loop.isShuttingDown()) {
            return;
        }
        long waited = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - dialledAt);
        var unused = loop.schedule(this::dial, Math.max(REDIAL_MILLIS - waited, 1), TimeUnit.MILLISECONDS);
    }

    /** Why the other member refused, in etcd's words. */
    private String judge(int code, String text, String clusterId) {
        switch (code) {
            case 410 -> {
                removed.run();
                return "the member has been permanently removed from the cluster";
            }
            case 404 -> {
                return "peer " + Long.toHexString(remote) + " failed to find local node "
                        + Long.toHexString(local.memberId());
            }
            case 412 -> {
                return precondition(text, clusterId);
            }
            default -> {
                return "unhandled http status " + code;
            }
        }
    }

    private String precondition(String text, String clusterId) {
        if (!text.equals(lastComplaint) && !closed) {
            lastComplaint = text;
            boolean version = text.equals("incompatible version");
            LOG.atWarn()
                    .addKeyValue("local-member-id", Long.toHexString(local.memberId()))
                    .addKeyValue("local-member-cluster-id", Long.toHexString(local.clusterId()))
                    .addKeyValue("remote-peer-id", Long.toHexString(remote))
                    .addKeyValue("remote-peer-cluster-id", clusterId)
                    .addKeyValue("error", text)
                    .log(
                            version
                                    ? "request sent was ignored by remote peer due to server version incompatibility"
                                    : "request sent was ignored by remote peer due to cluster ID mismatch");
        }
        boolean known = text.equals("incompatible version") || text.equals("cluster ID mismatch");
        return known ? text : "unhandled error \"" + text + "\" when precondition failed";
    }
}
