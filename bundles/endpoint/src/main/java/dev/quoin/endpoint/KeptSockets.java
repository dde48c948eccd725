package dev.quoin.endpoint;

import dev.quoin.api.endpoint.ServiceRoles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/**
 * Keeps the listening sockets open while this bundle is replaced together with a library, so that new connections wait
 * in the backlog instead of being refused. The code that performs the update holds the sockets in a map service, which
 * uses only JDK types because any other class may be replaced too.
 */
@Component(service = KeptSockets.class)
public final class KeptSockets {

    @Reference(
            target = "(quoin.role=" + ServiceRoles.LISTENING_SOCKETS + ")",
            cardinality = ReferenceCardinality.OPTIONAL,
            policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable ConcurrentMap<SocketAddress, ServerSocketChannel> keeper;

    public KeptSockets() {}

    KeptSockets(ConcurrentMap<SocketAddress, ServerSocketChannel> keeper) {
        this.keeper = keeper;
    }

    /** A channel on the socket that was kept for an address, or else on a new socket. */
    LastingChannel channel(SocketAddress address) {
        return new LastingChannel(socket(address), socket -> keep(address, socket));
    }

    private ServerSocketChannel socket(SocketAddress address) {
        ConcurrentMap<SocketAddress, ServerSocketChannel> present = keeper;
        ServerSocketChannel kept = present == null ? null : present.remove(address);
        try {
            return kept == null ? ServerSocketChannel.open() : kept;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean keep(SocketAddress address, ServerSocketChannel socket) {
        ConcurrentMap<SocketAddress, ServerSocketChannel> present = keeper;
        return present != null && present.putIfAbsent(address, socket) == null;
    }
}
