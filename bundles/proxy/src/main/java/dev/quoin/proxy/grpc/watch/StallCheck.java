package dev.quoin.proxy.grpc.watch;

import dev.quoin.proxy.grpc.call.Backend;
import dev.quoin.proxy.grpc.call.Caller;
import dev.quoin.proxy.grpc.call.Futures;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.Context;
import io.grpc.Status;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Compares the streams to the cluster with a regular linearizable read. Behind a balancer by call, a stream can stay on a stalled
 * member while the probes of its connection pass on others. One read serves all streams, also those whose token has expired.
 *
 * <p>The read is made every 5 s, of one watched key and with the token of one of its watchers. If the tokens of all
 * watchers have expired, nothing is read, and a stream stays on its member. Otherwise watches leave a stalled member
 * within about 20 s, plus 15 s each time that the balancer chooses that member again.
 */
final class StallCheck {
    private final Backend reads;
    private final ScheduledExecutorService loop;
    private final Duration interval;

    /** A view of the current streams, from the oldest to the newest. */
    private final Collection<Upstream> upstreams;

    private boolean running;

    /** @param interval zero for no checks */
    StallCheck(Backend reads, ScheduledExecutorService loop, Duration interval, Collection<Upstream> upstreams) {
        this.reads = reads;
        this.loop = loop;
        this.interval = interval;
        this.upstreams = upstreams;
    }

    /** Has the checks run until no stream is left. */
    void start() {
        if (!running && !interval.isZero()) {
            running = true;
            checkLater();
        }
    }

    private void checkLater() {
        Futures.onDone(Futures.after(loop, interval.toMillis()), (elapsed, never) -> check());
    }

    private void check() {
        if (upstreams.isEmpty()) {
            running = false;
            return;
        }
        // The newest token is the likeliest to be valid.
        Optional<Upstream> reader = upstreams.stream().filter(Upstream::mayRead).reduce((older, newer) -> newer);
        if (reader.isEmpty()) {
            checkLater();
            return;
        }
        Futures.onDone(read(reader.get().anyKey()), loop, (response, failure) -> {
            checkLater();
            if (failure == null) {
                List.copyOf(upstreams).forEach(upstream -> upstream.checkAgainst(response.getHeader()));
            } else if (isRefusal(Status.fromThrowable(failure))) {
                reader.get().readRefused();
            }
        });
    }

    /** A rate limit passes. */
    private static boolean isRefusal(Status status) {
        return Upstream.isFinal(status) && status.getCode() != Status.Code.RESOURCE_EXHAUSTED;
    }

    /** The proxy has no credentials, so it reads a watched key as its watcher. */
    private CompletableFuture<RangeResponse> read(Feeds.Key watched) {
        return reads.call(
                new Caller(watched.identity(), false, "", Context.ROOT),
                KVGrpc.getRangeMethod(),
                RangeRequest.newBuilder()
                        .setKey(watched.key())
                        .setCountOnly(true)
                        .build());
    }
}
