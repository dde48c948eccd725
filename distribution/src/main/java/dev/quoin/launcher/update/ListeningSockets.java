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
 * Keeps the endpoint's listening sockets while the endpoint itself is replaced: the system takes connections meanwhile, and they
 * are served when it is back. While this is open, the endpoint finds a {@link ConcurrentMap} with the {@code quoin.role}
 * {@code listening-sockets}; it puts its sockets there and takes them from there.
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

    /** Closes what was not taken back: nobody would answer there. An endpoint that comes later opens its own. */
    @Override
    public void close() {
        try {
            // Closed before it is gone from the map, so that whoever does not find it there can listen at once.
            kept.keySet()
                    .forEach(address -> kept.computeIfPresent(address, (same, socket) -> {
                        closed(socket);
                        return null;
                    }));
        } finally {
            // An endpoint that still found the map would leave its ports open in it at its next close.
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
