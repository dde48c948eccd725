package dev.quoin.proxy.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchProgressRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.mvccpb.Event;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A feed with so many watchers and events that it pauses between its deliveries. */
@Timeout(180)
@Tag("ci")
final class BusyWatchTest {
    private static final int WATCHERS = 400;
    private static final int PUTS = 20;

    /** One permit for each event that has reached the proxy. */
    private final Semaphore arrived = new Semaphore(0);

    @Test
    void progressNeverOvertakesEventsThatAFeedHolds(@TempDir Path directory) throws Exception {
        try (Server etcd = RunningProxy.member(directory);
                Client direct = RunningProxy.direct(etcd);
                RunningProxy proxy = new RunningProxy(
                        etcd,
                        RunningProxy.options(false, Duration.ZERO),
                        cluster -> cluster.intercept(new Arrivals()));
                RawWatch stream = new RawWatch(proxy.client)) {
            long[] seen = new long[WATCHERS];
            for (int i = 0; i < WATCHERS; i++) {
                seen[i] = stream.create(WatchCreateRequest.newBuilder().setKey(Keys.of("busy")))
                        .getHeader()
                        .getRevision();
            }
            for (int round = 0; round < 5; round++) {
                long last = seen[0] + PUTS;
                Stream.generate(() -> direct.put("busy", "value"))
                        .limit(PUTS)
                        .toList()
                        .forEach(CompletableFuture::join);
                // etcd 3.4 would answer the request ahead of its own events.
                arrived.acquire(PUTS);
                stream.send(WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()));
                readUntilProgress(stream, seen);
                assertThat(seen).containsOnly(last);
            }
        }
    }

    private static void readUntilProgress(RawWatch stream, long[] seen) throws InterruptedException {
        WatchResponse response = stream.take();
        for (; response.getWatchId() != -1; response = stream.take()) {
            int watcher = (int) response.getWatchId();
            for (Event event : response.getEventsList()) {
                assertThat(event.getKv().getModRevision()).isEqualTo(++seen[watcher]);
            }
            assertThat(response.getHeader().getRevision()).isGreaterThanOrEqualTo(seen[watcher]);
        }
    }

    private final class Arrivals implements ClientInterceptor {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    super.start(
                            new SimpleForwardingClientCallListener<>(listener) {
                                @Override
                                public void onMessage(R message) {
                                    super.onMessage(message);
                                    if (message instanceof WatchResponse response) {
                                        arrived.release(response.getEventsCount());
                                    }
                                }
                            },
                            headers);
                }
            };
        }
    }
}
