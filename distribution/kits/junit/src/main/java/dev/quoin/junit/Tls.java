package dev.quoin.junit;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The TLS settings of a test cluster's client and peer connections, for {@link ClusterBuilder#tls}. */
public final class Tls {
    private final List<String> flags;
    private final boolean on;

    private Tls(boolean on, List<String> flags) {
        this.on = on;
        this.flags = flags;
    }

    /** Returns settings that disable TLS. */
    public static Tls off() {
        return new Tls(false, List.of());
    }

    /**
     * Returns settings with which each member generates its own certificates. Clients must trust
     * {@link Member#certificate()}.
     */
    public static Tls auto() {
        return new Tls(true, List.of("--auto-tls", "--peer-auto-tls"));
    }

    /**
     * Returns settings with which all members use one certificate, for both client and peer connections.
     *
     * @param certificate a PEM certificate that is valid for {@code 127.0.0.1}, for both server and client
     *     authentication
     * @param key the PEM file with the certificate's private key
     * @param authority the PEM certificate of the authority that the members trust
     * @param demandOfClients whether clients must present a certificate; peers always must
     */
    public static Tls files(Path certificate, Path key, Path authority, boolean demandOfClients) {
        List<String> flags = new ArrayList<>(List.of(
                "--cert-file=" + certificate.toAbsolutePath(),
                "--key-file=" + key.toAbsolutePath(),
                "--peer-cert-file=" + certificate.toAbsolutePath(),
                "--peer-key-file=" + key.toAbsolutePath(),
                "--peer-trusted-ca-file=" + authority.toAbsolutePath(),
                "--peer-client-cert-auth=true"));
        if (demandOfClients) {
            // As in etcd, an authority alone already demands certificates of clients.
            flags.add("--trusted-ca-file=" + authority.toAbsolutePath());
            flags.add("--client-cert-auth=true");
        }
        return new Tls(true, List.copyOf(flags));
    }

    List<String> flags() {
        return flags;
    }

    String scheme() {
        return on ? "https" : "http";
    }
}
