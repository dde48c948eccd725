package dev.quoin.shell.commands;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** What a failed call means, and what to do. */
final class Refusals {
    private Refusals() {}

    static AdminException explain(StatusRuntimeException failure) {
        Status status = failure.getStatus();
        String text = String.valueOf(status.getDescription());
        return switch (status.getCode()) {
            case UNAVAILABLE ->
                new AdminException(
                        "cannot connect to the member's socket (" + text + ")\nCheck that the process is still"
                                + " running.",
                        failure);
            case DEADLINE_EXCEEDED -> new AdminException("the request timed out\nCheck the member's log.", failure);
            case UNIMPLEMENTED ->
                new AdminException(
                        "the member does not support this command: " + text + "\nUse bin/quoin from the"
                                + " distribution that the member runs.",
                        failure);
            default -> new AdminException(text, failure);
        };
    }
}
