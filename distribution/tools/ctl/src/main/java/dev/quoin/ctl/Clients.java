package dev.quoin.ctl;

import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import dev.quoin.client.ClientTls;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Connects the commands that use the v3 API. */
public final class Clients {
    private Clients() {}

    /** {@code user} is {@code NAME:PASSWORD}, or empty. */
    public static Client connect(
            String endpoints, @Nullable Path authority, @Nullable Path certificate, @Nullable Path key, String user)
            throws IOException, CommandException {
        try {
            ClientBuilder builder = Client.builder().endpoints(endpoints.split(",", -1));
            if (authority != null || certificate != null || key != null) {
                builder.tls(ClientTls.fromFiles(authority, certificate, key, false));
            }
            if (!user.isEmpty()) {
                String[] parts = user.split(":", 2);
                if (parts.length < 2) {
                    throw new CommandException("--user must be NAME:PASSWORD");
                }
                builder.credentials(parts[0], parts[1]);
            }
            return builder.build();
        } catch (IllegalArgumentException e) {
            throw new CommandException(Commands.message(e), e);
        }
    }

    /** Why a call failed, with the cause of a failed connection. */
    public static String reason(RuntimeException failure) {
        Status status = Status.fromThrowable(failure);
        Throwable cause = status.getCause();
        return Objects.requireNonNullElse(
                        status.getDescription(), status.getCode().name())
                + (cause == null ? "" : " (" + cause.getMessage() + ")");
    }
}
