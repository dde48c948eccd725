package dev.quoin.console;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The flags of this member that a new member needs too. They name files, and hold no secret.
 *
 * @param always the flags that should be the same on all members
 * @param clientTls the flags for an {@code https} client URL
 * @param peerTls the flags for an {@code https} peer URL
 */
record SharedFlags(List<String> always, List<String> clientTls, List<String> peerTls) {

    private static final String ALWAYS = "compatibility-level quota-backend-bytes auto-compaction-mode"
            + " auto-compaction-retention auth-token oidc-issuers authenticator-allow-root peer-ca-key-file enable-v2"
            + " enable-console";
    private static final String CLIENT_TLS =
            "auto-tls cert-file key-file trusted-ca-file client-cert-auth client-crl-file"
                    + " client-cert-allowed-cn client-cert-allowed-hostname";
    private static final String PEER_TLS = "peer-auto-tls peer-cert-file peer-key-file peer-client-cert-file"
            + " peer-client-key-file peer-trusted-ca-file peer-client-cert-auth peer-crl-file peer-cert-allowed-cn"
            + " peer-cert-allowed-hostname peer-skip-client-san-verification";

    /** The defaults of all these flags. */
    private static final Set<String> DEFAULTS = Set.of("", "0", "false", "simple", "periodic");

    /** @param settings the effective configurations of the member and its endpoint */
    static SharedFlags of(Map<String, ?> settings) {
        return new SharedFlags(flags(ALWAYS, settings), flags(CLIENT_TLS, settings), flags(PEER_TLS, settings));
    }

    Response response() {
        return Response.json(200, Map.of("always", always, "clientTls", clientTls, "peerTls", peerTls));
    }

    private static List<String> flags(String names, Map<String, ?> settings) {
        List<String> flags = new ArrayList<>();
        for (String name : names.split(" ", -1)) {
            String value = text(settings.get(name));
            if (!DEFAULTS.contains(value)) {
                flags.add("--" + name + (value.equals("true") ? "" : "=" + value));
            }
        }
        return List.copyOf(flags);
    }

    private static String text(@Nullable Object value) {
        if (value instanceof String[] parts) {
            return String.join(",", parts);
        }
        if (value instanceof Collection<?> parts) {
            return parts.stream().map(String::valueOf).collect(Collectors.joining(","));
        }
        return value == null ? "" : value.toString();
    }
}
