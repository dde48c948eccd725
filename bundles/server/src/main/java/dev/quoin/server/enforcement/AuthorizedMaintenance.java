package dev.quoin.server.enforcement;

import dev.quoin.api.server.Caller;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MaintenanceRequests;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.PinnedImage;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.archive.ReadLogRequest;
import dev.quoin.rpc.archive.ReadLogResponse;
import dev.quoin.rpc.etcdserverpb.AlarmRequest;
import dev.quoin.rpc.etcdserverpb.AlarmResponse;
import dev.quoin.rpc.etcdserverpb.DefragmentRequest;
import dev.quoin.rpc.etcdserverpb.DefragmentResponse;
import dev.quoin.rpc.etcdserverpb.DowngradeRequest;
import dev.quoin.rpc.etcdserverpb.DowngradeResponse;
import dev.quoin.rpc.etcdserverpb.HashKVRequest;
import dev.quoin.rpc.etcdserverpb.HashKVResponse;
import dev.quoin.rpc.etcdserverpb.HashRequest;
import dev.quoin.rpc.etcdserverpb.HashResponse;
import dev.quoin.rpc.etcdserverpb.MoveLeaderRequest;
import dev.quoin.rpc.etcdserverpb.MoveLeaderResponse;
import dev.quoin.rpc.etcdserverpb.SnapshotRequest;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import dev.quoin.server.enforcement.Call.Kind;
import dev.quoin.server.policy.Requirement;
import java.util.Map;

/** The Maintenance requests: any user may see the status and the alarms, and root may do the rest. */
public record AuthorizedMaintenance(AuthorizationFilter filter, MaintenanceRequests next, CompatibilityLevel level)
        implements MaintenanceRequests {
    @Override
    public void alarm(Caller caller, AlarmRequest request, Reply<AlarmResponse> reply) {
        Call call = request.getAction() == AlarmRequest.AlarmAction.GET
                ? new Call(caller, "Alarm", request, Kind.READ, Requirement.USER)
                : new Call(caller, "Alarm", request, Kind.WRITE, Requirement.ROOT);
        filter.admit(call, reply, checked -> next.alarm(caller, request, checked));
    }

    @Override
    public void status(Caller caller, StatusRequest request, Reply<StatusResponse> reply) {
        Call call = new Call(caller, "Status", request, Kind.LOCAL_READ, Requirement.USER);
        filter.admit(call, reply, checked -> next.status(caller, request, checked));
    }

    @Override
    public void defragment(Caller caller, DefragmentRequest request, Reply<DefragmentResponse> reply) {
        Call call = new Call(caller, "Defragment", request, Kind.LOCAL_ACTION, Requirement.ROOT);
        filter.admit(call, errorsOfLevel(reply), checked -> next.defragment(caller, request, checked));
    }

    @Override
    public void hash(Caller caller, HashRequest request, Reply<HashResponse> reply) {
        Call call = new Call(caller, "Hash", request, Kind.LOCAL_READ, Requirement.ROOT);
        filter.admit(call, errorsOfLevel(reply), checked -> next.hash(caller, request, checked));
    }

    @Override
    public void hashKv(Caller caller, HashKVRequest request, Reply<HashKVResponse> reply) {
        Call call = new Call(caller, "HashKV", request, Kind.LOCAL_READ, Requirement.ROOT);
        filter.admit(call, errorsOfLevel(reply), checked -> next.hashKv(caller, request, checked));
    }

    @Override
    public void snapshot(Caller caller, Reply<PinnedImage> reply) {
        Call call =
                new Call(caller, "Snapshot", SnapshotRequest.getDefaultInstance(), Kind.LOCAL_ACTION, Requirement.ROOT);
        filter.admit(call, errorsOfLevel(reply), checked -> next.snapshot(caller, checked));
    }

    @Override
    public void moveLeader(Caller caller, MoveLeaderRequest request, Reply<MoveLeaderResponse> reply) {
        Call call = new Call(caller, "MoveLeader", request, Kind.LOCAL_ACTION, Requirement.ROOT);
        filter.admit(call, reply, checked -> next.moveLeader(caller, request, checked));
    }

    @Override
    public void downgrade(Caller caller, DowngradeRequest request, Reply<DowngradeResponse> reply) {
        Call call = new Call(caller, "Downgrade", request, Kind.WRITE, Requirement.ROOT);
        filter.admit(call, reply, checked -> next.downgrade(caller, request, checked));
    }

    @Override
    public void readLog(Caller caller, ReadLogRequest request, Reply<ReadLogResponse> reply) {
        Call call = new Call(caller, "ReadLog", request, Kind.READ, Requirement.ROOT);
        filter.admit(call, reply, checked -> next.readLog(caller, request, checked));
    }

    @Override
    public String snapshotVersion() {
        return next.snapshotVersion();
    }

    private <T> Reply<T> errorsOfLevel(Reply<T> reply) {
        return level.atLeast(CompatibilityLevel.V3_6) ? reply : new UnmappedErrors<>(reply);
    }

    /** Before 3.6, etcd sends the auth store's own errors for these calls, with the code UNKNOWN. */
    private static final class UnmappedErrors<T> extends FilteredReply<T> {
        private static final Map<String, String> TEXTS = Map.of(
                EtcdError.USER_EMPTY.text(), "auth: user name is empty",
                EtcdError.USER_NOT_FOUND.text(), "auth: user not found",
                EtcdError.PERMISSION_DENIED.text(), "auth: permission denied",
                EtcdError.INVALID_AUTH_TOKEN.text(), "auth: invalid auth token");

        UnmappedErrors(Reply<T> reply) {
            super(reply);
        }

        @Override
        MemberException failure(MemberException failure) {
            String text = TEXTS.get(failure.text());
            return text == null ? failure : new MemberException(text);
        }
    }
}
