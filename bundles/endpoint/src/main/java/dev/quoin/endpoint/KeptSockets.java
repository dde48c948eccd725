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
 * Sockets that go on listening while this bundle is replaced together with a library: who connects meanwhile waits for a
 * moment, where it would be refused and come back when it likes. Whoever replaces them offers to keep the sockets, in types of the
 * JDK, because any other class may be replaced too.
 */
@Component(service = KeptSockets.class)
public final class KeptSockets {

    @Reference(
            target = "(quoin.role=" + ServiceRoles.LISTENING_SOCKETS + ")",
            cardinality = ReferenceCardinality.OPTIONAL,
            policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable ConcurrentMap<SocketAddress, ServerSocketChannel> keeper;

    /** Wires. */
    public KeptSockets() {}

    KeptSockets(ConcurrentMap<SocketAddress, ServerSocketChannel> keeper) {
        this.keeper = keeper;
    }

    /** A channel for an address: on the socket that was kept for it, else on a new one. */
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
