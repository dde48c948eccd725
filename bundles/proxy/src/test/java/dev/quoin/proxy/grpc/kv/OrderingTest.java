package dev.quoin.proxy.grpc.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.client.Client;
import dev.quoin.itests.support.Ports;
import dev.quoin.proxy.grpc.call.Backend;
import dev.quoin.proxy.grpc.call.Caller;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.MethodDescriptor;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class OrderingTest {
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Client cluster =
            Client.builder().endpoints("127.0.0.1:" + Ports.free()).build();
    private final Deque<Long> revisions = new ConcurrentLinkedDeque<>();
    private final List<RangeRequest> sent = new CopyOnWriteArrayList<>();
    private final Ordering ordering = new Ordering(
            new Backend() {
                @Override
                @SuppressWarnings("unchecked") // The tests only read.
                public <Q, R> CompletableFuture<R> call(Caller caller, MethodDescriptor<Q, R> method, Q request) {
                    sent.add((RangeRequest) request);
                    long revision = revisions.size() > 1 ? revisions.remove() : revisions.element();
                    return CompletableFuture.completedFuture((R) RangeResponse.newBuilder()
                            .setHeader(ResponseHeader.newBuilder().setRevision(revision))
                            .build());
                }
            },
            cluster,
            timer);

    @AfterEach
    void stop() {
        cluster.close();
        timer.shutdownNow();
    }

    private long read() {
        RangeRequest request = RangeRequest.newBuilder().setSerializable(true).build();
        return ordering.call(Caller.PROXY, KVGrpc.getRangeMethod(), request)
                .join()
                .getHeader()
                .getRevision();
    }

    @Test
    void repeatsAReadThatWentBackInTime() {
        revisions.addAll(List.of(7L, 5L, 6L, 8L));
        assertThat(List.of(read(), read())).containsExactly(7L, 8L);
        assertThat(sent).extracting(RangeRequest::getSerializable).containsExactly(false, true, true, true);
    }

    @Test
    void failsIfNoMemberCatchesUp() {
        revisions.addAll(List.of(7L, 5L));
        read();
        assertThatThrownBy(this::read).hasMessageContaining("no cluster members have a revision higher");
    }
}
