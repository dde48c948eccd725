package dev.quoin.endpoint.tls;

import dev.quoin.gocompat.x509.CertificateNames;
import dev.quoin.gocompat.x509.ChainVerifier;
import io.netty.handler.ssl.ResumableX509ExtendedTrustManager;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Verifies the other side's certificate during a full handshake. */
class CertificateTrust extends X509ExtendedTrustManager {
    private final List<X509Certificate> roots;
    private final TlsFiles files;

    CertificateTrust(List<X509Certificate> roots, TlsFiles files) {
        this.roots = roots;
        this.files = files;
    }

    /** Returns a copy that is not {@link Resumable}. */
    CertificateTrust forSockets() {
        return new CertificateTrust(roots, files);
    }

    /** Returns a copy that accepts a server's certificate for any host. */
    CertificateTrust forAnyHost() {
        return new Resumable(roots, files) {
            @Override
            void checkHost(X509Certificate leaf, String host) {}
        };
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        verify(chain, ChainVerifier.CLIENT_AUTH);
        checkAllowedNames(chain[0]);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        checkClientTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        verify(chain, ChainVerifier.SERVER_AUTH);
        checkHost(chain[0], String.valueOf(engine.getPeerHost()));
        checkAllowedNames(chain[0]);
    }

    void checkHost(X509Certificate leaf, String host) throws CertificateException {
        if (!CertificateNames.covers(leaf, host)) {
            throw new CertificateException(CertificateNames.mismatch(leaf, host));
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        checkServerTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw new CertificateException("a server cannot be verified without its host name");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return roots.toArray(new X509Certificate[0]);
    }

    private void verify(X509Certificate[] chain, String usage) throws CertificateException {
        if (chain.length == 0) {
            throw new CertificateException("tls: no certificate was presented");
        }
        ChainVerifier.verify(List.of(chain), roots, usage, Instant.now());
    }

    private void checkAllowedNames(X509Certificate leaf) throws CertificateException {
        List<String> names = files.allowedCommonNames();
        List<String> hosts = files.allowedHostNames();
        boolean nameFits = names.isEmpty() || names.contains(CertificateNames.commonName(leaf));
        boolean hostFits = hosts.isEmpty() || hosts.stream().anyMatch(host -> CertificateNames.covers(leaf, host));
        if (!nameFits || !hostFits) {
            throw new CertificateException("client certificate authentication failed");
        }
    }

    /**
     * Also verifies a resumed session: some JDKs accept the session tickets of every listener of the process, and those from
     * before a CA was removed. Netty does that in its handler, and refuses sockets with such a trust manager.
     */
    static class Resumable extends CertificateTrust implements ResumableX509ExtendedTrustManager {
        Resumable(List<X509Certificate> roots, TlsFiles files) {
            super(roots, files);
        }

        @Override
        public void resumeClientTrusted(X509Certificate[] chain, SSLEngine engine) throws CertificateException {
            checkClientTrusted(chain, "");
        }

        @Override
        public void resumeServerTrusted(X509Certificate[] chain, SSLEngine engine) throws CertificateException {
            checkServerTrusted(chain, "", engine);
        }
    }
}
