package dev.quoin.launcher.process;

import dev.quoin.gocompat.pem.Certificates;

/** Settings of the whole JVM that make its TLS and proxies behave as Go's do. {@code QUOIN_JAVA_OPTS} overrides them. */
public final class NetworkDefaults {
    private NetworkDefaults() {}

    /** Before the first connection is made. */
    public static void apply() {
        // The JDK refuses a client that names the server etcd_1. A listener has one certificate, and needs no name.
        System.getProperties().putIfAbsent("jdk.tls.server.disableExtensions", "server_name");
        // Go sends the password of HTTPS_PROXY when it opens a tunnel.
        System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
        Certificates.acceptInHandshakes();
    }
}
