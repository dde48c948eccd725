package dev.quoin.peer.http;

import dev.quoin.api.endpoint.MemberUrl;
import dev.quoin.api.peer.LocalPeer;
import dev.quoin.api.peertls.PeerTlsPolicy;
import dev.quoin.common.netty.Gate;
import dev.quoin.gocompat.net.Address;
import dev.quoin.gocompat.net.ProxyRules;
import dev.quoin.gocompat.net.ProxyRules.Proxy;
import dev.quoin.gocompat.netty.ProxyHandlers;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * Opens HTTP/1.1 connections. Resolves names and reads certificates off the event loops, and tries each address of a
 * host in order. {@link PeerTlsPolicy#mode} says whether a URL without TLS in its scheme gets TLS all the same.
 */
public final class Dialer {
    private static final int HANDSHAKE_SECONDS_MAX = 10;
    private static final int HEAD_BYTES_MAX = 64 << 10;
    private static final int CHUNK_BYTES_MAX = 64 << 10;
    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;
    private static final String NO_TLS = "it answers without TLS, which this member requires; give it the same"
            + " --peer-ca-key-file, or see peer-ca.md";

    private final PeerLoops loops;
    private final TlsSource tls;
    private final Gate gate;
    private final ProxyRules proxies;
    private final InjectedDelays delays;

    public Dialer(PeerLoops loops, TlsSource tls, Gate gate, ProxyRules proxies) {
        this(loops, tls, gate, proxies, new InjectedDelays());
    }

    public Dialer(PeerLoops loops, TlsSource tls, Gate gate, ProxyRules proxies, InjectedDelays delays) {
        this.delays = delays;
        this.proxies = proxies;
        this.loops = loops;
        this.tls = tls;
        this.gate = gate;
    }

    /** How long a member waits for a TCP connection, as in etcd. The TLS handshake has its own limit. */
    public static long timeoutMillis(LocalPeer local) {
        return 1_000 + local.electionMillis();
    }

    public PeerLoops loops() {
        return loops;
    }

    /** Whether a connection to this URL begins with a TLS handshake. */
    boolean triesTls(MemberUrl url) {
        return url.secure() || tls.mode() != PeerTlsPolicy.Mode.BY_SCHEME;
    }

    /**
     * Opens a connection. The future completes on the connection's event loop, or fails on any thread with an
     * {@link IOException} in etcd's wording.
     */
    public CompletableFuture<Channel> dial(MemberUrl url, long timeoutMillis) {
        if (url.secure() || tls.mode() != PeerTlsPolicy.Mode.PREFERRED) {
            return dial(url, triesTls(url), timeoutMillis);
        }
        // A member that has another file answers with TLS, and so is never spoken to in plain text.
        return dial(url, true, timeoutMillis)
                .exceptionallyCompose(failure -> failure.getCause() instanceof NotSslRecordException
                        ? dial(url, false, timeoutMillis)
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Channel> dial(MemberUrl url, boolean secure, long timeoutMillis) {
        if (gate.isCut()) {
            return CompletableFuture.failedFuture(
                    new IOException("dial tcp " + url.place() + ": connect: network is unreachable"));
        }
        CompletableFuture<Channel> connected = new CompletableFuture<>();
        try {
            Proxy proxy = proxies.of(new Address(url.scheme(), url.host(), url.port()));
            if (proxy == null && !secure && needsNoLookup(url)) {
                prepare(url, false, null, timeoutMillis, connected);
            } else {
                loops.lookups().execute(() -> prepare(url, secure, proxy, timeoutMillis, connected));
            }
        } catch (RejectedExecutionException e) {
            connected.completeExceptionally(new IOException("dial " + url + ": too many pending connections", e));
        } catch (IOException e) {
            connected.completeExceptionally(new IOException("dial " + url + ": " + e.getMessage(), e));
        }
        return connected;
    }

    private void prepare(
            MemberUrl url,
            boolean secure,
            @Nullable Proxy proxy,
            long timeoutMillis,
            CompletableFuture<Channel> connected) {
        String host = proxy == null ? url.host() : proxy.host();
        try {
            Queue<SocketAddress> addresses = new ArrayDeque<>();
            if (url.isFile()) {
                addresses.add(UnixDomainSocketAddress.of(url.place()));
            } else {
                for (InetAddress address : InetAddress.getAllByName(host)) {
                    addresses.add(new InetSocketAddress(address, proxy == null ? port(url) : proxy.port()));
                }
            }
            connect(new Attempt(url, proxy, secure ? engine(url) : null, timeoutMillis, addresses, connected));
        } catch (UnknownHostException e) {
            connected.completeExceptionally(new IOException("dial tcp: lookup " + host + ": no such host", e));
        } catch (IOException | RuntimeException e) {
            connected.completeExceptionally(new IOException("dial " + url + ": " + e.getMessage(), e));
        }
    }

    private SSLEngine engine(MemberUrl url) throws IOException {
        PeerTlsPolicy current = tls.await();
        if (current == null) {
            throw new IOException("peer TLS is not available; check that the bundle dev.quoin.endpoint is running");
        }
        return current.engine(url.host(), port(url));
    }

    /** Whether a connection needs no name resolved. */
    private static boolean needsNoLookup(MemberUrl url) {
        return url.isFile() || NetUtil.createByteArrayFromIpAddressString(url.host()) != null;
    }

    private static int port(MemberUrl url) {
        return url.port() >= 0 ? url.port() : url.secure() ? HTTPS_PORT : HTTP_PORT;
    }

    private record Attempt(
            MemberUrl url,
            @Nullable Proxy proxy,
            @Nullable SSLEngine engine,
            long timeoutMillis,
            Queue<SocketAddress> addresses,
            CompletableFuture<Channel> connected) {

        void fail(Throwable cause) {
            String target = proxy == null ? url.place() : url.place() + " through proxy " + proxy.host();
            String reason = cause instanceof NotSslRecordException && !url.secure() ? NO_TLS : Reasons.of(cause);
            connected.completeExceptionally(
                    new IOException("dial " + (url.isFile() ? "unix " : "tcp ") + target + ": " + reason, cause));
        }
    }

    private void connect(Attempt attempt) {
        SocketAddress address = attempt.addresses.remove();
        Bootstrap bootstrap = new Bootstrap()
                .group(loops.loops())
                .channel(attempt.url.isFile() ? NioDomainSocketChannel.class : NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) Math.min(attempt.timeoutMillis, 60_000))
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (attempt.proxy != null && attempt.engine != null) {
                            MemberUrl url = attempt.url;
                            ProxyHandlers.tunnel(
                                    channel,
                                    attempt.proxy,
                                    url.port() < 0 ? url.place() + ":" + port(url) : url.place());
                        }
                    }
                });
        if (!attempt.url.isFile()) {
            bootstrap.option(ChannelOption.TCP_NODELAY, true).option(ChannelOption.SO_KEEPALIVE, true);
        }
        bootstrap.connect(address).addListener((ChannelFutureListener) connection -> {
            if (connection.isSuccess()) {
                gate.admit(connection.channel());
                delays.add(connection.channel(), attempt.url);
                connected(attempt, connection.channel());
            } else if (attempt.addresses.isEmpty()) {
                attempt.fail(connection.cause());
            } else {
                connect(attempt);
            }
        });
    }

    private void connected(Attempt attempt, Channel channel) {
        Proxy proxy = attempt.proxy;
        SSLEngine engine = attempt.engine;
        if (engine == null) {
            channel.pipeline().addLast(codec());
            if (proxy != null) {
                ProxyHandlers.forward(channel, proxy, attempt.url.place());
            }
            channel.pipeline().addLast(new UnhandledErrors());
            finish(attempt, channel);
        } else if (proxy == null) {
            handshake(attempt, channel, engine);
        } else {
            var unused = ProxyHandlers.opened(channel).whenComplete((open, failure) -> {
                if (failure == null) {
                    handshake(attempt, channel, engine);
                } else {
                    abandon(attempt, channel, failure);
                }
            });
        }
    }

    private void handshake(Attempt attempt, Channel channel, SSLEngine engine) {
        SslHandler handler = new SslHandler(engine);
        handler.setHandshakeTimeout(HANDSHAKE_SECONDS_MAX, TimeUnit.SECONDS);
        channel.pipeline().addLast(handler, codec(), new UnhandledErrors());
        handler.handshakeFuture().addListener(handshake -> {
            if (handshake.isSuccess()) {
                finish(attempt, channel);
            } else {
                abandon(attempt, channel, handshake.cause());
            }
        });
    }

    private static HttpClientCodec codec() {
        return new HttpClientCodec(HEAD_BYTES_MAX, HEAD_BYTES_MAX, CHUNK_BYTES_MAX);
    }

    private static void abandon(Attempt attempt, Channel channel, Throwable cause) {
        attempt.fail(cause);
        // Deferred, so that the TLS alert with the reason is sent first.
        channel.eventLoop().execute(() -> {
            ChannelFuture unused = channel.close();
        });
    }

    /** Returns false if the connection is not allowed, and has been closed. */
    @SuppressWarnings("FutureReturnValueIgnored") // a close that fails leaves nothing to do
    private boolean supervise(Channel channel, @Nullable SSLEngine engine) {
        PeerTlsPolicy current = tls.current();
        if (current == null) {
            return true;
        }
        CompletableFuture<Void> end = new CompletableFuture<>();
        end.thenRun(channel::close);
        current.supervise(engine == null ? null : engine.getSession(), end);
        boolean allowed = !end.isDone();
        channel.closeFuture().addListener(closed -> end.complete(null));
        return allowed;
    }

    private void finish(Attempt attempt, Channel channel) {
        if (!supervise(channel, attempt.engine)) {
            attempt.fail(new IOException(
                    attempt.engine == null
                            ? "plain text is no longer allowed"
                            : "its certificate is no longer accepted"));
        } else if (!attempt.connected.complete(channel)) {
            ChannelFuture unused = channel.close();
        }
    }
}
