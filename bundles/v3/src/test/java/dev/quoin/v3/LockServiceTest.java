package dev.quoin.v3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.ResponseOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.grpc.v3lockpb.LockGrpc;
import dev.quoin.rpc.mvccpb.KeyValue;
import dev.quoin.rpc.v3lockpb.LockRequest;
import dev.quoin.v3.call.MemberSlot;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LockServiceTest {
    private static final RangeResponse HOLDER = RangeResponse.newBuilder()
            .addKvs(KeyValue.newBuilder()
                    .setKey(ByteString.copyFromUtf8("lock/1"))
                    .setCreateRevision(1))
            .build();
    private static final TxnResponse QUEUED = TxnResponse.newBuilder()
            .setHeader(ScriptedMember.HEADER)
            .setSucceeded(true)
            .addResponses(ResponseOp.getDefaultInstance())
            .addResponses(ResponseOp.newBuilder().setResponseRange(HOLDER))
            .build();

    @Test
    void aWaiterWhoseMemberStopsIsToldToTryAgain() throws Exception {
        ScriptedMember member = new ScriptedMember();
        member.permitted = false;
        member.refusal = EtcdError.STOPPED;
        assertWaitFails(member, "UNAVAILABLE: etcdserver: server stopped");
    }

    @Test
    void aWaitEndsWhenItsLoginExpires() throws Exception {
        ScriptedMember member = new ScriptedMember();
        member.loginMillisLeft = 1;
        assertWaitFails(member, "UNKNOWN: etcdserver: invalid auth token: the login has expired");
    }

    @Test
    void theMemberItselfRemovesAWaitersKeyOnceThereIsALeaderAgain() throws Exception {
        ScriptedMember member = new ScriptedMember();
        BlockingQueue<TxnRequest> removals = new LinkedBlockingQueue<>();
        member.on("txn", (caller, request, reply) -> {
            if (request instanceof TxnRequest txn && txn.getSuccess(0).hasRequestDeleteRange()) {
                // The caller's token may have expired.
                removals.add(caller.isLocal() ? txn : TxnRequest.getDefaultInstance());
                reply.failed(new MemberException(EtcdError.TIMEOUT));
            } else {
                reply.done(QUEUED);
            }
        });
        member.on("range", (caller, request, reply) -> reply.failed(new MemberException(EtcdError.TIMEOUT)));
        MemberSlot slot = new MemberSlot();
        slot.set(member);
        Loopback loopback = new Loopback(new LockService(slot));
        try {
            LockRequest request = LockRequest.newBuilder().setLease(2).build();
            assertThatThrownBy(
                            () -> LockGrpc.newBlockingStub(loopback.channel()).lock(request))
                    .hasMessageContaining("timed out");
            TxnRequest first = removals.take();
            assertThat(first).as("the member's own removal").isNotEqualTo(TxnRequest.getDefaultInstance());
            assertThat(first.getCompare(1).getModRevision()).isEqualTo(ScriptedMember.HEADER.getRevision());
            assertThat(removals.take()).isEqualTo(first);
        } finally {
            loopback.close();
        }
    }

    private static void assertWaitFails(ScriptedMember member, String status) throws Exception {
        member.on("txn", (caller, request, reply) -> reply.done(QUEUED));
        member.on("range", (caller, request, reply) -> reply.done(HOLDER));
        MemberSlot slot = new MemberSlot();
        slot.set(member);
        Loopback loopback = new Loopback(new LockService(slot));
        try {
            LockRequest request = LockRequest.newBuilder()
                    .setName(ByteString.copyFromUtf8("lock"))
                    .setLease(2)
                    .build();
            assertThatThrownBy(
                            () -> LockGrpc.newBlockingStub(loopback.channel()).lock(request))
                    .hasMessage(status);
        } finally {
            loopback.close();
        }
    }
}
