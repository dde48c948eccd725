package dev.quoin.launcher.proxy;

import dev.quoin.gocompat.flags.Quoted;
import dev.quoin.launcher.flags.Refusal;
import java.util.List;
import java.util.Map;

/** The configuration of the endpoint that serves {@code etcd grpc-proxy}, checked as etcd checks it. */
final class GrpcProxyListener {
    /** gRPC's default limit of 4 MiB, which etcd's proxy keeps, less what the endpoint adds to this setting. */
    private static final long REQUEST_BYTES = (4 << 20) - (512 << 10);

    private GrpcProxyListener() {}

    static Map<String, Object> configuration(CommandFlags flags) throws Refusal {
        checkTls(flags);
        boolean certificate = !flags.text("cert-file").isEmpty();
        boolean selfSigned = !certificate && flags.value("auto-tls").equals(true);
        String address = flags.text("listen-addr");
        if (!address.matches("[^/]*:\\d+")) {
            throw refusal("listen tcp: address " + address + ": expected host:port");
        }
        Map<String, Object> endpoint = flags.configuration("endpoint");
        endpoint.put("auto-tls", selfSigned);
        endpoint.put(
                "listen-client-urls",
                (certificate || selfSigned ? "https://" : "http://")
                        + (address.startsWith(":") ? "0.0.0.0" : "")
                        + address);
        endpoint.put("listen-peer-urls", "");
        endpoint.put("listen-metrics-urls", flags.text("metrics-addr"));
        endpoint.put("cipher-suites", flags.value("listen-cipher-suites"));
        endpoint.put("max-request-bytes", Math.max(REQUEST_BYTES, (Long) flags.value("max-send-bytes")));
        return endpoint;
    }

    private static void checkTls(CommandFlags flags) throws Refusal {
        String cert = flags.text("cert-file");
        String key = flags.text("key-file");
        if (cert.isEmpty() != key.isEmpty()
                || (cert.isEmpty() && !flags.text("trusted-ca-file").isEmpty())) {
            throw refusal("KeyFile and CertFile must both be present[key: " + key + ", cert: " + cert + "]");
        }
        if (!flags.text("client-crl-file").isEmpty()
                && flags.text("trusted-ca-file").isEmpty()) {
            throw refusal("--client-crl-file needs the authority whose certificates are accepted;"
                    + " set --trusted-ca-file, or remove --client-crl-file");
        }
        if (flags.value("auto-tls").equals(true)
                && flags.value("self-signed-cert-validity").equals(0L)) {
            throw refusal("selfSignedCertValidity is invalid,it should be greater than 0");
        }
        for (String flag : List.of("tls-min-version", "tls-max-version")) {
            if (!List.of("", "TLS1.2", "TLS1.3").contains(flags.text(flag))) {
                throw refusal(flag + " is invalid: unexpected TLS version " + Quoted.text(flags.text(flag))
                        + " (must be one of: TLS1.2, TLS1.3)");
            }
        }
        String min = flags.text("tls-min-version");
        String max = flags.text("tls-max-version");
        if (!max.isEmpty() && min.compareTo(max) > 0) {
            throw refusal("min version (" + min + ") is greater than max version (" + max + ")");
        }
        if (min.equals("TLS1.3") && !flags.text("listen-cipher-suites").isEmpty()) {
            throw refusal("cipher suites cannot be configured when only TLS1.3 is enabled");
        }
    }

    private static Refusal refusal(String reason) {
        return new Refusal(Refusal.Form.RAW, reason);
    }
}
