package dev.quoin.endpoint.connection;

import dev.quoin.endpoint.tls.ClientCertificates;
import dev.quoin.endpoint.tls.ReloadingTls;
import dev.quoin.endpoint.tls.RemoteAddress;
import dev.quoin.gocompat.pem.TlsAlerts;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.SocketAddress;
import java.net.SocketException;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * The TLS handshake and client certificate checks of one listener.
 *
 * @param lookups runs the DNS lookups that checking a certificate may need; may reject them
 * @param listener {@code client}, {@code metrics} or {@code peer}
 * @param plainText whether the port now also serves plain text
 * @param supervisor may end a connection at any time, as {@link dev.quoin.api.peertls.PeerTlsPolicy#supervise} does; null for none
 */
public record TlsAdmission(
        ReloadingTls tls,
        Executor lookups,
        String listener,
        BooleanSupplier plainText,
        @Nullable Supervisor supervisor) {
    private static final Logger LOG = LoggerFactory.getLogger(TlsAdmission.class);
    private static final int LOOKUP_SECONDS_MAX = 20;

    public interface Supervisor {
        void supervise(@Nullable SSLSession session, CompletableFuture<Void> end);
    }

    public TlsAdmission(ReloadingTls tls, Executor lookups, String listener) {
        this(tls, lookups, listener, () -> false, null);
    }

    /** A copy that also accepts plain text, for a port that is listed with both {@code http} and {@code https}. */
    public TlsAdmission orPlainText() {
        return new TlsAdmission(tls, lookups, listener, () -> true, supervisor);
    }

    /** Whether the port now also serves plain text. */
    public boolean optional() {
        return plainText.getAsBoolean();
    }

    /** The first handler of a connection; {@code admitPlain} runs if the connection turns out to have no TLS. */
    ChannelHandler firstHandler(ChannelHandlerContext ctx, Runnable admitPlain) {
        if (!optional()) {
            return newHandler(ctx);
        }
        return new OptionalSslHandler(tls.context()) {
            @Override
            protected SslHandler newSslHandler(ChannelHandlerContext context, SslContext sslContext) {
                return newHandler(context);
            }

            @Override
            protected @Nullable ChannelHandler newNonSslHandler(ChannelHandlerContext context) {
                if (supervise(context.channel(), null)) {
                    admitPlain.run();
                }
                return null;
            }
        };
    }

    /** Returns false if the supervisor has closed the connection at once. */
    @SuppressWarnings("FutureReturnValueIgnored") // a close that fails leaves nothing to do
    private boolean supervise(Channel channel, @Nullable SSLSession session) {
        if (supervisor == null) {
            return true;
        }
        CompletableFuture<Void> end = new CompletableFuture<>();
        channel.closeFuture().addListener(closed -> end.complete(null));
        // The first handler's context bypasses those that would wait for a response to end.
        ChannelHandlerContext first = channel.pipeline().firstContext();
        end.thenRun(first::close);
        supervisor.supervise(session, end);
        return !end.isDone();
    }

    private SslHandler newHandler(ChannelHandlerContext ctx) {
        SslHandler handler = tls.context().newHandler(ctx.alloc());
        // FirstBytes limits the handshake, without counting the time in which the event loop is busy.
        handler.setHandshakeTimeoutMillis(0);
        if (ProbeConnections.includes(ctx.channel())) {
            // A gRPC client offers only HTTP/2, so its handshake fails before it has cost a signature.
            handler.engine()
                    .setHandshakeApplicationProtocolSelector(
                            (engine, offered) -> offered.contains(ApplicationProtocolNames.HTTP_1_1)
                                    ? ApplicationProtocolNames.HTTP_1_1
                                    : null);
        }
        return handler;
    }

    /** Checks the client's certificate. {@code verdict} gets the reason for a refusal, or null, on the event loop. */
    void judge(
            ChannelHandlerContext ctx, SSLSession session, ListenerMeters meters, Consumer<@Nullable String> verdict) {
        if (!supervise(ctx.channel(), session)) {
            return;
        }
        ClientCertificates clients = tls.clients();
        SocketAddress remote = ctx.channel().remoteAddress();
        String refusal = clients.refusal(session);
        if (refusal != null || !clients.needsOrigin(session, remote)) {
            verdict.accept(refusal);
            return;
        }
        Promise<Optional<String>> answer = ctx.executor().newPromise();
        Consumer<String> giveUp = reason -> {
            if (answer.trySuccess(Optional.of(reason))) {
                meters.refused(Limit.NAME_LOOKUPS);
            }
        };
        Future<?> deadline = ctx.executor()
                .schedule(
                        () -> giveUp.accept("timed out looking up the client's address and names; check DNS"),
                        LOOKUP_SECONDS_MAX,
                        TimeUnit.SECONDS);
        answer.addListener(done -> {
            deadline.cancel(false);
            verdict.accept(answer.getNow().orElse(null));
        });
        try {
            lookups.execute(
                    () -> answer.trySuccess(Optional.ofNullable(clients.origin(session, remote, answer::isDone))));
        } catch (RejectedExecutionException e) {
            giveUp.accept("too many name look-ups at a time");
        }
    }

    /** Logs a failed handshake. One that the client abandoned, as port checks and spare gRPC connections do, is no warning. */
    void logFailure(ChannelHandlerContext ctx, Throwable failure) {
        if (failure instanceof ClosedChannelException || failure instanceof SocketException) {
            log(LOG.atDebug(), ctx, "EOF");
        } else if (ProbeConnections.includes(ctx.channel())) {
            log(LOG.atDebug(), ctx, "too many connections");
        } else if (failure instanceof NotSslRecordException) {
            // Netty's message holds the bytes that came instead, which may be a password.
            logRejection(
                    ctx,
                    "tls: first record does not look like a TLS handshake"
                            + (supervisor == null ? "" : "; if this is a member, give it the --peer-ca-key-file"));
        } else {
            logRejection(
                    ctx, failure.getMessage() == null ? failure.toString() : TlsAlerts.reworded(failure.getMessage()));
        }
    }

    void logRejection(ChannelHandlerContext ctx, String reason) {
        log(LOG.atWarn(), ctx, reason);
    }

    private void log(LoggingEventBuilder line, ChannelHandlerContext ctx, String reason) {
        line.addKeyValue("remote-addr", RemoteAddress.text(ctx.channel().remoteAddress()))
                .addKeyValue("error", reason)
                .log("rejected connection on {} endpoint", listener);
    }
}
