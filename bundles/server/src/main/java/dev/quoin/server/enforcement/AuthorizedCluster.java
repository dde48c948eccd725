package dev.quoin.server.enforcement;

import com.google.protobuf.Message;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.ClusterRequests;
import dev.quoin.api.server.Reply;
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
import dev.quoin.server.enforcement.Call.Kind;
import dev.quoin.server.policy.Requirement;

/** The Cluster requests: any user may list the members, and root may change them. */
public record AuthorizedCluster(AuthorizationFilter filter, ClusterRequests next) implements ClusterRequests {
    @Override
    public void list(Caller caller, MemberListRequest request, Reply<MemberListResponse> reply) {
        Kind kind = request.getLinearizable() ? Kind.READ : Kind.LOCAL_READ;
        Call call = new Call(caller, "MemberList", request, kind, Requirement.USER);
        filter.admit(call, reply, checked -> next.list(caller, request, checked));
    }

    @Override
    public void add(Caller caller, MemberAddRequest request, Reply<MemberAddResponse> reply) {
        filter.admit(change(caller, "MemberAdd", request), reply, checked -> next.add(caller, request, checked));
    }

    @Override
    public void remove(Caller caller, MemberRemoveRequest request, Reply<MemberRemoveResponse> reply) {
        filter.admit(change(caller, "MemberRemove", request), reply, checked -> next.remove(caller, request, checked));
    }

    @Override
    public void update(Caller caller, MemberUpdateRequest request, Reply<MemberUpdateResponse> reply) {
        filter.admit(change(caller, "MemberUpdate", request), reply, checked -> next.update(caller, request, checked));
    }

    @Override
    public void promote(Caller caller, MemberPromoteRequest request, Reply<MemberPromoteResponse> reply) {
        filter.admit(
                change(caller, "MemberPromote", request), reply, checked -> next.promote(caller, request, checked));
    }

    private static Call change(Caller caller, String method, Message request) {
        return new Call(caller, method, request, Kind.WRITE, Requirement.ROOT);
    }
}
