package dev.quoin.settings.flags;

import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.net.EtcdUrls;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The flags that keep strangers out. Other settings may be dropped with a warning, as etcd drops them. A protection that was asked
 * for is in force, or the member does not serve.
 */
public final class Protections {
    private static final String GROUP = "Security";

    /** The flags of {@link #GROUP} without which a member is no less safe. */
    private static final Set<String> LOOSENING =
            Set.of("cors", "peer-skip-client-san-verification", "self-signed-cert-validity");

    private static final Set<String> IN_OTHER_GROUPS = Set.of(
            "ca-file",
            "peer-ca-file",
            "peer-ca-key-file",
            "encryption-key-file",
            "discovery-cacert",
            "discovery-insecure-transport",
            "join-cacert",
            "auth-audit-log",
            "required-filters",
            "deploy-public-keys");

    private final Settings settings;

    public Protections(Settings settings) {
        this.settings = settings;
    }

    public static boolean includes(Flag flag) {
        return IN_OTHER_GROUPS.contains(flag.name())
                || (flag.group().equals(GROUP)
                        && flag.status() == Flag.Status.SUPPORTED
                        && !LOOSENING.contains(flag.name()));
    }

    /** Whether a value of a flag asks for a protection. A default asks for none, so a file may list all keys. */
    public static boolean asks(Flag flag, Object value) {
        try {
            return includes(flag)
                    && !value.equals("")
                    && !value.equals(List.of())
                    && !value.equals(flag.parse(flag.defaultAt(Level.DEFAULT)))
                    && !value.equals(List.of("*"));
        } catch (FlagValueException e) {
            throw new IllegalStateException("default of " + flag.name(), e);
        }
    }

    /** As {@link #asks}, for a value as it was written. One that cannot be read counts, unless it plainly says no. */
    public static boolean asksInText(Flag flag, String text) {
        try {
            return asks(flag, flag.parse(text.strip()));
        } catch (FlagValueException e) {
            return includes(flag) && !text.strip().matches("(?i)|false|no|off");
        }
    }

    /**
     * Refuses settings with which the client ports would lack a protection that they name.
     *
     * @param dials whether the certificate and the CAs also serve for connections to members, as in the v2 proxy
     */
    public void clients(boolean dials) throws FlagValueException {
        List<String> checks = List.of(
                "client-cert-auth", "client-crl-file", "client-cert-allowed-cn", "client-cert-allowed-hostname");
        if (!hasTls("listen-client-urls", "listen-client-http-urls", "listen-metrics-urls")) {
            String remedy = "has no effect, because no client URL uses TLS; write https:// in --listen-client-urls";
            refuse(checks, remedy);
            refuse(dials ? List.of() : List.of("trusted-ca-file", "ca-file", "cert-file", "auto-tls"), remedy);
        }
        requireAuthority("", checks);
    }

    /**
     * Refuses settings with which the peer port would lack a protection that they name. A member with a plain peer port may have a
     * certificate and CAs: it needs them to reach the others while a running cluster changes to TLS.
     */
    public void peers() throws FlagValueException {
        // With that file, every peer URL has TLS and an authority.
        if (settings.list("listen-peer-urls").isEmpty() || settings.hasPeerCa()) {
            return;
        }
        if (!hasTls("listen-peer-urls")) {
            refuse(
                    List.of("peer-client-cert-auth", "peer-crl-file"),
                    "has no effect, because no peer URL uses TLS; write https:// in --listen-peer-urls");
        }
        requireAuthority(
                "peer-",
                List.of(
                        "peer-client-cert-auth",
                        "peer-crl-file",
                        "peer-cert-allowed-cn",
                        "peer-cert-allowed-hostname"));
    }

    /** Whether a flag would add nothing: a peer port with TLS and a CA file demands certificates by itself. */
    public boolean isImplied(Flag flag) {
        return flag.name().equals("peer-client-cert-auth")
                && hasTls("listen-peer-urls")
                && isAsked("peer-trusted-ca-file");
    }

    /** Without a CA, etcd checks no certificate, or accepts any that a public authority has issued. */
    private void requireAuthority(String prefix, List<String> checks) throws FlagValueException {
        if (!isAsked(prefix + "trusted-ca-file") && !isAsked(prefix + "ca-file")) {
            refuse(
                    checks,
                    "needs the authority whose certificates are accepted; "
                            + (settings.level() == Level.V3_3 && prefix.isEmpty()
                                    ? "set --trusted-ca-file and --client-cert-auth"
                                    : "set --" + prefix + "trusted-ca-file"));
        }
    }

    private void refuse(List<String> flags, String reason) throws FlagValueException {
        for (String flag : flags) {
            if (isAsked(flag)) {
                throw new FlagValueException("--" + flag + " " + reason + ", or remove --" + flag);
            }
        }
    }

    private boolean isAsked(String name) {
        return asks(settings.table().get(name), settings.value(name));
    }

    private boolean hasTls(String... urlFlags) {
        return Stream.of(urlFlags)
                .flatMap(flag -> settings.list(flag).stream())
                .map(EtcdUrls::scheme)
                .anyMatch(Set.of("https", "unixs")::contains);
    }
}
