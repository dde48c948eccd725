package dev.quoin.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class RenewalStreamsTest {
    private static final int FORBIDDEN_LEASE = 4_000;

    private final Queue<Stream> streams = new ConcurrentLinkedQueue<>();
    private final Client client = Client.builder()
            .executor(Runnable::run)
            .channels(List.of(new Member()))
            .build();

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void fewRenewalsHaveAStreamEachSoThatAnEtcdFollowerForwardsThemTogether() {
        renew(200);
        assertThat(streams).hasSize(200);
    }

    @Test
    void manyRenewalsShareStreamsAndARefusalEndsOnlyItsOwn() {
        List<CompletableFuture<LeaseKeepAliveResponse>> results = renew(5_000);
        assertThat(streams).hasSizeLessThan(2_000);
        while (!streams.isEmpty()) {
            streams.remove().answer();
        }
        for (int id = 0; id < results.size(); id++) {
            if (id == FORBIDDEN_LEASE) {
                assertThat(results.get(id)).isCompletedExceptionally();
            } else {
                assertThat(results.get(id).getNow(null).getID()).isEqualTo(id);
            }
        }
    }

    @Test
    void theLeasesThatTheClientKeepsAliveShareStreamsToo() {
        LongStream.range(0, 5_000).forEach(id -> client.keepAlive(id, response -> {}));
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        streams.stream().mapToInt(stream -> stream.ids.size()).sum() >= 5_000);
        assertThat(streams).hasSizeLessThan(2_000);
    }

    @Test
    void aStreamIsHalfClosedOnlyAfterItsAnswerBecauseEtcdsProxyWouldDropThat() {
        renew(1);
        Stream stream = streams.remove();
        assertThat(stream.halfClosed).isFalse();
        stream.answer();
        assertThat(stream.halfClosed).isTrue();
    }

    private List<CompletableFuture<LeaseKeepAliveResponse>> renew(int count) {
        var results = LongStream.range(0, count)
                .mapToObj(id -> client.keepAliveOnce(id, Duration.ZERO))
                .toList();
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        streams.stream().mapToInt(stream -> stream.ids.size()).sum() == count);
        return results;
    }

    private final class Member extends Channel {
        @Override
        @SuppressWarnings("unchecked") // Only renewals are sent.
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            return (ClientCall<Q, R>) new Stream();
        }

        @Override
        public String authority() {
            return "member";
        }
    }

    private final class Stream extends ClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> {
        private final List<Long> ids = new CopyOnWriteArrayList<>();
        private boolean halfClosed;
        private Listener<LeaseKeepAliveResponse> responses;

        void answer() {
            ids.stream()
                    .takeWhile(id -> id != FORBIDDEN_LEASE)
                    .forEach(id -> responses.onMessage(
                            LeaseKeepAliveResponse.newBuilder().setID(id).build()));
            responses.onClose(
                    ids.contains((long) FORBIDDEN_LEASE) ? Status.PERMISSION_DENIED : Status.OK, new Metadata());
        }

        @Override
        public void start(Listener<LeaseKeepAliveResponse> listener, Metadata headers) {
            responses = listener;
        }

        @Override
        public void request(int count) {}

        @Override
        public void cancel(String message, Throwable cause) {}

        @Override
        public void halfClose() {
            halfClosed = true;
        }

        @Override
        public void sendMessage(LeaseKeepAliveRequest request) {
            ids.add(request.getID());
            if (ids.size() == 1) {
                streams.add(this);
            }
        }
    }
}
