package dev.quoin.client.transport.bridge;

import java.net.SocketAddress;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The public attributes that gRPC gives a connection. */
public record ConnectionAttributes(
        @Nullable SocketAddress remote,
        @Nullable SocketAddress local,
        @Nullable SSLSession session) {}
