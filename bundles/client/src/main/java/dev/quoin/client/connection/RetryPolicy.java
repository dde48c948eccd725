package dev.quoin.client.connection;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.util.Set;

/** Which failed calls may be sent again. A write is repeated only if it cannot have been applied. */
public final class RetryPolicy {
    private static final Set<String> REPEATABLE = Set.of(
            "Range",
            "RangeStream",
            "LeaseTimeToLive",
            "LeaseLeases",
            "MemberList",
            "Status",
            "Hash",
            "HashKV",
            "Snapshot",
            "Authenticate",
            "AuthStatus",
            "UserGet",
            "UserList",
            "RoleGet",
            "RoleList",
            "Leader",
            "Observe");

    /** Streams whose owner opens them again after {@code UNAVAILABLE}, as after any lost connection. */
    private static final Set<String> REOPENED =
            Set.of("etcdserverpb.Watch/Watch", "etcdserverpb.Lease/LeaseKeepAlive", "v3electionpb.Election/Observe");

    private RetryPolicy() {}

    static boolean isReopened(MethodDescriptor<?, ?> method) {
        return REOPENED.contains(method.getFullMethodName());
    }

    /** Gives a failure the code that its cause has in Go's client, where it has arrived as {@code UNKNOWN}. */
    static Status normalize(MethodDescriptor<?, ?> method, Status status) {
        if (status.getCode() != Status.Code.UNKNOWN) {
            return status;
        } else if (status.getCause() instanceof IOException cause) {
            // gRPC for Java says so where a write is the first to notice a lost connection.
            return Status.UNAVAILABLE.withDescription(status.getDescription()).withCause(cause);
        }
        // The errors of the Lock and Election services have no other code.
        String text = method.getFullMethodName().startsWith("etcdserverpb.") ? status.getDescription() : null;
        return text == null ? status : codeOf(text).withDescription(text).withCause(status.getCause());
    }

    /** etcd's gRPC proxy passes on only the text of an error. These are the errors on which the client acts. */
    private static Status codeOf(String text) {
        return switch (text) {
            case "etcdserver: requested lease not found" -> Status.NOT_FOUND;
            case "etcdserver: permission denied" -> Status.PERMISSION_DENIED;
            case "etcdserver: too many requests" -> Status.RESOURCE_EXHAUSTED;
            case "etcdserver: mvcc: required revision has been compacted",
                    "etcdserver: mvcc: required revision is a future revision" -> Status.OUT_OF_RANGE;
            case "etcdserver: no leader", "etcdserver: leader changed", "etcdserver: server stopped" ->
                Status.UNAVAILABLE;
            default -> text.startsWith("etcdserver: request timed out") ? Status.UNAVAILABLE : Status.UNKNOWN;
        };
    }

    /** Whether another endpoint may do better. */
    public static boolean blamesEndpoint(Status status) {
        return status.getCode() == Status.Code.UNAVAILABLE
                || status.getCode() == Status.Code.DEADLINE_EXCEEDED
                || isLearner(status);
    }

    static boolean mayRetry(boolean repeatable, Status status, boolean sent, int endpoints) {
        if (isLearner(status)) {
            return endpoints > 1;
        }
        return status.getCode() == Status.Code.UNAVAILABLE
                && (!sent || "etcdserver: no leader".equals(status.getDescription()) || repeatable);
    }

    static boolean isRepeatable(MethodDescriptor<?, ?> method, CallOptions options) {
        return options.getOption(Calls.IDEMPOTENT)
                || isReopened(method)
                || REPEATABLE.contains(String.valueOf(method.getBareMethodName()));
    }

    /** Whether a watch or keep-alive stream that ended with this status should be opened again. */
    public static boolean mayReopen(Status status) {
        return switch (status.getCode()) {
            case OK, UNAVAILABLE, INTERNAL, CANCELLED, DEADLINE_EXCEEDED -> true;
            case UNKNOWN -> status.getCause() != null;
            default -> isLearner(status);
        };
    }

    /** Whether a request that failed with this status may still be applied later. */
    public static boolean isOutcomeUnknown(Status status) {
        return switch (status.getCode()) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, INTERNAL, UNKNOWN -> true;
            default -> false;
        };
    }

    private static boolean isLearner(Status status) {
        return "etcdserver: rpc not supported for learner".equals(status.getDescription());
    }
}
