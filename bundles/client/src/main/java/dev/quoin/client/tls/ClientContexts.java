package dev.quoin.client.tls;

import dev.quoin.gocompat.pem.Certificates;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Makes a client's TLS context. */
public final class ClientContexts {
    private ClientContexts() {}

    /**
     * Returns a context that verifies servers as Go does.
     *
     * @param identity null to present no certificate
     * @param authorities null to accept any server
     */
    public static SSLContext of(@Nullable FileIdentity identity, @Nullable List<X509Certificate> authorities)
            throws IOException {
        if (Boolean.getBoolean(Certificates.ACCEPT_PROPERTY)) {
            Certificates.acceptInHandshakes();
        }
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    identity == null ? null : new KeyManager[] {identity},
                    new TrustManager[] {authorities == null ? new InsecureTrust() : trust(authorities)},
                    null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot set up TLS: " + e.getMessage(), e);
        }
    }

    private static TrustManager trust(List<X509Certificate> certificates) throws IOException, GeneralSecurityException {
        KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
        authorities.load(null, null);
        for (X509Certificate certificate : certificates) {
            authorities.setCertificateEntry("ca-" + authorities.size(), certificate);
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(authorities);
        return new ServerTrust((X509ExtendedTrustManager) factory.getTrustManagers()[0]);
    }
}
