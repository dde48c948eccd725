package dev.quoin.etcdctl.v3;

import dev.quoin.etcdctl.cli.Exit;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.net.ConnectException;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** A failed call in the words of etcd's Go client, with a hint for the common mistakes. */
final class Failures {
    static final long START_NANOS = 500_000_000;

    private static final String DEADLINE = "context deadline exceeded";

    private Failures() {}

    static Exit exit(Throwable failure, boolean authenticates) {
        StringBuilder causes = new StringBuilder();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof Exit exit) {
                return exit;
            }
            causes.append(cause).append('\n');
        }
        Status status = Status.fromThrowable(failure);
        String description = Objects.requireNonNullElse(status.getDescription(), String.valueOf(failure.getMessage()));
        String reason;
        if (description.startsWith("etcdserver: ")) {
            reason = description;
        } else if (status.getCode() == Status.Code.DEADLINE_EXCEEDED || status.getCode() == Status.Code.UNAVAILABLE) {
            reason = DEADLINE;
        } else {
            String code = Stream.of(status.getCode().name().split("_", -1))
                    .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                    .collect(Collectors.joining());
            reason = "rpc error: code = " + code + " desc = " + description;
        }
        // etcdctl logs in while it connects.
        boolean login = reason.contains("authentication failed")
                || (authenticates && reason.equals(DEADLINE) && status.getCode() == Status.Code.UNAVAILABLE);
        return Exit.error(login ? Exit.BAD_CONNECTION : Exit.ERROR, reason)
                .withHint(hint(causes.toString(), reason))
                .withDetail(reason.equals(DEADLINE) ? cause(failure) : "");
    }

    /** Whether the call may succeed later as it is. */
    static boolean isOutage(Throwable failure) {
        Status status = Status.fromThrowable(failure);
        return switch (status.getCode()) {
            case UNAVAILABLE, DEADLINE_EXCEEDED -> true;
            // A connection that ends in the middle of a call.
            case INTERNAL, UNKNOWN, CANCELLED ->
                !String.valueOf(status.getDescription()).startsWith("etcdserver: ");
            default -> "etcdserver: too many requests".equals(status.getDescription());
        };
    }

    /** Why no member answered, from the innermost failure. */
    private static String cause(Throwable failure) {
        Throwable root = failure;
        boolean tls = false;
        Status status = Status.fromThrowable(failure);
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            tls |= cause instanceof SSLException;
            status = cause instanceof StatusRuntimeException inner ? inner.getStatus() : status;
            if (!(root instanceof ConnectException)) {
                root = cause;
            }
        }
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return "no answer in time; the cluster may have no leader, or the endpoint may be unreachable";
        }
        String message = root instanceof StatusRuntimeException ? status.getDescription() : root.getMessage();
        String text = Objects.requireNonNullElse(message, root.toString())
                .lines()
                .findFirst()
                .orElse("");
        if (text.startsWith("not an SSL/TLS record")) {
            return "TLS handshake failed: the endpoint does not speak TLS";
        }
        if (text.contains("valid certification path")) {
            return "TLS handshake failed: the server's certificate is signed by an unknown authority";
        }
        return (tls ? "TLS handshake failed: " : "connection failed: ") + text;
    }

    private static String hint(String causes, String reason) {
        if (causes.contains("not an SSL/TLS record")) {
            return "the endpoint does not speak TLS; use http:// and leave out --cacert, --cert and --key";
        }
        if (causes.contains("SSLHandshakeException")) {
            return "the TLS handshake failed; check --cacert, --cert and --key, and that the certificate names the endpoint";
        }
        if (causes.contains("Connection refused") || causes.contains("no such host")) {
            return "nothing listens at the endpoint; check --endpoints and that the member runs";
        }
        if (reason.matches(".*(no leader|request timed out|leader changed).*")) {
            return "the cluster may have no leader; see etcdctl endpoint status --cluster";
        }
        if (reason.contains("user name is empty")) {
            return "authentication is on; give --user";
        }
        if (reason.contains("database space exceeded")) {
            return "run etcdctl compaction REVISION, etcdctl defrag --cluster and etcdctl alarm disarm, in this order;"
                    + " compaction discards the history before its revision";
        }
        if (reason.equals(DEADLINE)) {
            return causes.contains("UNAVAILABLE")
                    ? "the endpoint closed the connection; if it speaks TLS, use https:// and --cacert"
                    : "no answer in time: the cluster may have no leader, or --command-timeout is too short";
        }
        return "";
    }
}
