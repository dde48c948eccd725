package dev.quoin.console;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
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

    // Each flag has its default after an equals sign, unless that is empty or false. The retention is among the
    // settings only if it was
    // given, and even 0 then replaces the default of the store.
    private static final String ALWAYS = """
            compatibility-level heartbeat-interval=100 election-timeout=1000 max-learners=1
            quota-backend-bytes=0 max-request-bytes=1572864 max-txn-ops=128 auto-compaction-mode=periodic auto-compaction-retention
            auth-token=simple auth-token-ttl=300 bcrypt-cost=10 auth-audit-log oidc-issuers authenticator-allow-root
            encryption-key-file peer-ca-key-file cipher-suites tls-min-version=TLS1.2 tls-max-version cors
            required-filters deploy-public-keys deploy-cluster-name deploy-optional enable-v2 v2-quota-bytes=0 enable-console
            """;
    private static final String CLIENT_TLS = """
            auto-tls cert-file key-file trusted-ca-file client-cert-auth client-crl-file client-cert-allowed-cn
            client-cert-allowed-hostname
            """;
    private static final String PEER_TLS = """
            peer-auto-tls peer-cert-file peer-key-file peer-client-cert-file peer-client-key-file peer-trusted-ca-file
            peer-client-cert-auth peer-crl-file peer-cert-allowed-cn peer-cert-allowed-hostname peer-skip-client-san-verification
            """;

    /** @param settings the configurations of the member, its endpoint and its encryption */
    static SharedFlags of(Map<String, ?> settings) {
        return new SharedFlags(flags(ALWAYS, settings), flags(CLIENT_TLS, settings), flags(PEER_TLS, settings));
    }

    Response response() {
        return Response.json(200, Map.of("always", always, "clientTls", clientTls, "peerTls", peerTls));
    }

    private static List<String> flags(String table, Map<String, ?> settings) {
        List<String> flags = new ArrayList<>();
        for (String entry : table.strip().split("\\s+", -1)) {
            String name = entry.split("=", 2)[0];
            String value = text(settings.get(name));
            if (!value.isEmpty() && !value.equals("false") && !entry.equals(name + "=" + value)) {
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
