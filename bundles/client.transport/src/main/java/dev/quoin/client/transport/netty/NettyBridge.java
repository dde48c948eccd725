package dev.quoin.client.transport.netty;

import dev.quoin.client.transport.Connector;
import dev.quoin.client.transport.bridge.Bridge;
import dev.quoin.client.transport.bridge.BridgeBuilder;
import dev.quoin.client.transport.bridge.BridgeChannel;
import dev.quoin.client.transport.bridge.TlsSettings;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.util.concurrent.ConcurrentSkipListIntObjMultimap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;

/** gRPC's Netty transport behind the bridge. The client creates the relocated copy of this class by its name. */
public final class NettyBridge implements Bridge {
    static {
        // The finalizer of Netty's default allocator needs these classes, and a stopped web application can load none.
        var unused = new ConcurrentSkipListIntObjMultimap<>(-1).iterator();
    }

    @Override
    public Connector<BridgeChannel> connector(ThreadFactory threads, Executor blocking, Executor callbacks) {
        return new NettyConnector(threads, blocking, callbacks).map(GrpcChannel::new);
    }

    @Override
    public BridgeBuilder forAddress(String host, int port) {
        return new GrpcBuilder(NettyChannelBuilder.forAddress(host, port));
    }

    @Override
    public BridgeBuilder forTarget(String target) {
        return new GrpcBuilder(NettyChannelBuilder.forTarget(target));
    }

    @Override
    public BridgeBuilder forTarget(String target, TlsSettings tls) {
        TlsChannelCredentials.Builder credentials = TlsChannelCredentials.newBuilder();
        try {
            if (tls.keyManagers() != null) {
                credentials = credentials.keyManager(tls.keyManagers().toArray(KeyManager[]::new));
            } else if (tls.privateKey() != null) {
                credentials =
                        credentials.keyManager(tls.certificateChain(), tls.privateKey(), tls.privateKeyPassword());
            }
            if (tls.trustManagers() != null) {
                credentials = credentials.trustManager(tls.trustManagers().toArray(TrustManager[]::new));
            } else if (tls.rootCertificates() != null) {
                credentials = credentials.trustManager(tls.rootCertificates());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new GrpcBuilder(NettyChannelBuilder.forTarget(target, credentials.build()));
    }
}
