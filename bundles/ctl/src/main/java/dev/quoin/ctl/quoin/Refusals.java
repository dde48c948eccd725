package dev.quoin.ctl.quoin;

import dev.quoin.ctl.CommandException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** What a failed call means, and what to do. */
final class Refusals {
    private Refusals() {}

    static CommandException explain(StatusRuntimeException failure) {
        Status status = failure.getStatus();
        String text = String.valueOf(status.getDescription());
        return switch (status.getCode()) {
            case UNAVAILABLE ->
                new CommandException(
                        "cannot connect to the member's socket (" + text + ")\nCheck that the process is still"
                                + " running.",
                        failure);
            case DEADLINE_EXCEEDED -> new CommandException("the request timed out\nCheck the member's log.", failure);
            case UNIMPLEMENTED ->
                new CommandException(
                        "the member does not support this command: " + text + "\nUse bin/quoin from the"
                                + " distribution that the member runs.",
                        failure);
            default -> new CommandException(text, failure);
        };
    }
}
