package dev.quoin.endpoint.tls;

import dev.quoin.gocompat.pem.Certificates;
import dev.quoin.gocompat.pem.Pem;
import dev.quoin.gocompat.pem.PemBlock;
import dev.quoin.gocompat.pem.PrivateKeys;
import dev.quoin.os.Text;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A PEM file of a listener, with etcd's error messages. */
final class PemFile {

    private final Path path;
    private final byte[] raw;
    private final List<PemBlock> blocks;

    private PemFile(Path path, byte[] raw) {
        this.path = path;
        this.raw = raw;
        this.blocks = PemBlock.all(raw);
    }

    static PemFile read(Path path) throws TlsFilesException {
        try {
            return new PemFile(path, Pem.read(path));
        } catch (IOException e) {
            throw new TlsFilesException(String.valueOf(e.getMessage()));
        }
    }

    List<X509Certificate> certificates() throws TlsFilesException {
        List<X509Certificate> certificates = new ArrayList<>();
        try {
            for (PemBlock block : blocks) {
                if (block.isCertificate()) {
                    certificates.add(Certificates.parse(block.der()));
                }
            }
        } catch (CertificateException | IllegalArgumentException e) {
            throw new TlsFilesException("x509: malformed certificate in " + path, e);
        }
        return certificates;
    }

    /** The first private key in the file. */
    PrivateKey privateKey() throws TlsFilesException {
        try {
            Optional<PrivateKey> key = PrivateKeys.first(blocks);
            if (key.isPresent()) {
                return key.get();
            }
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new TlsFilesException("tls: failed to parse private key in " + path, e);
        }
        if (Text.ofPem(raw).contains("ENCRYPTED")) {
            throw new TlsFilesException("tls: failed to parse private key in " + path
                    + ": it is encrypted; remove the passphrase with openssl pkey");
        }
        throw new TlsFilesException("tls: failed to find any PEM private key in " + path);
    }

    /** The revocation list, PEM or bare DER. */
    X509CRL revocationList() throws TlsFilesException {
        try {
            byte[] content = blocks.isEmpty() ? raw : blocks.get(0).der();
            return (X509CRL) CertificateFactory.getInstance("X.509").generateCRL(new ByteArrayInputStream(content));
        } catch (CRLException | CertificateException | IllegalArgumentException e) {
            throw new TlsFilesException("x509: malformed revocation list in " + path, e);
        }
    }
}
