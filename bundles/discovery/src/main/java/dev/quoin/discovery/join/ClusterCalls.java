package dev.quoin.discovery.join;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.Message;
import dev.quoin.gocompat.net.EtcdUrls;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The joining member's view of the network and of time. One thread uses it. */
public interface ClusterCalls extends AutoCloseable {
    Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /** Makes one call at one endpoint. A refusal, or a failure to connect, is a {@link StatusRuntimeException}. */
    @CanIgnoreReturnValue
    <Q extends Message, R> R call(String endpoint, MethodDescriptor<Q, R> method, Q request)
            throws InterruptedException;

    /** Returns whether something accepts TCP connections at a URL. */
    default boolean accepts(String url) {
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(
                            EtcdUrls.host(url), Integer.parseInt(url.substring(url.lastIndexOf(':') + 1))),
                    (int) CONNECT_TIMEOUT.toMillis());
            return true;
        } catch (IOException | IllegalArgumentException e) {
            return false;
        }
    }

    /** Returns the time of a monotonic clock. */
    default long seconds() {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
    }

    /** Waits between two attempts. */
    default void pause() throws InterruptedException {
        Thread.sleep(1_000);
    }

    @Override
    default void close() {}
}
