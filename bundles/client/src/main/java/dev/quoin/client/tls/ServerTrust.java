package dev.quoin.client.tls;

import dev.quoin.gocompat.pem.Certificates;
import dev.quoin.gocompat.x509.CertificateNames;
import dev.quoin.gocompat.x509.ChainVerifier;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The JDK's verification of a server, but also for what only Go accepts: a name with an underscore or a final dot, and a
 * certificate without a subject.
 */
public final class ServerTrust extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager jdk;

    public ServerTrust(X509ExtendedTrustManager jdk) {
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
        // gRPC leaves the port on a name that it cannot parse, and the brackets on an IPv6 address.
        String host =
                peer == null ? "" : peer.replaceFirst("^([^:]*):\\d+$", "$1").replaceAll("[\\[\\]]", "");
        boolean nameless = Stream.of(chain).anyMatch(Certificates::isNameless);
        if (!CertificateNames.covers(chain[0], host)) {
            throw nameless ? new CertificateException(CertificateNames.mismatch(chain[0], host)) : refusal;
        }
        if (nameless) {
            ChainVerifier.verify(
                    List.of(chain), List.of(jdk.getAcceptedIssuers()), ChainVerifier.SERVER_AUTH, Instant.now());
        } else {
            jdk.checkServerTrusted(chain, type);
        }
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
