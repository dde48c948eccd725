package dev.quoin.endpoint;

import dev.quoin.api.endpoint.ClientTls;
import dev.quoin.api.endpoint.MemberUrl;
import dev.quoin.api.peertls.PeerTlsPolicy;
import dev.quoin.endpoint.tls.MemberTls;
import dev.quoin.endpoint.tls.TlsFiles;
import dev.quoin.endpoint.tls.TlsFilesException;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** TLS for outgoing connections, rebuilt on first use after the settings change. Thread-safe. */
final class OutgoingTls implements PeerTlsPolicy, ClientTls {
    private final PeerProtection protection = new PeerProtection();
    private @Nullable EndpointSettings settings;
    private volatile @Nullable MemberTls tls;
    private @Nullable MemberTls clientTls;
    private String refusal = "not configured";

    /** Whether settings that cannot be read name a {@code --peer-ca-key-file}, so that nothing may be sent in plain text. */
    private volatile boolean blocked;

    PeerProtection protection() {
        return protection;
    }

    synchronized void configure(EndpointConfig config) {
        try {
            EndpointSettings next = EndpointSettings.read(config);
            protection.configure(next);
            blocked = false;
            if (!Objects.equals(settings, next)) {
                settings = next;
                tls = null;
                clientTls = null;
            }
        } catch (EndpointException | RuntimeException e) {
            blocked = !config.peer$_$ca$_$key$_$file().isEmpty();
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
    public Mode mode() {
        return blocked ? Mode.REQUIRED : protection.mode();
    }

    @Override
    public void supervise(@Nullable SSLSession session, CompletableFuture<Void> end) {
        protection.supervise(session, end);
        MemberTls known = tls;
        if (session != null && known != null) {
            known.supervise(session, protection.timer(), end);
        }
    }

    @Override
    public void advertise(List<MemberUrl> ownUrls) {
        protection.advertise(ownUrls);
    }

    @Override
    public void reportPlainMembers(List<MemberUrl> peerUrls) {
        protection.reportPlainMembers(peerUrls);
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
            if (now.hasPeerCa()) {
                tls = new MemberTls(now.peerTls(), protection.credentials());
                return tls;
            }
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
