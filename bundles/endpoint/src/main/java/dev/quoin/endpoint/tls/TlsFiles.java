package dev.quoin.endpoint.tls;

import java.nio.file.Path;
import java.util.List;

/**
 * The files and options of one TLS configuration.
 *
 * @param certificate PEM chain shown to clients; the empty path for no TLS
 * @param key its PEM key: PKCS #8, PKCS #1 or SEC 1
 * @param trusted PEM authorities of the other side's certificates; the empty path for the system's, which verify only servers
 * @param clientCertificate whether clients must show a certificate; implied by {@code trusted}
 * @param revoked certificate revocation list, PEM or DER; the empty path for none
 * @param allowedCommonNames common names one of which a client's certificate must have; empty for any
 * @param allowedHostNames host names one of which a client's certificate must be valid for; empty for any
 * @param anyOrigin whether to skip comparing a client's address with the hosts in its certificate
 * @param cipherSuites IANA names for TLS 1.2; empty for Netty's default suites and those with ChaCha20
 * @param oldest {@code TLS1.2}, {@code TLS1.3} or empty
 * @param newest {@code TLS1.2}, {@code TLS1.3} or empty
 */
public record TlsFiles(
        Path certificate,
        Path key,
        Path trusted,
        boolean clientCertificate,
        Path revoked,
        List<String> allowedCommonNames,
        List<String> allowedHostNames,
        boolean anyOrigin,
        List<String> cipherSuites,
        String oldest,
        String newest) {

    private static final List<String> VERSIONS = List.of("TLSv1.2", "TLSv1.3");

    /** A configuration with this certificate that asks nothing of clients. */
    public static TlsFiles of(Path certificate, Path key) {
        Path none = Path.of("");
        return new TlsFiles(certificate, key, none, false, none, List.of(), List.of(), false, List.of(), "", "");
    }

    /** A copy with the certificate and key of {@code others}. */
    public TlsFiles with(TlsFiles others) {
        return with(others.certificate, others.key);
    }

    /** A copy with another certificate and key. */
    public TlsFiles with(Path otherCertificate, Path otherKey) {
        return new TlsFiles(
                otherCertificate,
                otherKey,
                trusted,
                clientCertificate,
                revoked,
                allowedCommonNames,
                allowedHostNames,
                anyOrigin,
                cipherSuites,
                oldest,
                newest);
    }

    /** A copy with another value of {@link #anyOrigin}. */
    public TlsFiles withAnyOrigin(boolean any) {
        return new TlsFiles(
                certificate,
                key,
                trusted,
                clientCertificate,
                revoked,
                allowedCommonNames,
                allowedHostNames,
                any,
                cipherSuites,
                oldest,
                newest);
    }

    /** A copy without the allowed common names and host names. */
    public TlsFiles withAnyName() {
        return new TlsFiles(
                certificate,
                key,
                trusted,
                clientCertificate,
                revoked,
                List.of(),
                List.of(),
                anyOrigin,
                cipherSuites,
                oldest,
                newest);
    }

    /** Whether neither certificate nor key is configured. */
    public boolean absent() {
        return isNone(certificate) && isNone(key);
    }

    /** Refuses a certificate and key that cannot be read or do not belong together. */
    public void checkKeyPair() throws TlsFilesException {
        if (isNone(certificate) != isNone(key)) {
            throw new TlsFilesException(
                    "KeyFile and CertFile must both be present[key: " + key + ", cert: " + certificate + "]");
        }
        if (!absent()) {
            Identity unused = Identity.read(certificate, key);
        }
    }

    boolean demandsClientCertificate() {
        return clientCertificate || !isNone(trusted);
    }

    boolean trustsJvmAuthorities() {
        return isNone(trusted);
    }

    boolean checksRevocation() {
        return !isNone(revoked);
    }

    /** The enabled TLS versions, by their JDK names. */
    List<String> versions() {
        int from = oldest.equals("TLS1.3") ? 1 : 0;
        int to = newest.equals("TLS1.2") ? 1 : 2;
        return VERSIONS.subList(Math.min(from, to - 1), to);
    }

    private static boolean isNone(Path path) {
        return path.toString().isEmpty();
    }
}
