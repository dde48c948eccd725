package dev.quoin.endpoint.tls;

import dev.quoin.gocompat.x509.CertificateNames;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The checks of a client's certificate that etcd makes after the handshake: revocation, and a peer's source address. */
public final class ClientCertificates {
    private final boolean anyOrigin;
    private final Reloaded<Revocations> revoked;

    ClientCertificates(TlsFiles files) throws TlsFilesException {
        this.anyOrigin = files.anyOrigin();
        this.revoked = files.checksRevocation()
                ? new Reloaded<>(List.of(files.revoked()), first -> Revocations.read(files.revoked()))
                : new Reloaded<>(List.of(), first -> Revocations.NONE);
    }

    /** Returns the reason if the client's certificate is revoked, else null. A client without a certificate passes. */
    public @Nullable String refusal(SSLSession session) {
        Revocations lists = revoked.current();
        for (X509Certificate certificate : chain(session)) {
            if (lists.has(certificate)) {
                return "transport: certificate serial "
                        + certificate.getSerialNumber().toString(16) + " revoked";
            }
        }
        return null;
    }

    /** The current revocation lists. */
    Revocations revoked() {
        return revoked.current();
    }

    /**
     * Whether {@link #origin} must be called: the certificate names hosts, and none of its addresses is the client's.
     */
    public boolean needsOrigin(SSLSession session, SocketAddress remote) {
        List<X509Certificate> chain = anyOrigin ? List.of() : chain(session);
        if (chain.isEmpty() || !(remote instanceof InetSocketAddress address)) {
            return false;
        }
        X509Certificate client = chain.get(0);
        boolean named = !CertificateNames.dnsNames(client).isEmpty()
                || !CertificateNames.addresses(client).isEmpty();
        return named && !CertificateNames.covers(client, address.getAddress().getHostAddress());
    }

    /**
     * Returns the reason if the certificate does not match the client's address, else null. Blocks on DNS.
     *
     * @param abandoned whether the answer is no longer awaited; no further lookup begins then
     */
    public @Nullable String origin(SSLSession session, SocketAddress remote, BooleanSupplier abandoned) {
        if (!needsOrigin(session, remote)) {
            return null;
        }
        InetAddress address = ((InetSocketAddress) remote).getAddress();
        X509Certificate client = chain(session).get(0);
        List<String> patterns = CertificateNames.dnsNames(client);
        if (patterns.isEmpty()) {
            return CertificateNames.mismatch(client, address.getHostAddress());
        }
        if (HostNames.anyBelongsTo(patterns, address, ReverseNames.system(), abandoned)) {
            return null;
        }
        return "tls: \"" + address.getHostAddress() + "\" does not match any of DNSNames "
                + patterns.stream().collect(Collectors.joining("\" \"", "[\"", "\"]"));
    }

    /** The common name of the client's certificate, or the empty string. */
    public static String commonName(@Nullable SSLSession session) {
        List<X509Certificate> chain = session == null ? List.of() : chain(session);
        return chain.isEmpty() ? "" : CertificateNames.commonName(chain.get(0));
    }

    /** Returns a name for the client's certificate even if that has no common name, or the empty string if there is no certificate. */
    public static String peerName(@Nullable SSLSession session) {
        List<X509Certificate> chain = session == null ? List.of() : chain(session);
        String name = commonName(session);
        return chain.isEmpty() || !name.isEmpty()
                ? name
                : "serial " + chain.get(0).getSerialNumber().toString(16);
    }

    static List<X509Certificate> chain(SSLSession session) {
        List<X509Certificate> chain = new ArrayList<>();
        try {
            for (Certificate certificate : session.getPeerCertificates()) {
                if (certificate instanceof X509Certificate x509) {
                    chain.add(x509);
                }
            }
        } catch (SSLPeerUnverifiedException e) {
            return List.of();
        }
        return chain;
    }
}
