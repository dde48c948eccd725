package dev.quoin.endpoint.tls;

import dev.quoin.api.endpoint.PeerTls;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/** The TLS of connections to other members. Thread-safe. */
public final class MemberTls implements PeerTls {
    private final TlsContexts contexts;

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
    }

    @Override
    public SSLEngine engine(String host, int port) {
        return contexts.current().newEngine(UnpooledByteBufAllocator.DEFAULT, host, port);
    }

    /** The context, for clients that create their own engines. */
    public SSLContext context() {
        return ((JdkSslContext) contexts.current()).context();
    }
}
