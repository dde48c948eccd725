package dev.quoin.launcher.process;

import dev.quoin.gocompat.pem.Certificates;
import java.security.Security;

/** Settings of the whole JVM that make its DNS and TLS behave as Go's do. {@code QUOIN_JAVA_OPTS} overrides them. */
public final class NetworkDefaults {
    /** Go keeps no DNS answers. The JVM keeps them for 30 s and failures for 10 s, and finds a re-created pod late. */
    private static final String DNS_CACHE_SECONDS = "1";

    private NetworkDefaults() {}

    /** Before the first name is resolved. */
    public static void apply() {
        Security.setProperty("networkaddress.cache.ttl", System.getProperty("sun.net.inetaddr.ttl", DNS_CACHE_SECONDS));
        Security.setProperty(
                "networkaddress.cache.negative.ttl",
                System.getProperty("sun.net.inetaddr.negative.ttl", DNS_CACHE_SECONDS));
        // The JDK refuses a client that names the server etcd_1. A listener has one certificate, and needs no name.
        System.getProperties().putIfAbsent("jdk.tls.server.disableExtensions", "server_name");
        // Go sends the password of HTTPS_PROXY when it opens a tunnel.
        System.getProperties().putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
        Certificates.acceptInHandshakes();
    }
}
