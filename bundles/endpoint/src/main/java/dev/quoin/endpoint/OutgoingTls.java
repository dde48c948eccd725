package dev.quoin.endpoint;

import dev.quoin.api.endpoint.ClientTls;
import dev.quoin.api.endpoint.PeerTls;
import dev.quoin.endpoint.tls.MemberTls;
import dev.quoin.endpoint.tls.TlsFiles;
import dev.quoin.endpoint.tls.TlsFilesException;
import java.io.IOException;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** TLS for outgoing connections, rebuilt on first use after the settings change. Thread-safe. */
final class OutgoingTls implements PeerTls, ClientTls {
    private @Nullable EndpointSettings settings;
    private @Nullable MemberTls tls;
    private @Nullable MemberTls clientTls;
    private String refusal = "not configured";

    synchronized void configure(EndpointConfig config) {
        try {
            EndpointSettings next = EndpointSettings.read(config);
            if (!Objects.equals(settings, next)) {
                settings = next;
                tls = null;
                clientTls = null;
            }
        } catch (EndpointException | RuntimeException e) {
            settings = null;
            tls = null;
            clientTls = null;
            refusal = String.valueOf(e.getMessage());
        }
    }

    @Override
    public SSLEngine engine(String host, int port) throws IOException {
        return current().engine(host, port);
    }

    @Override
    public synchronized SSLContext context() throws IOException {
        if (settings == null) {
            throw new IOException(refusal);
        }
        if (clientTls == null) {
            TlsFiles files = settings.clientTls();
            try {
                clientTls = new MemberTls(files.withAnyName(), settings.clientAutoTls() && files.absent());
            } catch (TlsFilesException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
        return clientTls.context();
    }

    private synchronized MemberTls current() throws IOException {
        MemberTls known = tls;
        if (known != null) {
            return known;
        }
        EndpointSettings now = settings;
        if (now == null) {
            throw new IOException(refusal);
        }
        try {
            boolean own = now.peerAutoTls() && now.peerTls().absent();
            TlsFiles files = TlsListeners.peerFiles(now);
            known = new MemberTls(now.dialTls().absent() ? files : files.with(now.dialTls()), own);
            tls = known;
            return known;
        } catch (TlsFilesException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
