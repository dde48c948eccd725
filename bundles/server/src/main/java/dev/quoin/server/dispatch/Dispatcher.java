package dev.quoin.server.dispatch;

import com.google.protobuf.Message;
import dev.quoin.api.server.AuthRequests;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.ClusterRequests;
import dev.quoin.api.server.CompatibilityLevel;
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
import dev.quoin.rpc.etcdserverpb.SnapshotRequest;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.server.access.AuthorizationFilter;
import dev.quoin.server.access.Call;
import dev.quoin.server.access.Call.Kind;
import dev.quoin.server.access.UnmappedErrors;
import dev.quoin.server.access.policy.Access;
import dev.quoin.server.access.policy.Requirement;
import dev.quoin.server.service.auth.AuthCalls;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The unary requests of one bundle. Each method describes its request as a {@link Call}. {@link #dispatch} fails it unless the
 * member serves, passes it through the {@link AuthorizationFilter}, and hands it to a service of the package {@code service}.
 */
public final class Dispatcher
        implements KeyValueRequests, LeaseRequests, ClusterRequests, MaintenanceRequests, AuthRequests {
    private final Scope scope;
    private final RequestSource source;

    public Dispatcher(Scope scope) {
        this.scope = scope;
        this.source = scope.source();
    }

    @Override
    public void range(Caller caller, RangeRequest request, Reply<RangeResponse> reply) {
        Call call = Call.range(caller, "Range", request);
        dispatch(call, reply, (member, checked) -> member.keyValues().range(request, checked));
    }

    @Override
    public void rangeStream(Caller caller, RangeRequest request, Reply<Pieces<RangeStreamResponse>> reply) {
        Call call = Call.range(caller, "RangeStream", request);
        dispatch(
                source.serving(),
                call,
                IsolatedReply.ofPieces(scope, reply),
                (member, checked) -> member.keyValues().rangeStream(request, checked));
    }

    @Override
    public void put(Caller caller, PutRequest request, Reply<PutResponse> reply) {
        // A lease may have many keys; every cluster version checks them when the entry is applied.
        Call call = new Call(caller, "Put", request, Kind.WRITE, access -> access.put(request));
        dispatch(call, reply, (member, checked) -> member.keyValues().put(caller, request, checked));
    }

    @Override
    public void deleteRange(Caller caller, DeleteRangeRequest request, Reply<DeleteRangeResponse> reply) {
        Call call = new Call(caller, "DeleteRange", request, Kind.WRITE, access -> access.deleteRange(request));
        dispatch(call, reply, (member, checked) -> member.keyValues().deleteRange(caller, request, checked));
    }

    @Override
    public void txn(Caller caller, TxnRequest request, Reply<TxnResponse> reply) {
        Call call = new Call(caller, "Txn", request, Kind.of(request), access -> access.txn(request));
        dispatch(call, reply, (member, checked) -> member.keyValues().txn(caller, request, checked));
    }

    @Override
    public void compact(Caller caller, CompactionRequest request, Reply<CompactionResponse> reply) {
        Call call = new Call(caller, "Compact", request, Kind.WRITE, Requirement.ROOT);
        dispatch(call, reply, (member, checked) -> member.keyValues().compact(caller, request, checked));
    }

    @Override
    public void grant(Caller caller, LeaseGrantRequest request, Reply<LeaseGrantResponse> reply) {
        Call call = new Call(caller, "LeaseGrant", request, Kind.WRITE, Requirement.USER);
        dispatch(call, reply, (member, checked) -> member.leases().grant(caller, request, checked));
    }

    @Override
    public void revoke(Caller caller, LeaseRevokeRequest request, Reply<LeaseRevokeResponse> reply) {
        Call call = new Call(caller, "LeaseRevoke", request, Kind.WRITE, access -> access.revokeLease(request.getID()));
        dispatch(call, reply, (member, checked) -> member.leases().revoke(caller, request, checked));
    }

    @Override
    public void keepAlive(Caller caller, LeaseKeepAliveRequest request, Reply<LeaseKeepAliveResponse> reply) {
        // Checked only here: a renewal that a follower forwards to the leader carries no credentials.
        Call call = new Call(caller, "LeaseKeepAlive", request, Kind.READ, access -> {
            access.authenticated();
            access.writeLease(request.getID());
        });
        dispatch(call, reply, (member, checked) -> member.leases().keepAlive(request, checked));
    }

    @Override
    public void timeToLive(Caller caller, LeaseTimeToLiveRequest request, Reply<LeaseTimeToLiveResponse> reply) {
        Call call = new Call(caller, "LeaseTimeToLive", request, Kind.READ, Requirement.USER);
        dispatch(
                call,
                reply,
                (member, checked) ->
                        member.leases().timeToLive(request, member.filter().readableKeys(call, checked)));
    }

    @Override
    public void leases(Caller caller, LeaseLeasesRequest request, Reply<LeaseLeasesResponse> reply) {
        Call call = new Call(caller, "LeaseLeases", request, Kind.LOCAL_READ, Access::readLeases);
        dispatch(call, reply, (member, checked) -> member.leases().leases(checked));
    }

    @Override
    public void list(Caller caller, MemberListRequest request, Reply<MemberListResponse> reply) {
        Kind kind = request.getLinearizable() ? Kind.READ : Kind.LOCAL_READ;
        Call call = new Call(caller, "MemberList", request, kind, Requirement.USER);
        dispatch(
                caller.isLocal() ? source.started() : source.serving(),
                call,
                isolated(reply),
                (member, checked) -> member.cluster().list(request, checked));
    }

    @Override
    public void add(Caller caller, MemberAddRequest request, Reply<MemberAddResponse> reply) {
        Call call = new Call(caller, "MemberAdd", request, Kind.WRITE, Requirement.ROOT);
        dispatch(call, reply, (member, checked) -> member.cluster().add(request, checked));
    }

    @Override
    public void remove(Caller caller, MemberRemoveRequest request, Reply<MemberRemoveResponse> reply) {
        Call call = new Call(caller, "MemberRemove", request, Kind.WRITE, Requirement.ROOT);
        dispatch(call, reply, (member, checked) -> member.cluster().remove(request, checked));
    }

    @Override
    public void update(Caller caller, MemberUpdateRequest request, Reply<MemberUpdateResponse> reply) {
        Call call = new Call(caller, "MemberUpdate", request, Kind.WRITE, Requirement.ROOT);
        dispatch(call, reply, (member, checked) -> member.cluster().update(request, checked));
    }

    @Override
    public void promote(Caller caller, MemberPromoteRequest request, Reply<MemberPromoteResponse> reply) {
        Call call = new Call(caller, "MemberPromote", request, Kind.WRITE, Requirement.ROOT);
        dispatch(call, reply, (member, checked) -> member.cluster().promote(caller, request, checked));
    }

    @Override
    public void alarm(Caller caller, AlarmRequest request, Reply<AlarmResponse> reply) {
        Call call = request.getAction() == AlarmRequest.AlarmAction.GET
                ? new Call(caller, "Alarm", request, Kind.READ, Requirement.USER)
                : new Call(caller, "Alarm", request, Kind.WRITE, Requirement.ROOT);
        dispatch(call, reply, (member, checked) -> member.maintenance().alarm(caller, request, checked));
    }

    @Override
    public void status(Caller caller, StatusRequest request, Reply<StatusResponse> reply) {
        Call call = new Call(caller, "Status", request, Kind.LOCAL_READ, Requirement.USER);
        dispatch(
                diagnosed(caller),
                call,
                isolated(reply),
                (member, checked) -> member.maintenance().status(checked));
    }

    @Override
    public void defragment(Caller caller, DefragmentRequest request, Reply<DefragmentResponse> reply) {
        Call call = new Call(caller, "Defragment", request, Kind.LOCAL_ACTION, Requirement.ROOT);
        maintain(
                source.serving(),
                call,
                reply,
                (member, checked) -> member.maintenance().defragment(checked));
    }

    @Override
    public void hash(Caller caller, HashRequest request, Reply<HashResponse> reply) {
        Call call = new Call(caller, "Hash", request, Kind.LOCAL_READ, Requirement.ROOT);
        maintain(
                source.serving(),
                call,
                reply,
                (member, checked) -> member.maintenance().hash(checked));
    }

    @Override
    public void hashKv(Caller caller, HashKVRequest request, Reply<HashKVResponse> reply) {
        Call call = new Call(caller, "HashKV", request, Kind.LOCAL_READ, Requirement.BACKUP);
        maintain(
                source.serving(),
                call,
                reply,
                (member, checked) -> member.maintenance().hashKv(request, checked));
    }

    @Override
    public void snapshot(Caller caller, Reply<PinnedImage> reply) {
        Call call = new Call(
                caller, "Snapshot", SnapshotRequest.getDefaultInstance(), Kind.LOCAL_ACTION, Requirement.BACKUP);
        maintain(
                diagnosed(caller),
                call,
                reply,
                (member, checked) ->
                        member.maintenance().snapshot(member.filter().whilePermitted(call, checked)));
    }

    @Override
    public void moveLeader(Caller caller, MoveLeaderRequest request, Reply<MoveLeaderResponse> reply) {
        Call call = new Call(caller, "MoveLeader", request, Kind.LOCAL_ACTION, Requirement.ROOT);
        dispatch(call, reply, (member, checked) -> member.maintenance().moveLeader(request, checked));
    }

    @Override
    public void downgrade(Caller caller, DowngradeRequest request, Reply<DowngradeResponse> reply) {
        Call call = new Call(caller, "Downgrade", request, Kind.WRITE, Requirement.ROOT);
        dispatch(call, reply, (member, checked) -> member.maintenance().downgrade(request, checked));
    }

    @Override
    public void readLog(Caller caller, ReadLogRequest request, Reply<ReadLogResponse> reply) {
        Call call = new Call(caller, "ReadLog", request, Kind.READ, Requirement.BACKUP);
        dispatch(call, reply, (member, checked) -> member.maintenance().readLog(request, checked));
    }

    @Override
    public String snapshotVersion() {
        MemberRequests member = source.started();
        return member == null ? "" : member.maintenance().snapshotVersion();
    }

    @Override
    public boolean enabled() {
        MemberRequests member = source.serving();
        return member == null || member.auth().enabled();
    }

    @Override
    public void requireRoot(Caller caller, String action, Reply<String> reply) {
        toAuth(source.serving(), reply, (auth, isolated) -> auth.requireRoot(caller, action, isolated));
    }

    @Override
    public void authenticate(AuthenticateRequest request, Reply<AuthenticateResponse> reply) {
        toAuth(source.answering(), reply, (auth, isolated) -> auth.authenticate(request, isolated));
    }

    @Override
    public <T extends Message> void manage(Caller caller, Message request, T response, Reply<T> reply) {
        toAuth(source.serving(), reply, (auth, isolated) -> auth.manage(caller, request, response, isolated));
    }

    /** {@link AuthCalls} builds the {@link Call} and asks the filter itself. */
    private <T> void toAuth(@Nullable MemberRequests member, Reply<T> reply, BiConsumer<AuthRequests, Reply<T>> serve) {
        if (member == null) {
            isolated(reply).failed(scope.notServing());
        } else {
            serve.accept(member.auth(), isolated(reply));
        }
    }

    /** The admin socket and the shell can inspect and back up a member that finds no quorum, and clients one that is apart. */
    private @Nullable MemberRequests diagnosed(Caller caller) {
        return caller.isLocal() ? source.started() : source.answering();
    }

    private <T> Reply<T> isolated(Reply<T> reply) {
        return new IsolatedReply<>(scope, reply);
    }

    /** Dispatches one of the calls whose refusals etcd words differently before 3.6. */
    private <T> void maintain(
            @Nullable MemberRequests member, Call call, Reply<T> reply, BiConsumer<MemberRequests, Reply<T>> serve) {
        boolean unmapped = member != null && !member.level().atLeast(CompatibilityLevel.V3_6);
        dispatch(member, call, unmapped ? new UnmappedErrors<>(isolated(reply)) : isolated(reply), serve);
    }

    <T> void dispatch(Call call, Reply<T> reply, BiConsumer<MemberRequests, Reply<T>> serve) {
        dispatch(source.serving(), call, isolated(reply), serve);
    }

    private <T> void dispatch(
            @Nullable MemberRequests member, Call call, Reply<T> isolated, BiConsumer<MemberRequests, Reply<T>> serve) {
        if (member == null) {
            isolated.failed(scope.notServing());
        } else {
            member.filter().admit(call, isolated, checked -> serve.accept(member, checked));
        }
    }
}
