package dev.quoin.endpoint;

import dev.quoin.api.endpoint.ServerTls;
import dev.quoin.endpoint.tls.ReloadingTls;
import dev.quoin.endpoint.tls.RemoteAddress;
import dev.quoin.endpoint.tls.TlsFiles;
import dev.quoin.endpoint.tls.TlsFilesException;
import dev.quoin.gocompat.pem.TlsAlerts;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.JdkSslContext;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The client port's TLS for the ports of other bundles, rebuilt on first use after the settings change. Thread-safe. */
final class IncomingTls implements ServerTls {
    private static final Logger LOG = LoggerFactory.getLogger(IncomingTls.class);

    private @Nullable EndpointSettings settings;
    private @Nullable ReloadingTls tls;
    private String refusal = "not configured";

    synchronized void configure(EndpointConfig config) {
        try {
            EndpointSettings next = EndpointSettings.read(config);
            if (!next.equals(settings)) {
                settings = next;
                tls = null;
            }
        } catch (EndpointException | RuntimeException e) {
            settings = null;
            refusal = String.valueOf(e.getMessage());
        }
    }

    @Override
    public Accepted accept(Socket socket) throws IOException {
        try {
            ReloadingTls current = current();
            if (current == null) {
                return new Accepted(socket, "");
            }
            JdkSslContext context = (JdkSslContext) current.context();
            SSLSocket secure = (SSLSocket) context.context().getSocketFactory().createSocket(socket, null, true);
            // Netty keeps the versions, the cipher suites and the demand for a certificate outside the JDK's context.
            secure.setSSLParameters(
                    context.newEngine(UnpooledByteBufAllocator.DEFAULT).getSSLParameters());
            secure.startHandshake();
            return new Accepted(secure, current.verify(secure.getSession()));
        } catch (IOException e) {
            logRejection(socket, e);
            socket.close();
            throw e;
        }
    }

    /** A handshake that the client abandoned, as port checks do, is no warning. */
    private static void logRejection(Socket socket, IOException failure) {
        boolean abandoned = failure instanceof SocketException
                || failure.getCause() instanceof SocketException
                || failure.getCause() instanceof EOFException;
        (abandoned ? LOG.atDebug() : LOG.atWarn())
                .addKeyValue("remote-addr", RemoteAddress.text(socket.getRemoteSocketAddress()))
                .addKeyValue("port", socket.getLocalPort())
                .addKeyValue("error", TlsAlerts.reworded(String.valueOf(failure.getMessage())))
                .log("rejected connection on a bundle's port");
    }

    @Override
    public Optional<SSLEngine> engine() throws IOException {
        return Optional.ofNullable(current())
                .map(current -> current.context().newEngine(UnpooledByteBufAllocator.DEFAULT));
    }

    @Override
    public String verify(SSLSession session) throws IOException {
        ReloadingTls current = current();
        return current == null ? "" : current.verify(session);
    }

    /** Returns null if the member has no certificate for its clients. */
    private synchronized @Nullable ReloadingTls current() throws IOException {
        if (settings == null) {
            throw new IOException(refusal);
        }
        if (tls == null) {
            try {
                TlsFiles files = TlsListeners.clientFiles(settings);
                tls = files.absent() ? null : ReloadingTls.openForSockets(files);
            } catch (TlsFilesException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
        return tls;
    }
}
