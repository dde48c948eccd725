package dev.quoin.peer.http;

import dev.quoin.api.endpoint.MemberUrl;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The latency that a test adds to outgoing connections. Until a test asks for it, they have no handler for it. Thread-safe. */
public final class InjectedDelays {
    private final Map<Channel, MemberUrl> withoutHandler = new HashMap<>();
    private final AtomicReference<@Nullable ToLongFunction<String>> source = new AtomicReference<>();

    /** Delays open and later connections. The function maps a peer URL to nanoseconds, and is asked at each transfer. */
    public synchronized void bind(ToLongFunction<String> roundTripNanos) {
        source.set(roundTripNanos);
        withoutHandler.forEach(this::install);
        withoutHandler.clear();
    }

    public void unbind(ToLongFunction<String> roundTripNanos) {
        source.compareAndSet(roundTripNanos, null);
    }

    synchronized void add(Channel channel, MemberUrl url) {
        if (source.get() != null) {
            install(channel, url);
        } else {
            withoutHandler.put(channel, url);
            ChannelFuture unused = channel.closeFuture().addListener(closed -> remove(channel));
        }
    }

    private synchronized void remove(Channel channel) {
        withoutHandler.remove(channel);
    }

    private void install(Channel channel, MemberUrl url) {
        String text = url.toString();
        channel.pipeline().addFirst(new DelayHandler(channel.eventLoop(), () -> {
            ToLongFunction<String> roundTripNanos = source.get();
            return roundTripNanos == null ? 0 : roundTripNanos.applyAsLong(text) / 2;
        }));
    }
}
