package dev.quoin.client;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** The JDK's verification of a server, but also for the names that only Go matches: with an underscore or a final dot. */
final class ServerTrust extends X509ExtendedTrustManager {
    private static final int DNS_NAME = 2;

    private final X509ExtendedTrustManager jdk;

    ServerTrust(X509ExtendedTrustManager jdk) {
        this.jdk = jdk;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        try {
            jdk.checkServerTrusted(chain, type, engine);
        } catch (CertificateException refusal) {
            checkAsGo(chain, type, engine.getPeerHost(), refusal);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        try {
            jdk.checkServerTrusted(chain, type, socket);
        } catch (CertificateException refusal) {
            String host =
                    socket instanceof SSLSocket tls ? tls.getHandshakeSession().getPeerHost() : null;
            checkAsGo(chain, type, host, refusal);
        }
    }

    private void checkAsGo(X509Certificate[] chain, String type, @Nullable String peer, CertificateException refusal)
            throws CertificateException {
        // gRPC leaves the port on a name that it cannot parse.
        String host = peer == null ? "" : peer.toLowerCase(Locale.ROOT).replaceFirst("\\.?(:\\d+)?$", "");
        Collection<List<?>> names = chain[0].getSubjectAlternativeNames();
        if (names == null || !host.matches("[\\w.-]+") || host.matches("[\\d.]+")) {
            throw refusal;
        }
        String wildcard = host.contains(".") ? "*" + host.substring(host.indexOf('.')) : host;
        if (names.stream()
                .filter(name -> name.get(0).equals(DNS_NAME))
                .map(name -> name.get(1).toString().toLowerCase(Locale.ROOT))
                .noneMatch(name -> name.equals(host) || name.equals(wildcard))) {
            throw refusal;
        }
        jdk.checkServerTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        jdk.checkServerTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        jdk.checkClientTrusted(chain, type, engine);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        jdk.checkClientTrusted(chain, type, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        jdk.checkClientTrusted(chain, type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return jdk.getAcceptedIssuers();
    }
}
