package dev.quoin.proxy.grpc.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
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
import org.junit.jupiter.api.Test;

/** Large responses that reach a proxy whose budget others hold. */
class ChargedResponsesTest {
    private static final int LIMIT = 8 << 20;

    private final MemoryBudget budget = new MemoryBudget(LIMIT);
    private final Charge others = budget.account().open(Charge.Kind.RESPONSE);
    private final Cluster cluster = new Cluster();
    private final Backend backend = new RepeatedReads(
            Backend.over(ClientInterceptors.intercept(cluster, new ChargedResponses(budget))), budget, Runnable::run);

    @Test
    void aRangeWaitsForRoomAndIsThenReadAgain() {
        fillWithReads();
        CompletableFuture<?> range = range();
        assertThat(range).isNotDone();
        assertThat(budget.used()).isEqualTo(LIMIT / 10 * 8);
        others.close();
        assertThat(range).isCompleted();
        assertThat(cluster.calls).isEqualTo(2);
        assertThat(budget.used()).isZero();
    }

    @Test
    void aTransactionThatOnlyReadsWaitsUntilItsClientLeaves() {
        fillWithReads();
        Context.CancellableContext client = Context.ROOT.withCancellation();
        CompletableFuture<?> txn =
                backend.call(Caller.PROXY.within(client), KVGrpc.getTxnMethod(), TxnRequest.getDefaultInstance());
        assertThat(txn).isNotDone();
        client.cancel(null);
        assertThat(failure(txn).getCode()).isEqualTo(Status.Code.CANCELLED);
        others.close();
        assertThat(budget.used()).isZero();
        assertThat(cluster.calls).isOne();
    }

    @Test
    void aRangeMayTakeMoreThanHalfOfTheBudget() {
        cluster.responseBytes = LIMIT * 3 / 5;
        assertThat(range()).isCompleted();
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
        Status status = failure(put());
        assertThat(status.getCode()).isEqualTo(Status.Code.UNKNOWN);
        assertThat(status.getDescription())
                .endsWith("a write may have taken effect")
                .doesNotContain("too many");
        assertThat(cluster.calls).isOne();
    }

    private void fillWithReads() {
        for (int i = 0; i < 8; i++) {
            others.child(Charge.Kind.RESPONSE).add(LIMIT / 10);
        }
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
