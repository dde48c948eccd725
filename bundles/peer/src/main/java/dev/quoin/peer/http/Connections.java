package dev.quoin.peer.http;

import dev.quoin.api.endpoint.MemberUrl;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A pool of keep-alive connections to one URL. A request that gets no response on a reused connection is retried
 * once on a new one. Thread-safe.
 */
public final class Connections implements AutoCloseable {
    /** Between the 4 s from one probe to the next, and the 5 s after which etcd closes an idle connection. */
    private static final int IDLE_MILLIS_MAX = 4_500;

    /** Enough to keep all connections of a burst on one path for the next burst, beside those of other paths. */
    private static final int IDLE_MAX = RequestQueues.RENEWALS_IN_FLIGHT_MAX + RequestQueues.IN_FLIGHT_MAX;

    private final Dialer dialer;
    private final MemberUrl url;
    private final LongSupplier dialMillis;
    private final Deque<Idle> idle = new ArrayDeque<>();
    /** The requests that wait for a handshake to end or a connection to become idle. Callers limit their requests in flight. */
    private final Deque<CompletableFuture<Void>> waiting = new ArrayDeque<>();

    private final HandshakeLimit handshakeLimit = new HandshakeLimit();
    private int handshakes;
    private boolean closed;

    private record Idle(Channel channel, ScheduledFuture<?> end) {}

    public Connections(Dialer dialer, MemberUrl url, LongSupplier dialMillis) {
        this.dialer = dialer;
        this.url = url;
        this.dialMillis = dialMillis;
    }

    public MemberUrl url() {
        return url;
    }

    /** Sends a request. The future fails if no response arrives within the timeout. */
    public CompletableFuture<Response> send(Supplier<FullHttpRequest> request, long timeoutMillis, int bodyBytesMax) {
        Channel kept = take();
        if (kept == null) {
            return fresh(request, timeoutMillis, bodyBytesMax);
        }
        return exchange(kept, request.get(), timeoutMillis, bodyBytesMax)
                .exceptionallyCompose(failure -> isStale(failure)
                        ? fresh(request, timeoutMillis, bodyBytesMax)
                        : CompletableFuture.failedFuture(failure));
    }

    private static boolean isStale(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof ResponseHandler.NoAnswerException;
    }

    private CompletableFuture<Response> fresh(Supplier<FullHttpRequest> request, long timeoutMillis, int bodyBytesMax) {
        synchronized (this) {
            if (dialer.triesTls(url) && handshakes >= handshakeLimit.get()) {
                CompletableFuture<Void> turn = new CompletableFuture<>();
                waiting.add(turn);
                return turn.thenCompose(granted -> send(request, timeoutMillis, bodyBytesMax));
            }
            handshakes++;
        }
        long dialedNanos = System.nanoTime();
        return dialer.dial(url, Math.min(dialMillis.getAsLong(), timeoutMillis))
                .whenComplete((channel, failure) -> handshakeEnded(dialedNanos, failure))
                .thenCompose(channel -> exchange(channel, request.get(), timeoutMillis, bodyBytesMax));
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    /** The waiting requests share a failure, because they would otherwise wait for one connect timeout after another. */
    private void handshakeEnded(long dialedNanos, @Nullable Throwable failure) {
        List<CompletableFuture<Void>> failed = List.of();
        synchronized (this) {
            handshakes--;
            if (failure != null) {
                failed = List.copyOf(waiting);
                waiting.clear();
            } else {
                handshakeLimit.connectedAfter(millisSince(dialedNanos), !waiting.isEmpty());
            }
        }
        if (failure == null) {
            resumeWaiting();
        } else {
            failed.forEach(turn -> turn.completeExceptionally(failure));
        }
    }

    private void resumeWaiting() {
        for (CompletableFuture<Void> turn = nextTurn(); turn != null; turn = nextTurn()) {
            turn.complete(null);
        }
    }

    private synchronized @Nullable CompletableFuture<Void> nextTurn() {
        return handshakes < handshakeLimit.get() || !idle.isEmpty() ? waiting.poll() : null;
    }

    private CompletableFuture<Response> exchange(
            Channel channel, FullHttpRequest request, long timeoutMillis, int bodyBytesMax) {
        long sentNanos = System.nanoTime();
        CompletableFuture<Response> answer = new CompletableFuture<>();
        channel.pipeline().addLast(new ResponseHandler(answer, bodyBytesMax));
        ScheduledFuture<?> deadline = channel.eventLoop()
                .schedule(
                        () -> answer.completeExceptionally(new IOException("i/o timeout")),
                        timeoutMillis,
                        TimeUnit.MILLISECONDS);
        channel.writeAndFlush(request).addListener(written -> {
            if (!written.isSuccess()) {
                answer.completeExceptionally(
                        new ResponseHandler.NoAnswerException(Reasons.of(written.cause()), written.cause()));
            }
        });
        return answer.whenComplete((given, failure) -> {
            deadline.cancel(false);
            if (given != null && given.reusable()) {
                handshakeLimit.answeredAfter(millisSince(sentNanos));
                keep(channel);
                resumeWaiting();
            } else {
                ChannelFuture unused = channel.close();
            }
        });
    }

    private synchronized @Nullable Channel take() {
        for (Idle kept = idle.pollLast(); kept != null; kept = idle.pollLast()) {
            kept.end.cancel(false);
            if (kept.channel.isActive()) {
                return kept.channel;
            }
        }
        return null;
    }

    private void keep(Channel channel) {
        synchronized (this) {
            if (idle.size() == IDLE_MAX) {
                idle.removeIf(kept -> !kept.channel.isActive());
            }
            if (!closed && idle.size() < IDLE_MAX && channel.isActive()) {
                idle.add(new Idle(
                        channel,
                        channel.eventLoop().schedule(() -> drop(channel), IDLE_MILLIS_MAX, TimeUnit.MILLISECONDS)));
                return;
            }
        }
        ChannelFuture unused = channel.close();
    }

    private void drop(Channel channel) {
        synchronized (this) {
            if (!idle.removeIf(kept -> kept.channel == channel)) {
                return;
            }
        }
        ChannelFuture unused = channel.close();
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            idle.forEach(kept -> {
                ChannelFuture unused = kept.channel.close();
            });
            idle.clear();
        }
    }
}
