package dev.quoin.proxy.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Client;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** A watch stream that never resumes, and reads only when the test takes a response. */
final class RawWatch extends ClientCall.Listener<WatchResponse> implements AutoCloseable {
    private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();
    private final ClientCall<WatchRequest, WatchResponse> call;

    RawWatch(Client client) {
        call = client.channel().newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
        call.start(this, new Metadata());
    }

    void send(WatchRequest.Builder request) {
        call.sendMessage(request.build());
    }

    WatchResponse create(WatchCreateRequest.Builder request) throws InterruptedException {
        send(WatchRequest.newBuilder().setCreateRequest(request));
        return take();
    }

    WatchResponse take() throws InterruptedException {
        call.request(1);
        Object next = received.take();
        if (next instanceof Status status) {
            throw status.asRuntimeException();
        }
        return (WatchResponse) next;
    }

    /** The revisions of the next events. */
    List<Long> revisions(int count) throws InterruptedException {
        List<Long> revisions = new ArrayList<>();
        while (revisions.size() < count) {
            WatchResponse response = take();
            assertThat(response.getCanceled()).isFalse();
            response.getEventsList()
                    .forEach(event -> revisions.add(event.getKv().getModRevision()));
        }
        return revisions;
    }

    @Override
    public void onMessage(WatchResponse response) {
        received.add(response);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        received.add(status);
    }

    @Override
    public void close() {
        call.cancel("done", null);
    }
}
