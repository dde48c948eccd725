package dev.quoin.client.transport;

import java.time.Duration;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Where and how a channel connects.
 *
 * @param host a name, an IP address, or the path of a Unix socket
 * @param port the TCP port, or {@link #UNIX}
 * @param tls null for a plaintext connection
 * @param proxyVariables the variables among which {@code HTTPS_PROXY} and {@code NO_PROXY} are looked up
 * @param firstAddress which of the name's addresses is tried first, modulo their number
 */
public record ChannelSettings(
        String host,
        int port,
        @Nullable Tls tls,
        Map<String, String> proxyVariables,
        KeepAlive keepAlive,
        int maxReceiveBytes,
        int firstAddress) {
    /** The port of a Unix socket. */
    public static final int UNIX = -1;

    /** The server's certificate is verified against {@code serverName}, or against the host if that is null. */
    public record Tls(SSLContext context, @Nullable String serverName) {}

    /** The settings of HTTP/2 pings. A {@code time} of zero turns them off. */
    public record KeepAlive(Duration time, Duration timeout, boolean withoutCalls) {}
}
