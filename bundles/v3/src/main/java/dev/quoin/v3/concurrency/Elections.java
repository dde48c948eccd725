package dev.quoin.v3.concurrency;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.grpc.v3electionpb.ElectionGrpc;
import dev.quoin.rpc.v3electionpb.CampaignRequest;
import dev.quoin.rpc.v3electionpb.CampaignResponse;
import dev.quoin.rpc.v3electionpb.LeaderKey;
import dev.quoin.rpc.v3electionpb.LeaderRequest;
import dev.quoin.rpc.v3electionpb.LeaderResponse;
import dev.quoin.rpc.v3electionpb.ProclaimRequest;
import dev.quoin.rpc.v3electionpb.ProclaimResponse;
import dev.quoin.rpc.v3electionpb.ResignRequest;
import dev.quoin.rpc.v3electionpb.ResignResponse;
import dev.quoin.v3.call.EventLoops;
import dev.quoin.v3.call.LeaderMonitor;
import dev.quoin.v3.call.MemberSlot;
import dev.quoin.v3.call.Service;
import io.grpc.ServerServiceDefinition;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** The methods of the Election service. */
public final class Elections {

    private static final String NOT_LEADER = "election: not leader";
    private static final String NO_LEADER = "election: no leader";
    private static final String LEADER_MISSING = "\"leader\" field must be provided";

    private Elections() {}

    /** The service; {@code electionMillis} is Raft's election timeout. */
    public static ServerServiceDefinition service(MemberSlot slot, LongSupplier electionMillis) {
        EventLoops<ObserveCall.Shared> loops =
                new EventLoops<>(loop -> new ObserveCall.Shared(loop, new LeaderMonitor(slot, loop, electionMillis)));
        return new Service(ElectionGrpc.SERVICE_NAME, slot)
                .add(
                        ElectionGrpc.getCampaignMethod(),
                        CampaignRequest.getDefaultInstance(),
                        SessionCall.unary(slot, Elections::campaign))
                .add(
                        ElectionGrpc.getProclaimMethod(),
                        ProclaimRequest.getDefaultInstance(),
                        SessionCall.unary(slot, Elections::proclaim))
                .add(
                        ElectionGrpc.getLeaderMethod(),
                        LeaderRequest.getDefaultInstance(),
                        SessionCall.unary(slot, Elections::leader))
                .add(
                        ElectionGrpc.getResignMethod(),
                        ResignRequest.getDefaultInstance(),
                        SessionCall.unary(slot, Elections::resign))
                .add(
                        ElectionGrpc.getObserveMethod(),
                        LeaderRequest.getDefaultInstance(),
                        (call, headers) -> new ObserveCall(call, headers, slot, loops.current()))
                .build();
    }

    private static CompletableFuture<CampaignResponse> campaign(Session session, CampaignRequest request) {
        KeyQueue queue = new KeyQueue(session, request.getName());
        return queue.join(request.getLease(), request.getValue()).thenCompose(joined -> {
            Ticket ticket = joined.ticket();
            return queue.awaitTurn(joined, NOT_LEADER)
                    .thenApply(elected -> CampaignResponse.newBuilder()
                            .setHeader(joined.header())
                            .setLeader(LeaderKey.newBuilder()
                                    .setName(request.getName())
                                    .setKey(ticket.key())
                                    .setRev(ticket.revision())
                                    .setLease(ticket.lease()))
                            .build());
        });
    }

    private static CompletableFuture<ProclaimResponse> proclaim(Session session, ProclaimRequest request) {
        if (!request.hasLeader()) {
            return refusal(LEADER_MISSING);
        }
        LeaderKey leader = request.getLeader();
        return session.lease(leader.getLease())
                .thenCompose(lease ->
                        update(session, new Ticket(leader.getKey(), leader.getRev(), lease), request.getValue()))
                .thenApply(header ->
                        ProclaimResponse.newBuilder().setHeader(header).build());
    }

    private static CompletableFuture<ResponseHeader> update(Session session, Ticket ticket, ByteString value) {
        return session.txn(ticket.update(value))
                .thenCompose(txn -> txn.getSucceeded() ? completedFuture(txn.getHeader()) : refusal(NOT_LEADER));
    }

    private static CompletableFuture<LeaderResponse> leader(Session session, LeaderRequest request) {
        return session.range(new KeyQueue(session, request.getName()).first())
                .thenCompose(found -> found.getKvsCount() == 0
                        ? refusal(NO_LEADER)
                        : completedFuture(LeaderResponse.newBuilder()
                                .setHeader(found.getHeader())
                                .setKv(found.getKvs(0))
                                .build()));
    }

    private static CompletableFuture<ResignResponse> resign(Session session, ResignRequest request) {
        if (!request.hasLeader()) {
            return refusal(LEADER_MISSING);
        }
        LeaderKey leader = request.getLeader();
        return session.txn(new Ticket(leader.getKey(), leader.getRev(), leader.getLease()).removal())
                .thenApply(txn ->
                        ResignResponse.newBuilder().setHeader(txn.getHeader()).build());
    }

    private static <T> CompletableFuture<T> refusal(String text) {
        return CompletableFuture.failedFuture(new MemberException(text));
    }
}
