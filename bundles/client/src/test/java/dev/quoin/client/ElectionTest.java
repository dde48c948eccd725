package dev.quoin.client;

import static dev.quoin.client.ScriptedMember.at;
import static dev.quoin.client.ScriptedMember.failure;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.CarelessException;
import dev.quoin.rpc.etcdserverpb.LeaseGrantResponse;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeResponse;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.ResponseOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import dev.quoin.rpc.mvccpb.Event;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Candidates and observers while calls fail and history is compacted. A lock has the same queue. */
final class ElectionTest {
    private static final long NOW = 10;
    private static final KeyValue FIRST = candidate(1);
    private static final KeyValue SECOND = candidate(2);
    private static final KeyValue OWN = candidate(3);
    private static final WatchResponse CREATED =
            WatchResponse.newBuilder().setHeader(at(NOW)).setCreated(true).build();
    private static final WatchResponse COMPACTED =
            WatchResponse.newBuilder().setCanceled(true).setCompactRevision(20).build();

    private final ScriptedMember member = new ScriptedMember();
    private final Client client = member.client().failoverTimeout(Duration.ZERO).build();
    private final Election election = client.election("e");
    private final List<KeyValue> leaders = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void aCandidateLooksAgainAfterADeletionOrACompaction() throws Exception {
        CompletableFuture<Ownership> campaign = campaign();
        ahead(SECOND);
        var second = watch(SECOND.getKey());
        second.send(CREATED);
        ahead(SECOND);
        second.send(deletion(SECOND));
        ahead(FIRST);
        watch(FIRST.getKey()).send(COMPACTED);
        assertThat(campaign).isNotDone();
        ahead();
        assertThat(campaign)
                .succeedsWithin(Await.LIMIT)
                .matches(owner -> owner.fencingToken() == OWN.getCreateRevision());
    }

    @Test
    void aCandidateWhoseKeyIsGoneDoesNotLead() throws Exception {
        CompletableFuture<Ownership> campaign = campaign();
        ahead(FIRST);
        watch(FIRST.getKey()).send(CREATED);
        answer(range(), range());
        assertThat(failure(campaign)).isEqualTo(Status.Code.ABORTED);
    }

    @Test
    void aCampaignOutlastsAnOutage() throws Exception {
        CompletableFuture<Ownership> campaign = campaign();
        txn().end(Status.UNAVAILABLE);
        ahead(FIRST);
        watch(FIRST.getKey()).send(CREATED);
        txn().end(Status.UNAVAILABLE);
        ahead();
        assertThat(campaign).succeedsWithin(Await.LIMIT);
    }

    @Test
    void aCandidateThatMayNotReadFailsAndLeavesTheQueue() throws Exception {
        CompletableFuture<Ownership> campaign = campaign();
        ahead(FIRST);
        watch(FIRST.getKey()).end(Status.PERMISSION_DENIED);
        txn().end(Status.PERMISSION_DENIED);
        assertThat(failure(campaign)).isEqualTo(Status.Code.PERMISSION_DENIED);
        assertThat(txn().request.getSuccess(0).getRequestDeleteRange().getKey()).isEqualTo(OWN.getKey());
    }

    @Test
    void anObserverSkipsACandidateThatLeftTogetherWithTheLeader() throws Exception {
        CompletableFuture<Void> observing = election.observe(leaders::add);
        list(FIRST, SECOND, OWN);
        watch().send(deletion(FIRST, SECOND));
        Await.until("two leaders", () -> leaders.size() >= 2);
        assertThat(leaders).containsExactly(FIRST, OWN);
        assertThat(observing).isNotDone();
    }

    @Test
    void anObservationEndsAtAListenersExceptionThatCannotBePrinted() throws Exception {
        CompletableFuture<Void> observing = election.observe(leader -> {
            throw CarelessException.raise();
        });
        list(FIRST);
        assertThat(failure(observing)).isEqualTo(Status.Code.UNKNOWN);
    }

    @Test
    void anObservationEndsAtAnInterceptorsExceptionThatCannotBePrinted() {
        Client view = client.intercept(new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                throw CarelessException.raise();
            }
        });
        assertThat(failure(view.election("e").observe(leaders::add))).isEqualTo(Status.Code.FAILED_PRECONDITION);
    }

    @Test
    void anObserverListsAgainAfterACompactionAndFailsAtARefusal() throws Exception {
        CompletableFuture<Void> observing = election.observe(leaders::add);
        list(FIRST);
        watch().send(COMPACTED);
        member.next(KVGrpc.getRangeMethod()).end(Status.UNAVAILABLE);
        list(SECOND);
        watch().end(Status.PERMISSION_DENIED);
        Await.until("the end of the observation", observing::isDone);
        assertThat(leaders).containsExactly(FIRST, SECOND);
        assertThat(failure(observing)).isEqualTo(Status.Code.PERMISSION_DENIED);
    }

    @Test
    void anObserverThatBeginsDuringAnOutageWaitsForItsEnd() throws Exception {
        CompletableFuture<Void> observing = election.observe(leaders::add);
        member.next(KVGrpc.getRangeMethod()).end(Status.UNAVAILABLE);
        list(FIRST);
        Await.until("the leader", () -> leaders.contains(FIRST));
        assertThat(observing).isNotDone();
    }

    @Test
    void aWaiterGivesItsLeaseUpWhenItsReadsHaveNoAnswer() throws Exception {
        client.store.connection.settings.checkInterval = Duration.ofMillis(1);
        CompletableFuture<Ownership> waiter =
                client.mutex("e", Duration.ofSeconds(1)).lockAsync();
        member.next(LeaseGrpc.getLeaseGrantMethod())
                .answer(LeaseGrantResponse.newBuilder()
                        .setID(OWN.getLease())
                        .setTTL(3600)
                        .build());
        ahead(FIRST);
        member.next(LeaseGrpc.getLeaseRevokeMethod()).answer(LeaseRevokeResponse.getDefaultInstance());
        answer(range(), range());
        list();
        assertThat(member.next(LeaseGrpc.getLeaseGrantMethod()).request.getTTL())
                .isOne();
        assertThat(waiter).isNotDone();
    }

    private CompletableFuture<Ownership> campaign() throws InterruptedException {
        CompletableFuture<Lease> lease = client.lease(Duration.ofHours(1));
        member.next(LeaseGrpc.getLeaseGrantMethod())
                .answer(LeaseGrantResponse.newBuilder()
                        .setID(OWN.getLease())
                        .setTTL(3600)
                        .build());
        return election.campaign(lease.join(), Keys.of("value"));
    }

    private ScriptedMember.Call<TxnRequest, TxnResponse> txn() throws InterruptedException {
        return member.next(KVGrpc.getTxnMethod());
    }

    private void ahead(KeyValue... predecessor) throws InterruptedException {
        answer(
                range(OWN),
                range(OWN).toBuilder().addAllKvs(List.of(predecessor)).build());
    }

    private void answer(RangeResponse own, RangeResponse newest) throws InterruptedException {
        txn().answer(TxnResponse.newBuilder()
                .setHeader(at(NOW))
                .setSucceeded(true)
                .addResponses(ResponseOp.newBuilder().setResponseRange(own))
                .addResponses(ResponseOp.newBuilder().setResponseRange(newest))
                .build());
    }

    /** Passes over the candidate's watch on its own key. */
    private ScriptedMember.Call<WatchRequest, WatchResponse> watch(ByteString key) throws InterruptedException {
        var stream = member.next(WatchGrpc.getWatchMethod());
        return stream.request.getCreateRequest().getKey().equals(key) ? stream : watch(key);
    }

    private void list(KeyValue... candidates) throws InterruptedException {
        member.next(KVGrpc.getRangeMethod()).answer(range(candidates));
    }

    private ScriptedMember.Call<WatchRequest, WatchResponse> watch() throws InterruptedException {
        var stream = member.next(WatchGrpc.getWatchMethod());
        assertThat(stream.request.getCreateRequest().getStartRevision()).isEqualTo(NOW);
        stream.send(CREATED);
        return stream;
    }

    private static RangeResponse range(KeyValue... entries) {
        return RangeResponse.newBuilder()
                .setHeader(at(NOW))
                .addAllKvs(List.of(entries))
                .build();
    }

    private static WatchResponse deletion(KeyValue... entries) {
        WatchResponse.Builder response = WatchResponse.newBuilder();
        for (KeyValue entry : entries) {
            response.addEventsBuilder()
                    .setType(Event.EventType.DELETE)
                    .setKv(entry.toBuilder().setModRevision(NOW + 1));
        }
        return response.build();
    }

    private static KeyValue candidate(long lease) {
        return KeyValue.newBuilder()
                .setKey(Keys.of("e/" + lease))
                .setLease(lease)
                .setCreateRevision(lease + 1)
                .build();
    }
}
