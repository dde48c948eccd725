package dev.quoin.endpoint;

import dev.quoin.api.endpoint.MemberUrl;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.common.netty.Gate;
import dev.quoin.endpoint.connection.ConnectionLimit;
import dev.quoin.endpoint.connection.Spool;
import dev.quoin.endpoint.connection.TlsAdmission;
import dev.quoin.endpoint.connection.TransferLimits;
import dev.quoin.endpoint.grpc.GrpcListener;
import dev.quoin.endpoint.http.AccessRules;
import dev.quoin.endpoint.http.HttpDate;
import dev.quoin.endpoint.http.HttpListener;
import dev.quoin.endpoint.http.HttpPipeline;
import dev.quoin.endpoint.http.HttpSite;
import dev.quoin.os.OpenFileLimits;
import io.grpc.Server;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listeners of one member. Opened and closed once, on a thread that may block. */
final class Endpoint implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Endpoint.class);
    /** How long calls in progress may go on after {@link #close} began. */
    private static final int CALLS_END_MILLIS_MAX = 500;

    /** What the client, peer or metrics listeners share among themselves. */
    private record Kind(EventLoopGroup loops, HttpPipeline http, ConnectionLimit connections, TransferLimits limits) {}

    private final EndpointSettings settings;
    private final ListenerContext context;
    private final TlsListeners tls;
    private final ConnectionLimit.Kinds admitted;
    private final EventLoops loops;
    private final TransferLimits clientLimits;
    private final List<Channel> clientChannels = new ArrayList<>();
    private final List<Channel> peerChannels = new ArrayList<>();
    private final List<Server> servers = new ArrayList<>();
    private final List<Channel> channels = new ArrayList<>();
    private final List<Path> sockets = new ArrayList<>();

    private Endpoint(EndpointSettings settings, ListenerContext context, TlsListeners tls) {
        this.settings = settings;
        this.context = context;
        this.tls = tls;
        this.clientLimits = TransferLimits.clients(2 * settings.limits().messageBytesMax(), context.budget());
        this.admitted = ConnectionLimit.of(
                settings.clientConnectionsMax(),
                MemoryShare.CONNECTIONS.bytes(),
                context.budget()::spareHeapBytes,
                OpenFileLimits.ofProcess(),
                context.metering()::meters);
        this.loops = EventLoops.start();
    }

    /** Opens every listener, or none and throws. */
    static Endpoint open(EndpointSettings settings, ListenerContext context) throws EndpointException {
        return open(settings, context, true);
    }

    /** @param peers false leaves the peer listeners to {@link #openPeers} */
    static Endpoint open(EndpointSettings settings, ListenerContext context, boolean peers) throws EndpointException {
        Endpoint endpoint = new Endpoint(settings, context, TlsListeners.open(settings, context.protection()));
        try {
            if (peers) {
                endpoint.openPeers();
            }
            endpoint.openOthers();
            TlsListeners.keepRenewing(settings, endpoint.loops.metrics());
            return endpoint;
        } catch (EndpointException | RuntimeException | LinkageError e) {
            endpoint.close();
            throw e;
        }
    }

    /** Opens the peer listeners, unless they are open. The others are not disturbed. */
    void openPeers() throws EndpointException {
        if (!peerChannels.isEmpty()) {
            return;
        }
        Kind peer =
                kind("peer", loops.peer(), AccessRules.PEERS, admitted.peer(), TransferLimits.peers(context.budget()));
        for (MemberUrl url : settings.peer()) {
            peerChannels.add(listen(url, peer, tls.peer(url, loops), context.peers()));
            LOG.atInfo().addKeyValue("address", url.place()).log("serving peer traffic");
        }
    }

    /** Closes the peer listeners and their connections. The others are not disturbed. */
    void closePeers() {
        peerChannels.forEach(channel -> channel.close().awaitUninterruptibly(CALLS_END_MILLIS_MAX));
        channels.removeAll(peerChannels);
        peerChannels.clear();
        admitted.peer().closeGracefully();
    }

    private void openOthers() throws EndpointException {
        Spool spool = new Spool(
                settings.dataDir(),
                Spool.BYTES_MAX,
                context.budget(),
                admitted.client().meters());
        Kind client = kind("client", loops.client(), settings.access(), admitted.client(), clientLimits.with(spool));
        Kind metrics = kind(
                "metrics",
                loops.metrics(),
                settings.access().forMetrics(),
                admitted.metrics(),
                TransferLimits.clients(clientLimits.bodyBytesMax(), context.budget()));
        boolean split = !settings.clientHttp().isEmpty();
        for (MemberUrl url : settings.client()) {
            TlsAdmission admission = tls.client(url, loops);
            // As in etcd, one address may be listed both with and without TLS: the TLS listener serves both.
            boolean both = url.port() != 0
                    && settings.client().stream()
                            .anyMatch(other -> other.place().equals(url.place()) && other.secure() != url.secure());
            if (admission != null || !both) {
                serve(url, client, !split, admission != null && both ? admission.orPlainText() : admission);
            }
            logClient(url, split ? "grpc" : "grpc+http");
        }
        for (MemberUrl url : settings.clientHttp()) {
            clientChannels.add(listen(url, client, tls.clientHttp(url, loops), null));
            logClient(url, "http");
        }
        for (MemberUrl url : settings.metrics()) {
            listen(url, metrics, tls.metrics(url, loops), null);
            LOG.atInfo().addKeyValue("address", url.place()).log("serving metrics");
        }
    }

    /** The bound addresses of the gRPC listeners. */
    List<SocketAddress> grpcAddresses() {
        List<SocketAddress> addresses = new ArrayList<>();
        servers.forEach(server -> addresses.addAll(server.getListenSockets()));
        return addresses;
    }

    /** The bound addresses of the HTTP-only listeners, in the order peer, client, metrics. */
    List<SocketAddress> httpAddresses() {
        return channels.stream().map(Channel::localAddress).toList();
    }

    /** See {@link EventLoops#whenRead}. */
    CompletableFuture<Void> whenRead() {
        return loops.whenRead();
    }

    /** Makes the connected clients connect again. Their requests in flight go on, and the ports stay open. */
    void reconnectClients() {
        admitted.client().closeGracefully();
    }

    /** Closes the client ports, tells gRPC clients to go elsewhere, and waits for the requests in flight. Returns how many are left. */
    int drain() {
        clientChannels.forEach(channel -> channel.close().awaitUninterruptibly(CALLS_END_MILLIS_MAX));
        servers.forEach(Server::shutdown);
        return clientLimits.drain().await(context.services()::holdsCalls);
    }

    @Override
    public void close() {
        channels.forEach(channel -> channel.close().awaitUninterruptibly(CALLS_END_MILLIS_MAX));
        servers.forEach(Server::shutdown);
        try {
            long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CALLS_END_MILLIS_MAX);
            for (Server server : servers) {
                server.awaitTermination(end - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        // Closes the connections explicitly: an event loop that shuts down while busy leaves them open and unread.
        admitted.endAll();
        // On an open connection this would reset the calls as canceled, and etcd's Go client would repeat the writes
        // among them.
        servers.forEach(Server::shutdownNow);
        loops.close();
        sockets.forEach(Endpoint::delete);
    }

    private Kind kind(
            String listener,
            EventLoopGroup group,
            AccessRules access,
            ConnectionLimit connections,
            TransferLimits unmetered) {
        TransferLimits limits = unmetered.with(connections.meters());
        HttpSite site =
                new HttpSite(listener, context.paths(), access, limits, new HttpDate(System::currentTimeMillis));

        return new Kind(group, new HttpPipeline(site), connections, limits);
    }

    private void serve(MemberUrl url, Kind kind, boolean withHttp, @Nullable TlsAdmission admission)
            throws EndpointException {
        GrpcListener listener = new GrpcListener(
                kind.loops, context.services(), settings.limits(), context.metering(), kind.connections, kind.limits);
        SocketAddress address = prepare(url);
        Server server = listener.server(
                address,
                channels(address, kind, admission != null),
                options(url),
                admission,
                withHttp ? kind.http : null);
        try {
            server.start();
            servers.add(server);
        } catch (IOException e) {
            server.shutdownNow();
            throw refused(url, e);
        }
    }

    private Channel listen(MemberUrl url, Kind kind, @Nullable TlsAdmission admission, @Nullable Gate gate)
            throws EndpointException {
        SocketAddress address = prepare(url);
        try {
            Channel channel = new HttpListener(kind.http, admission, gate, kind.connections)
                    .open(kind.loops, address, channels(address, kind, admission != null), options(url));
            channels.add(channel);
            return channel;
        } catch (IOException e) {
            throw refused(url, e);
        }
    }

    /** Returns the address to bind, after deleting a Unix socket file left by an earlier process. */
    private SocketAddress prepare(MemberUrl url) throws EndpointException {
        if (url.isFile()) {
            Path socket = Path.of(url.place());
            delete(socket);
            sockets.add(socket);
            return UnixDomainSocketAddress.of(socket);
        }
        if (url.port() < 0) {
            throw new EndpointException("URL address does not have the form \"host:port\": " + url);
        }
        return new InetSocketAddress(url.host(), url.port());
    }

    private static void delete(Path socket) {
        try {
            Files.deleteIfExists(socket);
        } catch (IOException e) {
            LOG.warn("cannot delete {}", socket, e);
        }
    }

    private ChannelFactory<ServerChannel> channels(SocketAddress address, Kind kind, boolean tls) {
        return () -> kind.connections.applyTo(
                address instanceof UnixDomainSocketAddress
                        ? new NioServerDomainSocketChannel()
                        : context.sockets().channel(address),
                tls);
    }

    private Map<ChannelOption<Boolean>, Boolean> options(MemberUrl url) {
        return SocketOptions.of(url, settings.reusePort(), settings.reuseAddress());
    }

    private static EndpointException refused(MemberUrl url, IOException cause) {
        Throwable reason = cause;
        while (reason.getCause() != null) {
            reason = reason.getCause();
        }
        String text = String.valueOf(reason.getMessage());
        String why = text.contains("already in use") ? "address already in use" : text;
        return new EndpointException(
                "listen " + (url.isFile() ? "unix " : "tcp ") + url.place() + ": bind: " + why, cause);
    }

    private static void logClient(MemberUrl url, String traffic) {
        LOG.atInfo()
                .addKeyValue("traffic", traffic)
                .addKeyValue("address", url.place())
                .log(
                        url.secure()
                                ? "serving client traffic securely"
                                : "serving client traffic insecurely; this is strongly discouraged!");
    }
}
