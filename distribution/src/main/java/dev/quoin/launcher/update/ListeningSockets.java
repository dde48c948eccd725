package dev.quoin.launcher.update;

import dev.quoin.api.endpoint.ServiceRoles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;

/**
 * Holds the endpoint's listening sockets while the endpoint is replaced, so that the kernel queues new connections
 * until it is back. The endpoint puts its sockets into, and takes them from, a {@link ConcurrentMap} service with the
 * {@code quoin.role} {@code listening-sockets}.
 */
final class ListeningSockets implements AutoCloseable {
    private final ConcurrentMap<SocketAddress, ServerSocketChannel> kept = new ConcurrentHashMap<>();
    private final ServiceRegistration<?> offer;

    ListeningSockets(BundleContext context) {
        offer = context.registerService(
                ConcurrentMap.class.getName(),
                kept,
                FrameworkUtil.asDictionary(Map.of(ServiceRoles.PROPERTY, ServiceRoles.LISTENING_SOCKETS)));
    }

    /** Closes the sockets that no endpoint took back. An endpoint that starts later opens its own. */
    @Override
    public void close() {
        try {
            // Closes each socket before removing it, so that an endpoint that misses it can bind the address at once.
            kept.keySet()
                    .forEach(address -> kept.computeIfPresent(address, (same, socket) -> {
                        closed(socket);
                        return null;
                    }));
        } finally {
            // Otherwise an endpoint would hand its sockets to this map at its next close, and they would stay open.
            offer.unregister();
        }
    }

    private static void closed(ServerSocketChannel socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
