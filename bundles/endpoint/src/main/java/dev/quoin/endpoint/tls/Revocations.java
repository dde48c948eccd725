package dev.quoin.endpoint.tls;

import java.math.BigInteger;
import java.nio.file.Path;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import javax.security.auth.x500.X500Principal;

/** The serial numbers on all revocation lists of a file, by the lists' issuers. It is never changed. */
record Revocations(Map<X500Principal, Set<BigInteger>> serials) {
    static final Revocations NONE = new Revocations(Map.of());

    static Revocations read(Path file) throws TlsFilesException {
        Map<X500Principal, Set<BigInteger>> serials = new HashMap<>();
        for (X509CRL list : PemFile.read(file).revocationLists()) {
            Set<BigInteger> ofIssuer =
                    serials.computeIfAbsent(list.getIssuerX500Principal(), unused -> new HashSet<>());
            var entries = list.getRevokedCertificates();
            if (entries != null) {
                entries.forEach(entry -> ofIssuer.add(entry.getSerialNumber()));
            }
        }
        return new Revocations(serials);
    }

    /**
     * Two CAs may give out the same serial numbers, so the lists of the certificate's own issuer decide. Where there is none, any list
     * does, because etcd does not look at a list's issuer.
     */
    boolean has(X509Certificate certificate) {
        BigInteger serial = certificate.getSerialNumber();
        Set<BigInteger> own = serials.get(certificate.getIssuerX500Principal());
        return own != null ? own.contains(serial) : serials.values().stream().anyMatch(any -> any.contains(serial));
    }
}
