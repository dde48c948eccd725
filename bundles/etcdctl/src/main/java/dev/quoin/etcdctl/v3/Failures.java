package dev.quoin.etcdctl.v3;

import dev.quoin.etcdctl.cli.Exit;
import io.grpc.Status;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
        return Exit.error(login ? Exit.BAD_CONNECTION : Exit.ERROR, reason).withHint(hint(causes.toString(), reason));
    }

    private static String hint(String causes, String reason) {
        if (causes.contains("not an SSL/TLS record")) {
            return "the endpoint does not speak TLS; use http:// and leave out --cacert, --cert and --key";
        }
        if (causes.contains("SSLHandshakeException")) {
            return "the TLS handshake failed; check --cacert, --cert and --key, and that the certificate names the endpoint";
        }
        if (causes.contains("Connection refused") || causes.contains("UnknownHost")) {
            return "nothing listens at the endpoint; check --endpoints and that the member runs";
        }
        if (reason.matches(".*(no leader|request timed out|leader changed).*")) {
            return "the cluster may have no leader; see etcdctl endpoint status --cluster";
        }
        if (reason.contains("user name is empty")) {
            return "authentication is on; give --user";
        }
        if (reason.contains("database space exceeded")) {
            return "run etcdctl compaction, etcdctl defrag and etcdctl alarm disarm, in this order";
        }
        if (reason.equals(DEADLINE)) {
            return causes.contains("UNAVAILABLE")
                    ? "the endpoint closed the connection; if it speaks TLS, use https:// and --cacert"
                    : "no answer in time: the cluster may have no leader, or --command-timeout is too short";
        }
        return "";
    }
}
