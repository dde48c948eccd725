package dev.quoin.server.scope;

import com.google.protobuf.Message;
import dev.quoin.api.server.AuthRequests;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.ClusterRequests;
import dev.quoin.api.server.KeyValueRequests;
import dev.quoin.api.server.LeaseRequests;
import dev.quoin.api.server.MaintenanceRequests;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.PinnedImage;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.archive.ReadLogRequest;
import dev.quoin.rpc.archive.ReadLogResponse;
import dev.quoin.rpc.etcdserverpb.AlarmRequest;
import dev.quoin.rpc.etcdserverpb.AlarmResponse;
import dev.quoin.rpc.etcdserverpb.AuthenticateRequest;
import dev.quoin.rpc.etcdserverpb.AuthenticateResponse;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.CompactionResponse;
import dev.quoin.rpc.etcdserverpb.DefragmentRequest;
import dev.quoin.rpc.etcdserverpb.DefragmentResponse;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeResponse;
import dev.quoin.rpc.etcdserverpb.DowngradeRequest;
import dev.quoin.rpc.etcdserverpb.DowngradeResponse;
import dev.quoin.rpc.etcdserverpb.HashKVRequest;
import dev.quoin.rpc.etcdserverpb.HashKVResponse;
import dev.quoin.rpc.etcdserverpb.HashRequest;
import dev.quoin.rpc.etcdserverpb.HashResponse;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseGrantResponse;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import dev.quoin.rpc.etcdserverpb.LeaseLeasesRequest;
import dev.quoin.rpc.etcdserverpb.LeaseLeasesResponse;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeResponse;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveResponse;
import dev.quoin.rpc.etcdserverpb.MemberAddRequest;
import dev.quoin.rpc.etcdserverpb.MemberAddResponse;
import dev.quoin.rpc.etcdserverpb.MemberListRequest;
import dev.quoin.rpc.etcdserverpb.MemberListResponse;
import dev.quoin.rpc.etcdserverpb.MemberPromoteRequest;
import dev.quoin.rpc.etcdserverpb.MemberPromoteResponse;
import dev.quoin.rpc.etcdserverpb.MemberRemoveRequest;
import dev.quoin.rpc.etcdserverpb.MemberRemoveResponse;
import dev.quoin.rpc.etcdserverpb.MemberUpdateRequest;
import dev.quoin.rpc.etcdserverpb.MemberUpdateResponse;
import dev.quoin.rpc.etcdserverpb.MoveLeaderRequest;
import dev.quoin.rpc.etcdserverpb.MoveLeaderResponse;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RangeStreamResponse;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** One bundle's requests with one response: passed to the member that serves, and refused while none does. */
public record ScopedRequests(Scope scope)
        implements KeyValueRequests, LeaseRequests, ClusterRequests, MaintenanceRequests, AuthRequests {
    @Override
    public void range(Caller caller, RangeRequest request, Reply<RangeResponse> reply) {
        call(reply, (member, isolated) -> member.keyValues().range(caller, request, isolated));
    }

    @Override
    public void rangeStream(Caller caller, RangeRequest request, Reply<Pieces<RangeStreamResponse>> reply) {
        call(
                scope.source().serving(),
                IsolatedReply.ofPieces(scope, reply),
                (member, isolated) -> member.keyValues().rangeStream(caller, request, isolated));
    }

    @Override
    public void put(Caller caller, PutRequest request, Reply<PutResponse> reply) {
        call(reply, (member, isolated) -> member.keyValues().put(caller, request, isolated));
    }

    @Override
    public void deleteRange(Caller caller, DeleteRangeRequest request, Reply<DeleteRangeResponse> reply) {
        call(reply, (member, isolated) -> member.keyValues().deleteRange(caller, request, isolated));
    }

    @Override
    public void txn(Caller caller, TxnRequest request, Reply<TxnResponse> reply) {
        call(reply, (member, isolated) -> member.keyValues().txn(caller, request, isolated));
    }

    @Override
    public void compact(Caller caller, CompactionRequest request, Reply<CompactionResponse> reply) {
        call(reply, (member, isolated) -> member.keyValues().compact(caller, request, isolated));
    }

    @Override
    public void grant(Caller caller, LeaseGrantRequest request, Reply<LeaseGrantResponse> reply) {
        call(reply, (member, isolated) -> member.leases().grant(caller, request, isolated));
    }

    @Override
    public void revoke(Caller caller, LeaseRevokeRequest request, Reply<LeaseRevokeResponse> reply) {
        call(reply, (member, isolated) -> member.leases().revoke(caller, request, isolated));
    }

    @Override
    public void keepAlive(Caller caller, LeaseKeepAliveRequest request, Reply<LeaseKeepAliveResponse> reply) {
        call(reply, (member, isolated) -> member.leases().keepAlive(caller, request, isolated));
    }

    @Override
    public void timeToLive(Caller caller, LeaseTimeToLiveRequest request, Reply<LeaseTimeToLiveResponse> reply) {
        call(reply, (member, isolated) -> member.leases().timeToLive(caller, request, isolated));
    }

    @Override
    public void leases(Caller caller, LeaseLeasesRequest request, Reply<LeaseLeasesResponse> reply) {
        call(reply, (member, isolated) -> member.leases().leases(caller, request, isolated));
    }

    @Override
    public void list(Caller caller, MemberListRequest request, Reply<MemberListResponse> reply) {
        diagnose(caller, reply, (member, isolated) -> member.cluster().list(caller, request, isolated));
    }

    @Override
    public void add(Caller caller, MemberAddRequest request, Reply<MemberAddResponse> reply) {
        call(reply, (member, isolated) -> member.cluster().add(caller, request, isolated));
    }

    @Override
    public void remove(Caller caller, MemberRemoveRequest request, Reply<MemberRemoveResponse> reply) {
        call(reply, (member, isolated) -> member.cluster().remove(caller, request, isolated));
    }

    @Override
    public void update(Caller caller, MemberUpdateRequest request, Reply<MemberUpdateResponse> reply) {
        call(reply, (member, isolated) -> member.cluster().update(caller, request, isolated));
    }

    @Override
    public void promote(Caller caller, MemberPromoteRequest request, Reply<MemberPromoteResponse> reply) {
        call(reply, (member, isolated) -> member.cluster().promote(caller, request, isolated));
    }

    @Override
    public void alarm(Caller caller, AlarmRequest request, Reply<AlarmResponse> reply) {
        call(reply, (member, isolated) -> member.maintenance().alarm(caller, request, isolated));
    }

    @Override
    public void status(Caller caller, StatusRequest request, Reply<StatusResponse> reply) {
        diagnose(caller, reply, (member, isolated) -> member.maintenance().status(caller, request, isolated));
    }

    @Override
    public void defragment(Caller caller, DefragmentRequest request, Reply<DefragmentResponse> reply) {
        call(reply, (member, isolated) -> member.maintenance().defragment(caller, request, isolated));
    }

    @Override
    public void hash(Caller caller, HashRequest request, Reply<HashResponse> reply) {
        call(reply, (member, isolated) -> member.maintenance().hash(caller, request, isolated));
    }

    @Override
    public void hashKv(Caller caller, HashKVRequest request, Reply<HashKVResponse> reply) {
        call(reply, (member, isolated) -> member.maintenance().hashKv(caller, request, isolated));
    }

    @Override
    public void moveLeader(Caller caller, MoveLeaderRequest request, Reply<MoveLeaderResponse> reply) {
        call(reply, (member, isolated) -> member.maintenance().moveLeader(caller, request, isolated));
    }

    @Override
    public void downgrade(Caller caller, DowngradeRequest request, Reply<DowngradeResponse> reply) {
        call(reply, (member, isolated) -> member.maintenance().downgrade(caller, request, isolated));
    }

    @Override
    public void snapshot(Caller caller, Reply<PinnedImage> reply) {
        diagnose(caller, reply, (member, isolated) -> member.maintenance().snapshot(caller, isolated));
    }

    @Override
    public void readLog(Caller caller, ReadLogRequest request, Reply<ReadLogResponse> reply) {
        call(reply, (member, isolated) -> member.maintenance().readLog(caller, request, isolated));
    }

    @Override
    public String snapshotVersion() {
        MemberRequests member = scope.source().started();
        return member == null ? "" : member.maintenance().snapshotVersion();
    }

    @Override
    public boolean enabled() {
        MemberRequests member = scope.source().serving();
        return member == null || member.auth().enabled();
    }

    @Override
    public void requireRoot(Caller caller, String action, Reply<String> reply) {
        call(reply, (member, isolated) -> member.auth().requireRoot(caller, action, isolated));
    }

    @Override
    public void authenticate(AuthenticateRequest request, Reply<AuthenticateResponse> reply) {
        call(reply, (member, isolated) -> member.auth().authenticate(request, isolated));
    }

    @Override
    public <T extends Message> void manage(Caller caller, Message request, T response, Reply<T> reply) {
        call(reply, (member, isolated) -> member.auth().manage(caller, request, response, isolated));
    }

    private <T> void call(Reply<T> reply, BiConsumer<MemberRequests, Reply<T>> request) {
        call(scope.source().serving(), new IsolatedReply<>(scope, reply), request);
    }

    /** The admin socket and the shell can inspect and back up a member that finds no quorum. */
    private <T> void diagnose(Caller caller, Reply<T> reply, BiConsumer<MemberRequests, Reply<T>> request) {
        RequestSource source = scope.source();
        call(caller.isLocal() ? source.started() : source.serving(), new IsolatedReply<>(scope, reply), request);
    }

    private <T> void call(
            @Nullable MemberRequests member, Reply<T> isolated, BiConsumer<MemberRequests, Reply<T>> request) {
        if (member == null) {
            isolated.failed(scope.notServing());
        } else {
            request.accept(member, isolated);
        }
    }
}
