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

    @Option(
            names = "--cacert",
            paramLabel = "FILE",
            defaultValue = "${env:ETCDCTL_CACERT}",
            description = "The CA bundle.")
    private @Nullable Path authority;

    @Option(
            names = "--cert",
            paramLabel = "FILE",
            defaultValue = "${env:ETCDCTL_CERT}",
            description = "The client certificate.")
    private @Nullable Path certificate;

    @Option(names = "--key", paramLabel = "FILE", defaultValue = "${env:ETCDCTL_KEY}", description = "Its private key.")
    private @Nullable Path key;

    @Option(
            names = "--user",
            paramLabel = "NAME:PASSWORD",
            description = "A user with the root role (default: ETCDCTL_USER).")
    private String user = System.getenv().getOrDefault("ETCDCTL_USER", "");

    /** Whether {@code --endpoints} was given. */
    public boolean hasEndpoints() {
        return !endpoints.isEmpty();
    }

    public String endpoints() {
        return hasEndpoints() ? endpoints : System.getenv().getOrDefault("ETCDCTL_ENDPOINTS", "127.0.0.1:2379");
    }

    public Client connect() throws IOException, CommandException {
        String password = System.getenv("ETCDCTL_PASSWORD");
        String credentials = password == null || user.isEmpty() || user.contains(":") ? user : user + ":" + password;
        return Clients.connect(endpoints(), new Clients.Security(authority, certificate, key, false, credentials));
    }
}
