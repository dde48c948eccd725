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

    /** A lost connection is {@code UNAVAILABLE}, as in Go. gRPC for Java says {@code UNKNOWN} where a write notices it first. */
    static Status normalize(Status status) {
        return status.getCode() == Status.Code.UNKNOWN && status.getCause() instanceof IOException cause
                ? Status.UNAVAILABLE.withDescription(status.getDescription()).withCause(cause)
                : status;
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
