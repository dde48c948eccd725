package dev.quoin.ctl;

import dev.quoin.client.Client;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a command that connects to a cluster. Their defaults are etcdctl's variables. */
public final class ClusterOptions {

    @Option(
            names = "--endpoints",
            paramLabel = "URL,...",
            description = "Default: ETCDCTL_ENDPOINTS, else 127.0.0.1:2379.")
    private String endpoints = "";

    @Option(names = "--cacert", paramLabel = "FILE", description = "The CA bundle (default: ETCDCTL_CACERT).")
    private @Nullable Path authority = file("ETCDCTL_CACERT");

    @Option(names = "--cert", paramLabel = "FILE", description = "The client certificate (default: ETCDCTL_CERT).")
    private @Nullable Path certificate = file("ETCDCTL_CERT");

    @Option(names = "--key", paramLabel = "FILE", description = "Its private key (default: ETCDCTL_KEY).")
    private @Nullable Path key = file("ETCDCTL_KEY");

    @Option(
            names = "--user",
            paramLabel = "NAME:PASSWORD",
            description = "A user with the root role (default: ETCDCTL_USER).")
    private String user = variable("ETCDCTL_USER", "");

    /** Whether {@code --endpoints} was given. */
    public boolean hasEndpoints() {
        return !endpoints.isEmpty();
    }

    public String endpoints() {
        return hasEndpoints() ? endpoints : variable("ETCDCTL_ENDPOINTS", "127.0.0.1:2379");
    }

    public Client connect() throws IOException, CommandException {
        return Clients.connect(endpoints(), security());
    }

    public Clients.Security security() throws CommandException {
        String password = System.getenv("ETCDCTL_PASSWORD");
        String credentials = password == null || user.isEmpty() || user.contains(":") ? user : user + ":" + password;
        if (!credentials.isEmpty() && !credentials.contains(":")) {
            throw new CommandException("--user must be NAME:PASSWORD, or NAME with the password in ETCDCTL_PASSWORD");
        }
        return new Clients.Security(authority, certificate, key, false, credentials);
    }

    private static @Nullable Path file(String variable) {
        String name = variable(variable, "");
        return name.isEmpty() ? null : Path.of(name);
    }

    /** As for etcdctl, an empty variable is not set. */
    private static String variable(String name, String otherwise) {
        String value = System.getenv(name);
        return value == null || value.isEmpty() ? otherwise : value;
    }
}
