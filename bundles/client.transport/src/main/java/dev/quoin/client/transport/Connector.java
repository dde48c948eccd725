package dev.quoin.client.transport;

import java.util.function.Function;

/**
 * Opens gRPC channels on one event loop.
 *
 * @param <C> gRPC's {@code ManagedChannel}, or a channel of the bridge
 */
public interface Connector<C> {
    /**
     * Returns a channel that connects when it is first used.
     *
     * @throws IllegalArgumentException if the proxy variables are invalid
     */
    C open(ChannelSettings settings);

    /** Whether the calling thread is the event loop, which must not wait for a channel. */
    boolean inEventLoop();

    /** Stops the event loop, and waits for its end unless the calling thread is the event loop. */
    void close(int secondsMax) throws InterruptedException;

    /** Returns this connector with an adapter around each channel that it opens. */
    default <D> Connector<D> map(Function<C, D> adapter) {
        Connector<C> original = this;
        return new Connector<>() {
            @Override
            public D open(ChannelSettings settings) {
                return adapter.apply(original.open(settings));
            }

            @Override
            public boolean inEventLoop() {
                return original.inEventLoop();
            }

            @Override
            public void close(int secondsMax) throws InterruptedException {
                original.close(secondsMax);
            }
        };
    }
}
