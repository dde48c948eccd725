package dev.quoin.settings;

import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.Quoted;
import dev.quoin.settings.flags.Constraints;
import dev.quoin.settings.flags.Protections;
import dev.quoin.settings.flags.Settings;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The checks of a configuration that go beyond the spelling of one value. */
final class Rules {
    private static final int VALUES_MIB_MIN = 2;
    private static final int VALUES_MIB_MAX = 1024;

    @FunctionalInterface
    private interface Check {
        void run() throws FlagValueException;
    }

    private final Settings settings;
    private final Map<String, Object> values;
    private final List<String> violations = new ArrayList<>();

    private boolean unprotected;

    /** {@code settings} has those of the values that are flags of {@code bin/etcd} and could be read. */
    Rules(Settings settings, Map<String, Object> values) {
        this.settings = settings;
        this.values = values;
    }

    /** Each begins with the keys that it concerns. */
    List<String> violations(String pid) {
        switch (pid) {
            case Schema.MEMBER -> member();
            case Schema.ENDPOINT -> endpoint();
            case Schema.MVCC -> values.forEach((key, value) -> check(key, () -> valueMemory(value)));
            default -> {}
        }
        return violations;
    }

    /** Whether one of the violations leaves a port without a protection that was asked for. */
    boolean unprotected() {
        return unprotected;
    }

    private void member() {
        if (!settings.isExplicit("initial-cluster")) {
            settings.clear("initial-cluster");
        }
        Constraints constraints = new Constraints(settings);
        check(
                "initial-cluster(-state)?|members|force-new-cluster|join|discovery(-srv|-endpoints|-token)?",
                constraints::bootstrap);
        check("heartbeat-interval|election-timeout", constraints::timing);
        check("auto-compaction-mode", constraints::compaction);
        check("feature-gates|.*lease-checkpoint.*", constraints::leaseCheckpoints);
        check("compact-hash-check-time", constraints::compactionHashes);
        check("(enable-)?distributed-tracing(-address|-sampling-rate)?", constraints::tracing);
        check("enable-v2|v2-deprecation", constraints::v2Api);
    }

    private void endpoint() {
        Constraints constraints = new Constraints(settings);
        check("listen-.*", constraints::listeners);
        Protections protections = new Protections(settings);
        int before = violations.size();
        check("tls-.*|cipher-suites", constraints::tlsVersions);
        check("listen-client-.*|client-c.*|(cert|trusted-ca)-file|auto-tls", () -> protections.clients(false));
        check("listen-peer-urls|peer-(client-cert-auth|crl-file|cert-allowed-.*)", protections::peers);
        unprotected = violations.size() > before;
        check("listen-client-.*|cert-file|key-file", () -> certificate("", "client", "client-http"));
        if (settings.hasPeerCa()) {
            check("peer-.*", constraints::peerCaKeyFile);
        } else {
            check("listen-peer-urls|peer-cert-file|peer-key-file", () -> certificate("peer-", "peer"));
        }
        for (String key : settings.explicit()) {
            if (key.endsWith("-file")) {
                check(key, () -> readable(settings.text(key)));
            }
        }
    }

    /** A listener that cannot be opened would take the others, and {@code /readyz}, with it. */
    private void certificate(String prefix, String... listeners) throws FlagValueException {
        boolean certificate = !settings.text(prefix + "cert-file").isEmpty();
        if (certificate == settings.text(prefix + "key-file").isEmpty()) {
            throw new FlagValueException(prefix + "cert-file and " + prefix + "key-file must both be set");
        }
        for (String listener : listeners) {
            for (String url : settings.list("listen-" + listener + "-urls")) {
                if (url.matches("(https|unixs):.*") && !certificate && !settings.isOn(prefix + "auto-tls")) {
                    throw new FlagValueException(url + " needs " + prefix + "cert-file and " + prefix + "key-file, or "
                            + prefix + "auto-tls");
                }
            }
        }
    }

    private static void readable(String file) throws FlagValueException {
        if (!file.isEmpty() && !new File(file).canRead()) {
            throw new FlagValueException("cannot read " + Quoted.text(file)
                    + "; check that the file exists, and that the member's user may read it");
        }
    }

    private static void valueMemory(Object value) throws FlagValueException {
        if (value instanceof Long mebibytes && (mebibytes < VALUES_MIB_MIN || mebibytes > VALUES_MIB_MAX)) {
            throw new FlagValueException(
                    "expected " + VALUES_MIB_MIN + " to " + VALUES_MIB_MAX + " MiB, got " + mebibytes);
        }
    }

    /** {@code keys} is a regular expression. */
    private void check(String keys, Check check) {
        try {
            check.run();
        } catch (FlagValueException e) {
            String concerned =
                    values.keySet().stream().filter(key -> key.matches(keys)).collect(Collectors.joining(", "));
            violations.add(concerned + ": " + String.valueOf(e.getMessage()).replaceAll("(^| )--", "$1"));
        }
    }
}
