package dev.quoin.gocompat.x509;

import dev.quoin.gocompat.pem.Pem;
import dev.quoin.gocompat.pem.PemBlock;
import dev.quoin.gocompat.pem.PrivateKeys;
import dev.quoin.os.Text;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/**
 * The content of a {@code --peer-ca-key-file}: one or more certificate authorities with their private keys, the newest
 * last. Immutable.
 */
public final class PeerCa {
    /** The common name of every certificate that {@link #issue} makes. */
    public static final String MEMBER_NAME = "quoin-peer";

    private static final int AUTHORITIES_MAX = 8;
    private static final int YEARS = 100;

    /** A new CA is valid from so long ago, so that a member whose clock is behind accepts it. */
    private static final Duration BACKDATING = Duration.ofDays(365);

    private final List<SelfSigned> authorities;

    /** A member's key, and the chain that it presents. */
    public record Issued(PrivateKey key, List<X509Certificate> chain) {
        /** Without the key. */
        @Override
        public String toString() {
            return MEMBER_NAME;
        }
    }

    private PeerCa(List<SelfSigned> authorities) {
        this.authorities =
                authorities.stream().sorted(Comparator.comparing(PeerCa::made)).toList();
    }

    /** Returns when a CA was made. Those of this class carry the fingerprint of their key in their name, and are backdated. */
    private static Instant made(SelfSigned authority) {
        X509Certificate certificate = authority.certificate();
        Instant from = certificate.getNotBefore().toInstant();
        boolean backdated =
                certificate.getSubjectX500Principal().equals(new X500Principal(name(certificate.getPublicKey())));
        return backdated ? from.plus(BACKDATING) : from;
    }

    private static String name(PublicKey key) {
        return "CN=Quoin peer CA " + id(key);
    }

    /** Makes one new CA. */
    public static PeerCa create(Instant now) throws GeneralSecurityException {
        return new PeerCa(List.of()).withNew(now);
    }

    /** A copy that also has a new CA. It is the newest, even if the clock is behind the one that made another. */
    public PeerCa withNew(Instant now) throws GeneralSecurityException {
        if (authorities.size() == AUTHORITIES_MAX) {
            throw new GeneralSecurityException("a file holds at most " + AUTHORITIES_MAX + " CAs; retire the old ones");
        }
        KeyPair keys = Signer.newKeys("EC", 256);
        List<SelfSigned> all = new ArrayList<>(authorities);
        Instant made = authorities.stream()
                .map(other -> made(other).plusSeconds(1))
                .filter(now::isBefore)
                .max(Comparator.naturalOrder())
                .orElse(now);
        all.add(SelfSigned.create(name(keys.getPublic()), keys, List.of(), YEARS, made.minus(BACKDATING)));
        return new PeerCa(all);
    }

    /** A copy that has only the CA that was made last. */
    public PeerCa newest() {
        return new PeerCa(List.of(authorities.get(authorities.size() - 1)));
    }

    /** Reads a file, whose certificates and keys may be in any order. The error says what is wrong, and quotes nothing of it. */
    public static PeerCa read(Path file) throws IOException {
        byte[] pem = Pem.read(file);
        try {
            String unused = Text.decode(pem);
        } catch (IOException e) {
            throw new IOException(file + " is not PEM: " + e.getMessage(), e);
        }
        List<PemBlock> blocks = PemBlock.all(pem);
        if (blocks.isEmpty() || !PemBlock.areAllReadable(pem)) {
            throw new IOException(
                    file + " is incomplete or is not PEM; copy the whole file that 'quoin peer-ca create' made,"
                            + " and save it as UTF-8");
        }
        List<X509Certificate> certificates =
                Pem.certificates(pem, file.toString()).stream().distinct().toList();
        if (certificates.size() > AUTHORITIES_MAX || blocks.size() > 4 * AUTHORITIES_MAX) {
            throw new IOException(file + " has more than " + AUTHORITIES_MAX + " CAs; remove the old ones");
        }
        try {
            List<PrivateKey> keys = new ArrayList<>();
            for (PemBlock block : blocks) {
                PrivateKeys.first(List.of(block)).ifPresent(keys::add);
            }
            List<SelfSigned> authorities = new ArrayList<>();
            for (X509Certificate certificate : certificates) {
                authorities.add(authority(file, certificate, keys, certificates.size() > 1));
            }
            return new PeerCa(authorities);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(file + " has a damaged private key; copy the file again", e);
        }
    }

    private static SelfSigned authority(Path file, X509Certificate certificate, List<PrivateKey> keys, boolean several)
            throws IOException, GeneralSecurityException {
        String which = "the certificate \"" + certificate.getSubjectX500Principal() + "\" in " + file;
        if (certificate.getBasicConstraints() < 0 || !isSignedBy(certificate, certificate.getPublicKey())) {
            throw new IOException(which + " is not a self-signed CA's; make the file with 'quoin peer-ca create'");
        }
        if (several && certificate.getBasicConstraints() == 0) {
            throw new IOException(which + " has the path length 0, so it cannot share a file with another CA");
        }
        X500Principal name = certificate.getSubjectX500Principal();
        Signer.Subject probe = new Signer.Subject(name, certificate.getPublicKey(), List.of(), false);
        for (PrivateKey key : keys) {
            if (key.getAlgorithm().matches("EC|RSA")
                    && isSignedBy(Signer.of(certificate, key).sign(probe, Instant.EPOCH, Instant.EPOCH), probe.key())) {
                return new SelfSigned(key, certificate);
            }
        }
        throw new IOException(which
                + " lacks its unencrypted EC or RSA private key; copy the whole file that 'quoin peer-ca create' made");
    }

    private static boolean isSignedBy(X509Certificate certificate, PublicKey key) {
        try {
            certificate.verify(key);
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** Whether one of these CAs has signed a certificate. That holds for the CAs' own. */
    public boolean hasSigned(X509Certificate certificate) {
        return certificates().stream().anyMatch(authority -> isSignedBy(certificate, authority.getPublicKey()));
    }

    public List<X509Certificate> certificates() {
        return authorities.stream().map(SelfSigned::certificate).toList();
    }

    /** A short fingerprint of each CA. It is no secret. */
    public List<String> ids() {
        return certificates().stream()
                .map(authority -> id(authority.getPublicKey()))
                .toList();
    }

    private static String id(PublicKey key) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(key.getEncoded()), 0, 8);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    /** The text of the file, which has the private keys. */
    public String text() throws GeneralSecurityException {
        StringBuilder text = new StringBuilder();
        for (SelfSigned authority : authorities) {
            text.append(PemBlock.text(List.of(authority.certificate()))).append(PemBlock.text(authority.key()));
        }
        return text.toString();
    }

    /**
     * Makes a key and a chain that whoever trusts any one of these CAs accepts. It is valid from when the CAs are, whatever
     * the issuer's clock says.
     *
     * <p>With several CAs, each certifies one intermediate key, which signs once and is then dropped. If the new CA
     * certified the old one instead, whoever has the old key could copy that certificate from a handshake, and stay trusted.
     */
    public Issued issue(List<String> hosts, Instant until) throws GeneralSecurityException {
        Instant from = Collections.min(certificates().stream()
                .map(authority -> authority.getNotBefore().toInstant())
                .toList());
        List<X509Certificate> chain = new ArrayList<>();
        Signer signer = signer(authorities.get(0));
        if (authorities.size() > 1) {
            KeyPair keys = Signer.newKeys("EC", 256);
            signer = Signer.of(new X500Principal("CN=Quoin peer issuer " + id(keys.getPublic())), keys);
            for (SelfSigned authority : authorities) {
                chain.add(signer(authority)
                        .sign(new Signer.Subject(signer.name(), keys.getPublic(), List.of(), true), from, until));
            }
        }
        KeyPair keys = Signer.newKeys("EC", 256);
        X500Principal name = new X500Principal("CN=" + MEMBER_NAME);
        chain.add(0, signer.sign(new Signer.Subject(name, keys.getPublic(), hosts, false), from, until));
        return new Issued(keys.getPrivate(), List.copyOf(chain));
    }

    private static Signer signer(SelfSigned authority) throws GeneralSecurityException {
        return Signer.of(authority.certificate(), authority.key());
    }
}
