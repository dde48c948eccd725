package dev.quoin.common.http;

import dev.quoin.gocompat.pem.SystemAuthorities;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Creates TLS sockets that can be closed while a write blocks. Without {@code SO_LINGER}, the JDK's {@code close} waits for that
 * write for ever, in order to send {@code close_notify} after it.
 */
final class TlsSockets extends SSLSocketFactory {
    private static final int LINGER_SECONDS = 1;

    private final SSLSocketFactory jdk;

    interface Authorities {
        List<X509Certificate> read() throws IOException;
    }

    private TlsSockets(SSLContext context) {
        jdk = context.getSocketFactory();
    }

    /** Trusts the given authorities, or without any those of the system. */
    static TlsSockets trusting(Map<String, String> environment, @Nullable Authorities given) throws IOException {
        try {
            if (given == null && System.getProperty("javax.net.ssl.keyStore") != null) {
                // Only the JVM's default context presents that client certificate.
                return new TlsSockets(SSLContext.getDefault());
            }
            KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
            authorities.load(null, null);
            for (X509Certificate authority : given == null ? SystemAuthorities.of(environment) : given.read()) {
                authorities.setCertificateEntry("ca-" + authorities.size(), authority);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(authorities);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return new TlsSockets(context);
        } catch (GeneralSecurityException e) {
            throw new IOException("failed to load the trusted authorities: " + e.getMessage(), e);
        }
    }

    private static Socket lingering(Socket socket) throws IOException {
        socket.setSoLinger(true, LINGER_SECONDS);
        return socket;
    }

    @Override
    public Socket createSocket() throws IOException {
        return lingering(jdk.createSocket());
    }

    @Override
    public Socket createSocket(Socket tunnel, String host, int port, boolean autoClose) throws IOException {
        return lingering(jdk.createSocket(tunnel, host, port, autoClose));
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return lingering(jdk.createSocket(host, port));
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort) throws IOException {
        return lingering(jdk.createSocket(host, port, local, localPort));
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return lingering(jdk.createSocket(host, port));
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) throws IOException {
        return lingering(jdk.createSocket(host, port, local, localPort));
    }

    @Override
    public String[] getDefaultCipherSuites() {
        return jdk.getDefaultCipherSuites();
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return jdk.getSupportedCipherSuites();
    }
}
