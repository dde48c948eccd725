package dev.quoin.api.memory;

import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import java.util.List;
import java.util.Set;

/** Classifies v3 calls by their {@link Charge.Work}. The member, the JSON gateway and the proxy all use it. */
public final class CallTypes {
    private static final Set<String> WRITES = Set.of(
            "etcdserverpb.KV/Put",
            "etcdserverpb.KV/DeleteRange",
            "etcdserverpb.KV/Txn",
            "etcdserverpb.KV/Compact",
            "etcdserverpb.Lease/LeaseGrant",
            "etcdserverpb.Lease/LeaseRevoke",
            "etcdserverpb.Cluster/MemberAdd",
            "etcdserverpb.Cluster/MemberRemove",
            "etcdserverpb.Cluster/MemberUpdate",
            "etcdserverpb.Cluster/MemberPromote",
            "etcdserverpb.Maintenance/Alarm",
            "etcdserverpb.Maintenance/MoveLeader",
            "etcdserverpb.Maintenance/Downgrade",
            "etcdserverpb.Auth/AuthEnable",
            "etcdserverpb.Auth/AuthDisable",
            "etcdserverpb.Auth/Authenticate",
            "etcdserverpb.Auth/UserAdd",
            "etcdserverpb.Auth/UserDelete",
            "etcdserverpb.Auth/UserChangePassword",
            "etcdserverpb.Auth/UserGrantRole",
            "etcdserverpb.Auth/UserRevokeRole",
            "etcdserverpb.Auth/RoleAdd",
            "etcdserverpb.Auth/RoleDelete",
            "etcdserverpb.Auth/RoleGrantPermission",
            "etcdserverpb.Auth/RoleRevokePermission",
            "v3lockpb.Lock/Lock",
            "v3lockpb.Lock/Unlock",
            "v3electionpb.Election/Campaign",
            "v3electionpb.Election/Proclaim",
            "v3electionpb.Election/Resign");

    private CallTypes() {}

    /** Returns the type of work of a gRPC method. A transaction is a write until it is decoded, and an unknown method is a read. */
    public static Charge.Work of(String fullMethodName) {
        return switch (fullMethodName) {
            case "etcdserverpb.Lease/LeaseKeepAlive" -> Charge.Work.RENEWAL;
            case "etcdserverpb.Watch/Watch" -> Charge.Work.WATCH;
            default -> WRITES.contains(fullMethodName) ? Charge.Work.WRITE : Charge.Work.READ;
        };
    }

    /**
     * Refines a call's type of work once its request is decoded, if it reads a single key or is a read-only
     * transaction.
     */
    public static void reclassify(Charge call, Object request) {
        if (request instanceof RangeRequest range && range.getRangeEnd().isEmpty()) {
            call.classify(Charge.Work.KEY_READ);
        } else if (isReadOnlyTxn(request)) {
            call.classify(Charge.Work.READ);
        }
    }

    /** Returns whether a decoded request is a transaction with nothing but ranges in its branches. */
    public static boolean isReadOnlyTxn(Object request) {
        return request instanceof TxnRequest txn && onlyRead(txn.getSuccessList()) && onlyRead(txn.getFailureList());
    }

    private static boolean onlyRead(List<RequestOp> operations) {
        for (RequestOp operation : operations) {
            if (!operation.hasRequestRange()
                    && !(operation.hasRequestTxn() && isReadOnlyTxn(operation.getRequestTxn()))) {
                return false;
            }
        }
        return true;
    }
}
