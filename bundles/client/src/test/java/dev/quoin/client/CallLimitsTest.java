package dev.quoin.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** When a call ends without an answer. */
final class CallLimitsTest {
    private final ScriptedMember member = new ScriptedMember();

    @Test
    void aReadIsNotRepeatedAfterTheFailoverTimeout() throws Exception {
        try (Client client = member.client().failoverTimeout(Duration.ZERO).build()) {
            var read = client.get("k");
            member.next(KVGrpc.getRangeMethod()).end(Status.UNAVAILABLE);
            assertThat(ScriptedMember.failure(read)).isEqualTo(Status.Code.UNAVAILABLE);
        }
    }

    @Test
    void aTransactionIsNotRepeated() throws Exception {
        try (Client client = member.client().failoverTimeout(Await.LIMIT).build()) {
            var txn = client.txn(TxnRequest.getDefaultInstance());
            member.next(KVGrpc.getTxnMethod()).end(Status.UNAVAILABLE);
            assertThat(ScriptedMember.failure(txn)).isEqualTo(Status.Code.UNAVAILABLE);
        }
    }

    @Test
    void aBidirectionalStreamIsNotRepeatedEvenAfterARefusal() throws Exception {
        try (Client client = member.client().failoverTimeout(Await.LIMIT).build()) {
            CompletableFuture<Status.Code> ended = new CompletableFuture<>();
            var call = client.channel().newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            ended.complete(status.getCode());
                        }
                    },
                    new Metadata());
            call.sendMessage(WatchRequest.getDefaultInstance());
            member.next(WatchGrpc.getWatchMethod()).end(Status.UNAVAILABLE.withDescription("etcdserver: no leader"));
            assertThat(ended).succeedsWithin(Await.LIMIT).isEqualTo(Status.Code.UNAVAILABLE);
        }
    }

    @Test
    void aCallEndsAtTheRequestTimeout() {
        try (Client client = member.client()
                .credentials("user", "unanswered")
                .requestTimeout(Duration.ofMillis(20))
                .build()) {
            assertThat(ScriptedMember.failure(client.put("k", "v"))).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
        }
    }
}
