package dev.quoin.client.transport.bridge;

import dev.quoin.client.transport.Connector;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/** The entry to one copy of gRPC's Netty transport. */
public interface Bridge {
    /** Names are looked up on {@code blocking}, and the listeners of calls run on {@code callbacks}. */
    Connector<BridgeChannel> connector(ThreadFactory threads, Executor blocking, Executor callbacks);

    BridgeBuilder forAddress(String host, int port);

    BridgeBuilder forTarget(String target);

    BridgeBuilder forTarget(String target, TlsSettings tls);
}
