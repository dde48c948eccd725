package dev.quoin.client.watch;

import dev.quoin.client.connection.Tokens;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import io.grpc.Status;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns the reason for which a server has canceled a watcher into a status. */
final class CancelReasons {
    private static final Pattern REFUSAL = Pattern.compile("rpc error: code = (\\w+) desc = ");

    private CancelReasons() {}

    static Status statusOf(WatchResponse canceled) {
        if (canceled.getCompactRevision() != 0) {
            return Status.OUT_OF_RANGE.withDescription("etcdserver: mvcc: required revision has been compacted");
        }
        String reason = canceled.getCancelReason();
        return codeOf(reason).withDescription(reason.isEmpty() ? "the server canceled the watch" : reason);
    }

    /** A refusal carries its code only as text. A rejected token counts as a failed precondition, whatever its code. */
    private static Status codeOf(String reason) {
        Matcher refusal = REFUSAL.matcher(reason);
        return switch (refusal.lookingAt() && !Tokens.isRejection(reason) ? refusal.group(1) : "") {
            case "PermissionDenied" -> Status.PERMISSION_DENIED;
            case "ResourceExhausted" -> Status.RESOURCE_EXHAUSTED;
            case "InvalidArgument" -> Status.INVALID_ARGUMENT;
            case "Unauthenticated" -> Status.UNAUTHENTICATED;
            default -> reason.contains("permission denied") ? Status.PERMISSION_DENIED : Status.FAILED_PRECONDITION;
        };
    }
}
