package dev.quoin.launcher.process;

import java.security.Security;

/** Go keeps no DNS answers. The JVM keeps them for 30 s and failures for 10 s, and so finds a re-created pod late. */
public final class DnsCache {
    private static final String SECONDS = "1";

    private DnsCache() {}

    /**
     * Makes the JVM keep answers and failures for one second, unless its options give other times. Call it before the
     * first name is resolved. The options alone are not enough, because the JDK's file {@code java.security} overrides
     * the one for failures.
     */
    public static void shorten() {
        Security.setProperty("networkaddress.cache.ttl", System.getProperty("sun.net.inetaddr.ttl", SECONDS));
        Security.setProperty(
                "networkaddress.cache.negative.ttl", System.getProperty("sun.net.inetaddr.negative.ttl", SECONDS));
    }
}
