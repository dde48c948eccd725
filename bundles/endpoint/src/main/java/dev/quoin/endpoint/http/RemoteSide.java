package dev.quoin.endpoint.http;

import dev.quoin.endpoint.tls.ClientCertificates;
import dev.quoin.endpoint.tls.RemoteAddress;
import io.netty.channel.Channel;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Who is at the other end of a connection. It is worked out at the first request. Confined to the connection's event loop. */
final class RemoteSide {
    private final String listener;
    private final Channel channel;
    private final @Nullable SSLSession session;
    private @Nullable String address;
    private @Nullable String commonName;

    RemoteSide(String listener, Channel channel, @Nullable SSLSession session) {
        this.listener = listener;
        this.channel = channel;
        this.session = session;
    }

    /** {@code host:port}, as Go writes it. */
    String address() {
        if (address == null) {
            address = RemoteAddress.text(channel.remoteAddress());
        }
        return address;
    }

    /** The name in the verified certificate; empty if there is none. */
    String commonName() {
        if (commonName == null) {
            commonName = listener.equals("peer")
                    ? ClientCertificates.peerName(session)
                    : ClientCertificates.commonName(session);
        }
        return commonName;
    }
}
