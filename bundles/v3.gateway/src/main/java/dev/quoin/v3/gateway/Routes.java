package dev.quoin.v3.gateway;

import com.google.protobuf.Message;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import dev.quoin.rpc.grpc.v3electionpb.ElectionGrpc;
import dev.quoin.rpc.grpc.v3lockpb.LockGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.protobuf.ProtoUtils;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The gateway's paths. Loaded with the first request: most members never get one. */
final class Routes {

    /** A method, and the first version that has its path. */
    record Route(MethodDescriptor<Message, Message> method, Version since) {

        Message request() {
            return prototype(method.getRequestMarshaller());
        }

        Message response() {
            return prototype(method.getResponseMarshaller());
        }

        boolean streamsRequests() {
            return !method.getType().clientSendsOneMessage();
        }

        boolean streamsResponses() {
            return !method.getType().serverSendsOneMessage();
        }

        private static Message prototype(Marshaller<Message> marshaller) {
            return Objects.requireNonNull(((PrototypeMarshaller<Message>) marshaller).getMessagePrototype());
        }
    }

    private static final int RESPONSE_NESTING_MAX = 1024;
    private static final Map<String, Route> ROUTES = new HashMap<>();

    static {
        add("kv/range", KVGrpc.getRangeMethod());
        add("kv/put", KVGrpc.getPutMethod());
        add("kv/deleterange", KVGrpc.getDeleteRangeMethod());
        add("kv/txn", KVGrpc.getTxnMethod());
        add("kv/compaction", KVGrpc.getCompactMethod());
        add("watch", WatchGrpc.getWatchMethod());
        add("lease/grant", LeaseGrpc.getLeaseGrantMethod());
        add("lease/revoke", LeaseGrpc.getLeaseRevokeMethod());
        add("kv/lease/revoke", LeaseGrpc.getLeaseRevokeMethod());
        add("lease/keepalive", LeaseGrpc.getLeaseKeepAliveMethod());
        add("lease/timetolive", LeaseGrpc.getLeaseTimeToLiveMethod());
        add("kv/lease/timetolive", LeaseGrpc.getLeaseTimeToLiveMethod());
        add("lease/leases", LeaseGrpc.getLeaseLeasesMethod());
        add("kv/lease/leases", LeaseGrpc.getLeaseLeasesMethod());
        add("cluster/member/add", ClusterGrpc.getMemberAddMethod());
        add("cluster/member/remove", ClusterGrpc.getMemberRemoveMethod());
        add("cluster/member/update", ClusterGrpc.getMemberUpdateMethod());
        add("cluster/member/list", ClusterGrpc.getMemberListMethod());
        add("cluster/member/promote", ClusterGrpc.getMemberPromoteMethod(), Version.V3_4);
        add("maintenance/alarm", MaintenanceGrpc.getAlarmMethod());
        add("maintenance/status", MaintenanceGrpc.getStatusMethod());
        add("maintenance/defragment", MaintenanceGrpc.getDefragmentMethod());
        add("maintenance/hash", MaintenanceGrpc.getHashMethod());
        add("maintenance/hashkv", MaintenanceGrpc.getHashKVMethod(), Version.V3_5);
        add("maintenance/snapshot", MaintenanceGrpc.getSnapshotMethod());
        add("maintenance/transfer-leadership", MaintenanceGrpc.getMoveLeaderMethod());
        add("maintenance/downgrade", MaintenanceGrpc.getDowngradeMethod(), Version.V3_5);
        add("auth/enable", AuthGrpc.getAuthEnableMethod());
        add("auth/disable", AuthGrpc.getAuthDisableMethod());
        add("auth/status", AuthGrpc.getAuthStatusMethod(), Version.V3_5);
        add("auth/authenticate", AuthGrpc.getAuthenticateMethod());
        add("auth/user/add", AuthGrpc.getUserAddMethod());
        add("auth/user/get", AuthGrpc.getUserGetMethod());
        add("auth/user/list", AuthGrpc.getUserListMethod());
        add("auth/user/delete", AuthGrpc.getUserDeleteMethod());
        add("auth/user/changepw", AuthGrpc.getUserChangePasswordMethod());
        add("auth/user/grant", AuthGrpc.getUserGrantRoleMethod());
        add("auth/user/revoke", AuthGrpc.getUserRevokeRoleMethod());
        add("auth/role/add", AuthGrpc.getRoleAddMethod());
        add("auth/role/get", AuthGrpc.getRoleGetMethod());
        add("auth/role/list", AuthGrpc.getRoleListMethod());
        add("auth/role/delete", AuthGrpc.getRoleDeleteMethod());
        add("auth/role/grant", AuthGrpc.getRoleGrantPermissionMethod());
        add("auth/role/revoke", AuthGrpc.getRoleRevokePermissionMethod());
        add("lock/lock", LockGrpc.getLockMethod());
        add("lock/unlock", LockGrpc.getUnlockMethod());
        add("election/campaign", ElectionGrpc.getCampaignMethod());
        add("election/proclaim", ElectionGrpc.getProclaimMethod());
        add("election/leader", ElectionGrpc.getLeaderMethod());
        add("election/observe", ElectionGrpc.getObserveMethod());
        add("election/resign", ElectionGrpc.getResignMethod());
    }

    private Routes() {}

    /** All routes, by path. */
    static Collection<Route> all() {
        return new TreeMap<>(ROUTES).values();
    }

    /** The route of a path such as {@code /v3/kv/put}, whatever its first segment. */
    static @Nullable Route find(String path, Version version) {
        Route route = ROUTES.get(path.substring(path.indexOf('/', 1) + 1));
        return route != null && version.atLeast(route.since()) ? route : null;
    }

    private static void add(String path, MethodDescriptor<? extends Message, ? extends Message> method) {
        add(path, method, Version.V3_3);
    }

    @SuppressWarnings("unchecked") // Requests are built from the method's own prototype.
    private static void add(String path, MethodDescriptor<? extends Message, ? extends Message> method, Version since) {
        MethodDescriptor<Message, Message> plain = (MethodDescriptor<Message, Message>) method;
        Marshaller<Message> responses = ProtoUtils.marshallerWithRecursionLimit(
                Route.prototype(plain.getResponseMarshaller()), RESPONSE_NESTING_MAX);
        ROUTES.put(
                path,
                new Route(
                        plain.toBuilder(plain.getRequestMarshaller(), responses).build(), since));
    }
}
