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
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** A PEM file of a listener, with etcd's error messages. */
final class PemFile {

    /** The tags of an integer and an identifier, which every list in DER has, and no text. */
    private static final Pattern BINARY = Pattern.compile("[\\x02\\x06]");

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
            Optional<PrivateKey> key = PrivateKeys.first(unsealed());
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

    private List<PemBlock> unsealed() throws GeneralSecurityException {
        for (PemBlock block : blocks) {
            if (block.label().equals(SealedKey.LABEL)) {
                return List.of(
                        new PemBlock("PRIVATE KEY", Base64.getEncoder().encodeToString(SealedKey.open(block.der()))));
            }
        }
        return blocks;
    }

    /** All revocation lists, in PEM or bare DER. Whatever may be a list and cannot be read is an error. */
    List<X509CRL> revocationLists() throws TlsFilesException {
        String malformed = "x509: malformed revocation list in " + path;
        if (!blocks.isEmpty()
                && (!PemBlock.areAllReadable(raw)
                        || BINARY.matcher(Text.ofPem(raw)).find())) {
            throw new TlsFilesException(
                    malformed + ": a part is incomplete or in another encoding; join whole PEM files in UTF-8");
        }
        List<X509CRL> lists = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            if (blocks.isEmpty()) {
                factory.generateCRLs(new ByteArrayInputStream(raw)).forEach(list -> lists.add((X509CRL) list));
            }
            for (PemBlock block : blocks) {
                if (!block.isCertificate()) {
                    lists.add((X509CRL) factory.generateCRL(new ByteArrayInputStream(block.der())));
                }
            }
        } catch (CRLException | CertificateException | IllegalArgumentException e) {
            throw new TlsFilesException(malformed, e);
        }
        if (lists.isEmpty()) {
            throw new TlsFilesException(malformed);
        }
        return lists;
    }
}
