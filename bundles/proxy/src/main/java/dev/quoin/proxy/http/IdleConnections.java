package dev.quoin.proxy.http;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The connections to one member that carry no request. Each is used again only on its own event loop. Thread-safe. */
final class IdleConnections {
    static final int IDLE_MAX = 1024;

    private final Map<EventLoop, Deque<Channel>> byLoop = new HashMap<>();
    private int count;

    /** Takes the connection that this loop has used last; null if it has none. */
    synchronized @Nullable Channel take(EventLoop loop) {
        Deque<Channel> own = byLoop.get(loop);
        Channel channel = own == null ? null : own.poll();
        count -= channel == null ? 0 : 1;
        return channel;
    }

    /** Keeps a connection. If there are too many then, the loop that has most gives up its oldest, which the caller must close. */
    synchronized @Nullable Channel keep(Channel channel) {
        byLoop.computeIfAbsent(channel.eventLoop(), loop -> new ArrayDeque<>()).push(channel);
        if (count < IDLE_MAX) {
            count++;
            return null;
        }
        return Collections.max(byLoop.values(), Comparator.comparingInt(Deque::size))
                .removeLast();
    }

    /** Forgets a connection that has closed, and its loop if that has no other: the endpoint may replace its loops. */
    synchronized void closed(Channel channel) {
        Deque<Channel> own = byLoop.get(channel.eventLoop());
        if (own != null) {
            count -= own.remove(channel) ? 1 : 0;
            if (own.isEmpty()) {
                byLoop.remove(channel.eventLoop());
            }
        }
    }
}
