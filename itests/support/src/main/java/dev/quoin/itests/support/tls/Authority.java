package dev.quoin.itests.support.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;

/** Writes ordinary {@link TestCertificate}s and revocation lists as PEM files in a directory. */
public final class Authority {
    private final Path directory;
    private final TestCertificate own;

    /** A certificate and its key, as files. */
    public record Issued(Path certificate, Path key, BigInteger serial) {}

    private Authority(Path directory, TestCertificate own) {
        this.directory = directory;
        this.own = own;
    }

    public static Authority create(Path directory, String commonName) throws IOException, GeneralSecurityException {
        TestCertificate own = TestCertificate.authority(commonName)
                .critical(Extension.keyUsage, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign))
                .selfSigned();
        Authority authority = new Authority(Files.createDirectories(directory), own);
        Files.writeString(authority.certificate(), own.chainPem());
        return authority;
    }

    /** The authority's own certificate, {@code ca.pem}. */
    public Path certificate() {
        return directory.resolve("ca.pem");
    }

    /** As {@link #issueAs}, with files that are named after the common name. */
    public Issued issue(String commonName, String... hosts) throws IOException, GeneralSecurityException {
        return issueAs(commonName, commonName, hosts);
    }

    /** Writes {@code FILE.pem} and {@code FILE-key.pem}, for servers and clients. The hosts are names or addresses. */
    public Issued issueAs(String file, String commonName, String... hosts)
            throws IOException, GeneralSecurityException {
        KeyPurposeId[] usages = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
        TestCertificate.Builder builder = TestCertificate.named("CN=" + commonName)
                .with(Extension.extendedKeyUsage, new ExtendedKeyUsage(usages));
        TestCertificate issued = (hosts.length == 0 ? builder : builder.names(hosts)).by(own);
        return new Issued(
                Files.writeString(directory.resolve(file + ".pem"), issued.chainPem()),
                Files.writeString(directory.resolve(file + "-key.pem"), issued.keyPem()),
                issued.certificate().getSerialNumber());
    }

    /** Writes a list that revokes one certificate. */
    public Path revoke(Issued revoked) throws IOException, GeneralSecurityException {
        return Files.writeString(directory.resolve("crl.pem"), own.revocationPem(revoked.serial()));
    }
}
