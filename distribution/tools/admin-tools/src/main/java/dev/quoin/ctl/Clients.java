package dev.quoin.ctl;

import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import dev.quoin.client.ClientTls;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Connects the commands that use the v3 API. */
public final class Clients {
    private Clients() {}

    /**
     * How to reach members over TLS, and as whom.
     *
     * @param user {@code NAME:PASSWORD}, or empty
     */
    public record Security(
            @Nullable Path authority,
            @Nullable Path certificate,
            @Nullable Path key,
            boolean skipVerify,
            String user) {

        /** Null if no TLS option is given. */
        public @Nullable ClientTls tls() throws IOException {
            return authority != null || certificate != null || key != null || skipVerify
                    ? ClientTls.fromFiles(authority, certificate, key, skipVerify)
                    : null;
        }
    }

    /** {@code endpoints} are separated by commas. */
    public static Client connect(String endpoints, Security security) throws IOException, CommandException {
        return connect(endpoints, security, builder -> {});
    }

    /** As above, with further options of the client. */
    public static Client connect(String endpoints, Security security, Consumer<ClientBuilder> options)
            throws IOException, CommandException {
        try {
            ClientBuilder builder = Client.builder().endpoints(endpoints.split(",", -1));
            options.accept(builder);
            ClientTls tls = security.tls();
            if (tls != null) {
                builder.tls(tls);
            }
            if (!security.user.isEmpty()) {
                String[] parts = security.user.split(":", 2);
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
