package dev.quoin.client.shaded;

import dev.quoin.client.transport.Connector;
import dev.quoin.client.transport.bridge.Bridge;
import io.grpc.ManagedChannel;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/** Finds the shaded transport, and opens channels of the application's gRPC API with it. */
public final class ShadedTransport {
    private static final Optional<Bridge> BRIDGE = load();

    private ShadedTransport() {}

    /** Returns the shaded transport if it is on the class path. */
    public static Optional<Bridge> find() {
        return BRIDGE;
    }

    public static Connector<ManagedChannel> connector(
            Bridge bridge, ThreadFactory threads, Executor blocking, Executor callbacks) {
        return bridge.connector(threads, blocking, callbacks).map(channel -> new ChannelAdapter(channel, List.of()));
    }

    private static Optional<Bridge> load() {
        try {
            Object transport = Class.forName("dev.quoin.shaded.transport.NettyBridge")
                    .getConstructor()
                    .newInstance();
            // With boot delegation, a bundle may see the transport of another copy of the client.
            return transport instanceof Bridge bridge ? Optional.of(bridge) : Optional.empty();
        } catch (ClassNotFoundException e) {
            return Optional.empty();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the shaded jar of dev.quoin:client.transport is damaged", e);
        }
    }
}
