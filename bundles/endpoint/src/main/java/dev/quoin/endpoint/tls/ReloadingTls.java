package dev.quoin.endpoint.tls;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.util.List;
import java.util.Objects;

/** The TLS of a listener. Files that changed are read by the next handshake. Thread-safe. */
public final class ReloadingTls {
    private final TlsContexts contexts;
    private final ClientCertificates clients;

    private ReloadingTls(TlsContexts contexts, ClientCertificates clients) {
        this.contexts = contexts;
        this.clients = clients;
    }

    /**
     * Reads the files.
     *
     * @param protocols what is offered by ALPN, the preferred first
     */
    public static ReloadingTls open(TlsFiles files, List<String> protocols) throws TlsFilesException {
        ApplicationProtocolConfig alpn = new ApplicationProtocolConfig(
                Protocol.ALPN, SelectorFailureBehavior.NO_ADVERTISE, SelectedListenerFailureBehavior.ACCEPT, protocols);
        boolean verifies = files.demandsClientCertificate();
        TlsContexts contexts = new TlsContexts(
                files,
                verifies,
                (identity, trust) -> SslContextBuilder.forServer(Objects.requireNonNull(identity))
                        .trustManager(trust)
                        .clientAuth(verifies ? ClientAuth.REQUIRE : ClientAuth.NONE)
                        .applicationProtocolConfig(alpn));
        return new ReloadingTls(contexts, new ClientCertificates(files));
    }

    /** The context for the next connection. */
    public SslContext context() {
        return contexts.current();
    }

    /** The checks that follow a handshake. */
    public ClientCertificates clients() {
        return clients;
    }
}
