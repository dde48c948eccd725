package dev.quoin.endpoint.tls;

import dev.quoin.gocompat.x509.ChainVerifier;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/** The TLS of a listener. Files that changed are read by the next handshake. Thread-safe. */
public final class ReloadingTls {
    private final TlsContexts contexts;
    private final ClientCertificates clients;
    private final boolean verifies;
    private final CertifiedConnections connections;

    private ReloadingTls(TlsContexts contexts, ClientCertificates clients, boolean verifies) {
        this.contexts = contexts;
        this.clients = clients;
        this.verifies = verifies;
        this.connections = new CertifiedConnections(contexts::trust, clients, ChainVerifier.CLIENT_AUTH);
    }

    /**
     * Reads the files.
     *
     * @param protocols what is offered by ALPN, the preferred first
     */
    public static ReloadingTls open(TlsFiles files, List<String> protocols) throws TlsFilesException {
        return open(files, alpn(protocols), UnaryOperator.identity());
    }

    /**
     * Presents the certificate that the member has issued for itself, and demands one from the same CAs. Source addresses are
     * not checked, because whoever has the file can certify any.
     *
     * @param options the versions, the cipher suites and the revocation list
     */
    public static ReloadingTls open(TlsFiles options, PeerCredentials own, List<String> protocols)
            throws TlsFilesException {
        TlsContexts contexts = new TlsContexts(
                options,
                () -> own.current().server(),
                () -> own.current().roots(),
                (identity, trust) -> SslContextBuilder.forServer(Objects.requireNonNull(identity))
                        .trustManager(trust)
                        .clientAuth(ClientAuth.REQUIRE)
                        .applicationProtocolConfig(alpn(protocols)));
        return new ReloadingTls(contexts, new ClientCertificates(options.withAnyOrigin(true)), true);
    }

    private static ApplicationProtocolConfig alpn(List<String> protocols) {
        return new ApplicationProtocolConfig(
                Protocol.ALPN, SelectorFailureBehavior.NO_ADVERTISE, SelectedListenerFailureBehavior.ACCEPT, protocols);
    }

    /** Reads the files for sockets, and for engines without Netty's handler. The caller must {@link #verify} each session. */
    public static ReloadingTls openForSockets(TlsFiles files) throws TlsFilesException {
        return open(files, ApplicationProtocolConfig.DISABLED, CertificateTrust::forSockets);
    }

    private static ReloadingTls open(
            TlsFiles files, ApplicationProtocolConfig alpn, UnaryOperator<CertificateTrust> adapter)
            throws TlsFilesException {
        boolean verifies = files.demandsClientCertificate();
        if (verifies && files.trustsJvmAuthorities()) {
            throw new TlsFilesException("a port that demands certificates needs the authority whose certificates it"
                    + " accepts; set --trusted-ca-file, or --peer-trusted-ca-file for the peer port");
        }
        TlsContexts contexts = new TlsContexts(
                files,
                verifies,
                (identity, trust) -> SslContextBuilder.forServer(Objects.requireNonNull(identity))
                        .trustManager(adapter.apply(trust))
                        .clientAuth(verifies ? ClientAuth.REQUIRE : ClientAuth.NONE)
                        .applicationProtocolConfig(alpn));
        return new ReloadingTls(contexts, new ClientCertificates(files), verifies);
    }

    /** The context for the next connection. */
    public SslContext context() {
        return contexts.current();
    }

    /**
     * Verifies the client of a completed handshake, which may have resumed a session and so verified nothing. It
     * does not compare the certificate with the client's address.
     *
     * @return the certificate's common name, or the empty string if this listener asks for no certificate
     */
    public String verify(SSLSession session) throws SSLException {
        if (!verifies) {
            return "";
        }
        try {
            contexts.trust()
                    .checkClientTrusted(ClientCertificates.chain(session).toArray(new X509Certificate[0]), "");
        } catch (CertificateException e) {
            throw new SSLException(e.getMessage(), e);
        }
        String refusal = clients.refusal(session);
        if (refusal != null) {
            throw new SSLException(refusal);
        }
        return ClientCertificates.commonName(session);
    }

    /** The admitted connections, which end when their certificates are withdrawn. */
    public CertifiedConnections connections() {
        return connections;
    }

    /** The checks that follow a handshake. */
    public ClientCertificates clients() {
        return clients;
    }
}
