package dev.quoin.client.transport;

/**
 * Opens gRPC channels on one event loop.
 *
 * @param <C> gRPC's {@code ManagedChannel}, or its relocated copy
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
}
