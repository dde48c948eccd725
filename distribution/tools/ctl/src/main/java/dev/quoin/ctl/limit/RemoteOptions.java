package dev.quoin.ctl.limit;

import dev.quoin.client.Client;
import dev.quoin.ctl.Clients;
import dev.quoin.ctl.CommandException;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** How the cluster is reached. The options may stand before and after the subcommand. */
final class RemoteOptions {
    @Option(
            names = "--endpoints",
            scope = ScopeType.INHERIT,
            paramLabel = "URL,...",
            description = "Default: ETCDCTL_ENDPOINTS, else 127.0.0.1:2379.")
    private @Nullable String endpoints;

    @Option(
            names = "--cacert",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "The CA bundle (default: ETCDCTL_CACERT).")
    private @Nullable Path authority;

    @Option(
            names = "--cert",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "The client certificate (default: ETCDCTL_CERT).")
    private @Nullable Path certificate;

    @Option(
            names = "--key",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            description = "Its private key (default: ETCDCTL_KEY).")
    private @Nullable Path key;

    @Option(
            names = "--user",
            scope = ScopeType.INHERIT,
            paramLabel = "NAME:PASSWORD",
            description = "A user with the root role (default: ETCDCTL_USER).")
    private @Nullable String user;

    Client connect() throws IOException, CommandException {
        Clients.Security security = new Clients.Security(
                orVariable(authority, "ETCDCTL_CACERT"),
                orVariable(certificate, "ETCDCTL_CERT"),
                orVariable(key, "ETCDCTL_KEY"),
                false,
                user == null ? variable("ETCDCTL_USER", "") : user);
        return Clients.connect(
                endpoints == null ? variable("ETCDCTL_ENDPOINTS", "127.0.0.1:2379") : endpoints, security);
    }

    private static @Nullable Path orVariable(@Nullable Path given, String name) {
        String file = variable(name, "");
        return given != null || file.isEmpty() ? given : Path.of(file);
    }

    private static String variable(String name, String otherwise) {
        String value = System.getenv(name);
        return value == null || value.isEmpty() ? otherwise : value;
    }
}
