package dev.quoin.proxy.grpc.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ClientStreamTracer;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Large responses that reach a proxy whose budget others hold. */
class ChargedResponsesTest {
    private static final int LIMIT = 8 << 20;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final MemoryBudget budget = new MemoryBudget(LIMIT);
    private final Charge others = budget.account().open(Charge.Kind.REQUEST);
    private final Cluster cluster = new Cluster();
    private final Backend backend = new RepeatedRanges(
            Backend.over(ClientInterceptors.intercept(cluster, new ChargedResponses(budget))), timer);

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @Test
    void aRangeIsReadAgainUntilThereIsRoom() {
        others.add(LIMIT * 3 / 4);
        cluster.afterCall = () -> {
            if (cluster.calls == 2) {
                others.close();
            }
        };
        range().join();
        assertThat(cluster.calls).isEqualTo(3);
        await().until(() -> budget.used() == 0);
    }

    @Test
    void aRangeThatCanNeverFitIsReadOnce() {
        cluster.responseBytes = LIMIT;
        assertThat(failure(range()).getDescription()).contains("give the server more memory");
        assertThat(cluster.calls).isOne();
    }

    @Test
    void aWriteKeepsItsResponseWhileTheBudgetIsOnlyShort() {
        others.add(LIMIT * 3 / 4);
        assertThat(put().join()).isNotNull();
        assertThat(budget.refusals()).isZero();
    }

    @Test
    void aWriteWhoseResponseIsDroppedIsNotRepeatedAndMayHaveTakenEffect() {
        others.add(2 * LIMIT);
        assertThat(failure(put()).getDescription()).endsWith("a write may have taken effect");
        assertThat(cluster.calls).isOne();
    }

    private CompletableFuture<?> range() {
        return backend.call(Caller.PROXY, KVGrpc.getRangeMethod(), RangeRequest.getDefaultInstance());
    }

    private CompletableFuture<?> put() {
        return backend.call(Caller.PROXY, KVGrpc.getPutMethod(), PutRequest.getDefaultInstance());
    }

    private static Status failure(CompletableFuture<?> call) {
        return Status.fromThrowable(catchThrowable(call::join));
    }

    /** Reports a response's bytes as gRPC's transport does, and delivers it unless that canceled the call. */
    private static final class Cluster extends Channel {
        long responseBytes = 500_000;
        int calls;
        Runnable afterCall = () -> {};

        @Override
        public String authority() {
            return "cluster";
        }

        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            Context context = Context.current();
            return new ClientCall<>() {
                private Listener<R> listener;

                @Override
                public void start(Listener<R> responses, Metadata headers) {
                    listener = responses;
                }

                @Override
                public void halfClose() {
                    calls++;
                    options.getStreamTracerFactories()
                            .forEach(tracers -> tracers.newClientStreamTracer(
                                            ClientStreamTracer.StreamInfo.newBuilder()
                                                    .build(),
                                            new Metadata())
                                    .inboundWireSize(responseBytes));
                    afterCall.run();
                    Status canceled = Contexts.statusFromCancelled(context);
                    if (canceled == null) {
                        listener.onMessage(method.parseResponse(InputStream.nullInputStream()));
                    }
                    listener.onClose(canceled == null ? Status.OK : canceled, new Metadata());
                }

                @Override
                public void request(int count) {}

                @Override
                public void sendMessage(Q request) {}

                @Override
                public void cancel(String message, Throwable cause) {}
            };
        }
    }
}
