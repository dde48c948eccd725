package dev.quoin.endpoint.tls;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/** Formats a connection's remote address as Go does. */
public final class RemoteAddress {
    private RemoteAddress() {}

    /** {@code host:port}, with an IPv6 address in brackets; {@code @} for a Unix socket. */
    public static String text(SocketAddress remote) {
        if (!(remote instanceof InetSocketAddress address)) {
            return "@";
        }
        InetAddress ip = address.getAddress();
        String host = ip == null ? address.getHostString() : ip.getHostAddress();
        return (host.indexOf(':') < 0 ? host : '[' + host + ']') + ':' + address.getPort();
    }
}
