package dev.quoin.server.enforcement;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.LeaseRequests;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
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
import dev.quoin.server.enforcement.Call.Kind;
import dev.quoin.server.policy.Access;
import dev.quoin.server.policy.Requirement;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The Lease requests, each behind its permissions. The peer protocol carries no credentials for the calls that a follower
 * forwards to the leader, so they are checked here, on the member that the client asked.
 */
public record AuthorizedLeases(AuthorizationFilter filter, LeaseRequests next) implements LeaseRequests {
    @Override
    public void grant(Caller caller, LeaseGrantRequest request, Reply<LeaseGrantResponse> reply) {
        Call call = new Call(caller, "LeaseGrant", request, Kind.WRITE, Requirement.USER);
        filter.admit(call, reply, checked -> next.grant(caller, request, checked));
    }

    @Override
    public void revoke(Caller caller, LeaseRevokeRequest request, Reply<LeaseRevokeResponse> reply) {
        Call call = new Call(caller, "LeaseRevoke", request, Kind.WRITE, access -> access.revokeLease(request.getID()));
        filter.admit(call, reply, checked -> next.revoke(caller, request, checked));
    }

    @Override
    public void keepAlive(Caller caller, LeaseKeepAliveRequest request, Reply<LeaseKeepAliveResponse> reply) {
        Call call = new Call(caller, "LeaseKeepAlive", request, Kind.READ, access -> {
            access.authenticated();
            access.writeLease(request.getID());
        });
        filter.admit(call, reply, checked -> next.keepAlive(caller, request, checked));
    }

    @Override
    public void timeToLive(Caller caller, LeaseTimeToLiveRequest request, Reply<LeaseTimeToLiveResponse> reply) {
        Call call = new Call(caller, "LeaseTimeToLive", request, Kind.READ, Requirement.USER);
        filter.admit(call, new ReadableKeys(filter, call, reply), checked -> next.timeToLive(caller, request, checked));
    }

    @Override
    public void leases(Caller caller, LeaseLeasesRequest request, Reply<LeaseLeasesResponse> reply) {
        Call call = new Call(caller, "LeaseLeases", request, Kind.LOCAL_READ, Access::readLeases);
        filter.admit(call, reply, checked -> next.leases(caller, request, checked));
    }

    /** Checks the keys in the leader's answer, which may be more than this member knows of. */
    private static final class ReadableKeys extends FilteredReply<LeaseTimeToLiveResponse> {
        private final AuthorizationFilter filter;
        private final Call call;

        ReadableKeys(AuthorizationFilter filter, Call call, Reply<LeaseTimeToLiveResponse> reply) {
            super(reply);
            this.filter = filter;
            this.call = call;
        }

        @Override
        @Nullable
        MemberException succeeded(@Nullable LeaseTimeToLiveResponse response) {
            List<ByteString> keys = Objects.requireNonNull(response).getKeysList();
            MemberException refusal = filter.refusal(call.caller(), access -> access.readEach(keys));
            return refusal == null ? null : filter.refused(call, refusal);
        }
    }
}
