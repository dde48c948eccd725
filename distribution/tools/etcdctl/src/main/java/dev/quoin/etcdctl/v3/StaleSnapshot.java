package dev.quoin.etcdctl.v3;

import dev.quoin.client.Keys;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.Status;

/** A member catches up before it sends a snapshot. One that cannot may have the last copy of the data, so it sends what it has. */
final class StaleSnapshot {
    private StaleSnapshot() {}

    /** Call it after the snapshot is saved. It never fails. */
    static void warn(Session session) {
        if (lacksLeader(session) || refusesReads(session)) {
            session.terminal.warn("Warning: the member has no leader or serves no reads, so the snapshot lacks any"
                    + " writes that only other members have");
        }
    }

    private static boolean lacksLeader(Session session) {
        return session.start(session.client(), MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
                .handle((status, failure) -> failure == null && status.getLeader() == 0)
                .join();
    }

    private static boolean refusesReads(Session session) {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(Keys.UNBOUNDED)
                .setCountOnly(true)
                .setSerializable(true)
                .build();
        return session.start(session.client(), KVGrpc.getRangeMethod(), request)
                .handle((response, failure) ->
                        failure != null && Status.fromThrowable(failure).getCode() != Status.Code.PERMISSION_DENIED)
                .join();
    }
}
