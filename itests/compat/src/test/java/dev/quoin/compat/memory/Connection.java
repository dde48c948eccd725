package dev.quoin.compat.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A connection whose calls read their responses only when they are told to. */
final class Connection implements AutoCloseable {
    private static final long PATIENCE_MINUTES = 5;

    private final ManagedChannel channel;

    Connection(int port) {
        channel = ManagedChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
    }

    Connection(Server server) {
        this(server.clientPort());
        // Calls that are started before the connection is there leave in any order.
        assertThat(keyValues()
                        .range(RangeRequest.newBuilder().setKey(bytes("-")).build())
                        .getCount())
                .isZero();
    }

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    /** A blocking stub with time for a large response on a busy machine. */
    KVGrpc.KVBlockingStub keyValues() {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(PATIENCE_MINUTES, TimeUnit.MINUTES);
    }

    /** Sends a request and reads nothing yet. */
    <Q, R> Call<R> call(MethodDescriptor<Q, R> method, Q request) {
        Call<R> sent = open(method, request);
        sent.call.halfClose();
        return sent;
    }

    /** The same for a stream that stays open in both directions. */
    <Q, R> Call<R> open(MethodDescriptor<Q, R> method, Q request) {
        ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
        Call<R> listener = new Call<>(call);
        call.start(listener, new Metadata());
        call.sendMessage(request);
        return listener;
    }

    /** Creates a watcher. */
    Call<WatchResponse> watch(WatchCreateRequest.Builder request) throws InterruptedException {
        Call<WatchResponse> call = call(
                WatchGrpc.getWatchMethod(),
                WatchRequest.newBuilder().setCreateRequest(request).build());
        assertThat(call.next().getCreated()).isTrue();
        return call;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    static final class Call<R> extends ClientCall.Listener<R> {
        private final ClientCall<?, R> call;
        private final BlockingQueue<Object> arrived = new LinkedBlockingQueue<>();
        private final CompletableFuture<Status> closed = new CompletableFuture<>();
        private final CountDownLatch answered = new CountDownLatch(1);

        private Call(ClientCall<?, R> call) {
            this.call = call;
        }

        @Override
        public void onHeaders(Metadata headers) {
            answered.countDown();
        }

        @Override
        public void onMessage(R message) {
            arrived.add(message);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            arrived.add(status);
            closed.complete(status);
            answered.countDown();
        }

        /** Reads one response. */
        @SuppressWarnings("unchecked") // all but the status are responses
        R next() throws InterruptedException {
            call.request(1);
            Object next = Objects.requireNonNull(arrived.poll(PATIENCE_MINUTES, TimeUnit.MINUTES), "no response");
            if (next instanceof Status status) {
                throw status.asRuntimeException();
            }
            return (R) next;
        }

        /** Waits until the server has begun to answer. */
        void awaitAnswered() throws InterruptedException {
            assertThat(answered.await(PATIENCE_MINUTES, TimeUnit.MINUTES)).isTrue();
        }

        /** Waits for the end of the call. */
        Status status() {
            return closed.orTimeout(PATIENCE_MINUTES, TimeUnit.MINUTES).join();
        }

        void cancel() {
            call.cancel("no longer needed", null);
        }
    }
}
