package dev.quoin.server.access;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.quoin.api.server.Caller;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.server.access.policy.Requirement;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A request on its way through the {@link AuthorizationFilter}.
 *
 * @param method the RPC's name, for the audit log and for filters
 * @param request null for an action that is not a v3 request, which no filter sees
 * @param stream the stream on which the call creates a watcher; null for any other call
 */
public record Call(
        Caller caller,
        String method,
        @Nullable Message request,
        Kind kind,
        Requirement requirement,
        @Nullable CountedWatchStream stream) {
    private static final ByteString HEALTH = ByteString.copyFromUtf8("health");
    private static final ByteString AFTER_HEALTH = ByteString.copyFromUtf8("health\0");

    public Call(Caller caller, String method, @Nullable Message request, Kind kind, Requirement requirement) {
        this(caller, method, request, kind, requirement, null);
    }

    public static Call range(Caller caller, String method, RangeRequest request) {
        Kind kind = request.getSerializable() ? Kind.LOCAL_READ : Kind.READ;
        return new Call(caller, method, request, kind, access -> access.read(request.getKey(), request.getRangeEnd()));
    }

    /**
     * Whether it only counts the key {@code health}. etcd's API has no linearizable read without a permission, so a client that has none
     * sends this one, and takes the denial for a sign that the member is current, as {@code etcdctl endpoint health} does.
     */
    boolean isHealthCheck() {
        return request instanceof RangeRequest range
                && range.getCountOnly()
                && range.getKey().equals(HEALTH)
                && range.getRangeEnd().equals(AFTER_HEALTH);
    }

    /** Whether it changes something that needs the role root. */
    boolean administers() {
        return kind == Kind.WRITE && requirement.equals(Requirement.ROOT);
    }

    /** Whether it is a transaction whose compares and writes are all nested, which etcd 3.4 applies without any check. */
    boolean writesOnlyNested() {
        return kind == Kind.WRITE
                && request instanceof TxnRequest txn
                && txn.getCompareCount() == 0
                && Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                        .noneMatch(op -> op.hasRequestPut() || op.hasRequestDeleteRange());
    }

    /** How a request is served. */
    public enum Kind {
        /** Reads the cluster's current state. */
        READ,
        /** Reads this member's state, also without a quorum. */
        LOCAL_READ,
        /** Changes the cluster's state. */
        WRITE,
        /** Is audited like a write, but authorised on this member's state without a quorum. */
        LOCAL_ACTION;

        /** A transaction that writes at no depth is a read, whether or not it goes through the log. */
        public static Kind of(TxnRequest txn) {
            Kind kind = LOCAL_READ;
            int successes = txn.getSuccessCount();
            for (int i = 0; i < successes + txn.getFailureCount(); i++) {
                RequestOp op = i < successes ? txn.getSuccess(i) : txn.getFailure(i - successes);
                if (op.hasRequestTxn() ? of(op.getRequestTxn()) == WRITE : !op.hasRequestRange()) {
                    return WRITE;
                }
                if (!op.getRequestRange().getSerializable()) {
                    kind = READ;
                }
            }
            return kind;
        }

        boolean linearizable() {
            return this == READ || this == WRITE;
        }

        boolean reads() {
            return this == READ || this == LOCAL_READ;
        }
    }
}
