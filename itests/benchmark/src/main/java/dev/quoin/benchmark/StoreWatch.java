package dev.quoin.benchmark;

import dev.quoin.itests.support.Await;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;

/** Watches all keys of a {@link StoreContent} with their previous values, as an API server does. */
final class StoreWatch implements AutoCloseable {
    private final ClientCall<WatchRequest, WatchResponse> call;
    private volatile long reached;
    private volatile String failure = "";

    StoreWatch(ManagedChannel channel, long startRevision) {
        call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<WatchResponse>() {
                    @Override
                    public void onMessage(WatchResponse response) {
                        if (response.getCanceled()) {
                            failure = response.toString();
                        } else if (response.getEventsCount() > 0) {
                            reached = response.getEvents(response.getEventsCount() - 1)
                                    .getKv()
                                    .getModRevision();
                        }
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        failure = status.toString();
                    }
                },
                new Metadata());
        call.request(Integer.MAX_VALUE);
        call.sendMessage(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(StoreContent.FROM)
                        .setRangeEnd(StoreContent.TO)
                        .setPrevKv(true)
                        .setStartRevision(startRevision))
                .build());
    }

    /** Waits until the event of a revision has arrived. */
    void await(long revision) throws IOException {
        Await.that("the event of revision " + revision)
                .atMost(ServerProcess.STEP_LIMIT)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> reached >= revision || !failure.isEmpty());
        if (reached < revision) {
            throw new IOException("the watch ended: " + failure);
        }
    }

    @Override
    public void close() {
        call.cancel("the step is over", null);
    }
}
