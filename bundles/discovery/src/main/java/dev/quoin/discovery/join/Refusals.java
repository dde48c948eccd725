package dev.quoin.discovery.join;

import io.grpc.StatusRuntimeException;
import java.util.Objects;
import java.util.stream.Stream;

/** Interprets the errors of membership calls. */
final class Refusals {
    private Refusals() {}

    /** Returns whether the credentials are wrong or lack the root role. etcd 3.4 reports some of these errors as UNKNOWN. */
    static boolean isAuth(StatusRuntimeException failure) {
        return Stream.of("permission denied", "user name is empty", "user name not found", "authentication failed")
                .anyMatch(text(failure)::contains);
    }

    /** Returns whether the member gave no answer, or cannot serve now. */
    static boolean isOutage(StatusRuntimeException failure) {
        return switch (failure.getStatus().getCode()) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, UNKNOWN, CANCELLED -> true;
            default -> false;
        };
    }

    static String text(StatusRuntimeException failure) {
        Throwable cause = failure.getCause();
        return Objects.requireNonNullElse(
                        failure.getStatus().getDescription(),
                        failure.getStatus().getCode().name())
                + (cause == null ? "" : ": " + cause.getMessage());
    }
}
