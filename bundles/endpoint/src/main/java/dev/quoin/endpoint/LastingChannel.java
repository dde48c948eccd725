package dev.quoin.endpoint;

import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.SocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.function.Predicate;

/** A server channel that can adopt a bound socket, and can hand its socket on instead of closing it. */
final class LastingChannel extends NioServerSocketChannel {

    private final Predicate<ServerSocketChannel> keeper;
    private volatile boolean handedOn;

    /** @param keeper is offered the socket on close, and returns true if it takes it over */
    LastingChannel(ServerSocketChannel socket, Predicate<ServerSocketChannel> keeper) {
        super(socket);
        this.keeper = keeper;
    }

    @Override
    public boolean isOpen() {
        return !handedOn && super.isOpen();
    }

    @Override
    protected void doBind(SocketAddress address) throws Exception {
        if (javaChannel().getLocalAddress() == null) {
            super.doBind(address);
        }
    }

    @Override
    protected void doClose() throws Exception {
        // Deregisters first, or this event loop would keep accepting connections that it is about to close.
        doDeregister();
        handedOn = keeper.test(javaChannel());
        if (!handedOn) {
            super.doClose();
        }
    }
}
