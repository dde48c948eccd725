package dev.quoin.endpoint.tls;

import dev.quoin.gocompat.x509.ChainVerifier;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The TLS of connections to other members. Thread-safe. */
public final class MemberTls {
    private final TlsContexts contexts;

    /** Null if no CA file or revocation list can withdraw a certificate. */
    private final @Nullable CertifiedConnections connections;

    /**
     * Reads the files.
     *
     * @param files the certificate to present, if any; the CAs; the names that a member's certificate must have
     * @param trustsAll whether the server's certificate is accepted unverified, as with self-signed ones
     */
    public MemberTls(TlsFiles files, boolean trustsAll) throws TlsFilesException {
        contexts = new TlsContexts(files, !trustsAll, (identity, trust) -> {
            // CertificateTrust checks the host name.
            SslContextBuilder builder = SslContextBuilder.forClient().endpointIdentificationAlgorithm("");
            if (identity != null) {
                builder.keyManager(identity);
            }
            return trustsAll ? builder.trustManager(InsecureTrustManagerFactory.INSTANCE) : builder.trustManager(trust);
        });
        connections = trustsAll ? null : supervision(files, contexts);
    }

    /**
     * Presents the certificate that the member has issued for itself. Host names are not checked, because whoever has the
     * file can certify any.
     *
     * @param options the versions and cipher suites
     */
    public MemberTls(TlsFiles options, PeerCredentials own) throws TlsFilesException {
        contexts = new TlsContexts(
                options,
                () -> own.current().client(),
                () -> own.current().roots(),
                (identity, trust) -> SslContextBuilder.forClient()
                        .endpointIdentificationAlgorithm("")
                        .keyManager(identity)
                        .trustManager(trust.forAnyHost()));
        connections = supervision(options, contexts);
    }

    private static @Nullable CertifiedConnections supervision(TlsFiles files, TlsContexts contexts)
            throws TlsFilesException {
        return files.checksRevocation() || !files.trustsJvmAuthorities()
                ? new CertifiedConnections(contexts::trust, new ClientCertificates(files), ChainVerifier.SERVER_AUTH)
                : null;
    }

    /**
     * Completes {@code end} when the server's certificate is revoked or its CA removed. Refusing a member at the listener is not
     * enough, because it can send and receive all of Raft's messages over the connections that the others open.
     */
    public void supervise(SSLSession session, ScheduledExecutorService timer, CompletableFuture<Void> end) {
        if (connections != null) {
            connections.add(session, session.getPeerHost() + ":" + session.getPeerPort(), timer, end);
        }
    }

    /** Creates a client-mode engine for one connection. */
    public SSLEngine engine(String host, int port) {
        return contexts.current().newEngine(UnpooledByteBufAllocator.DEFAULT, host, port);
    }

    /** The context, for clients that create their own engines. */
    public SSLContext context() {
        return ((JdkSslContext) contexts.current()).context();
    }
}
