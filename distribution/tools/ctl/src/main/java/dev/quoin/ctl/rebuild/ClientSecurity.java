package dev.quoin.ctl.rebuild;

import dev.quoin.client.ClientTls;
import dev.quoin.ctl.CommandException;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * How to reach members over TLS, and as whom.
 *
 * @param user {@code NAME:PASSWORD}, or null
 */
record ClientSecurity(
        @Nullable String authority,
        @Nullable String certificate,
        @Nullable String key,
        @Nullable String user,
        boolean verified) {

    /** For URLs of https. */
    ClientTls tls() throws IOException, CommandException {
        if ((certificate == null) != (key == null)) {
            throw new CommandException("--cert and --key must be given together");
        }
        return ClientTls.fromFiles(path(authority), path(certificate), path(key), !verified);
    }

    private static @Nullable Path path(@Nullable String file) {
        return file == null ? null : Path.of(file);
    }
}
