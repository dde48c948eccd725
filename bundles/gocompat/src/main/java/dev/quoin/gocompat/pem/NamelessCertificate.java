package dev.quoin.gocompat.pem;

import dev.quoin.gocompat.asn1.Der;
import dev.quoin.gocompat.asn1.DerValue;
import java.math.BigInteger;
import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import java.security.Principal;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Set;
import javax.security.auth.x500.X500Principal;

/**
 * A certificate with an empty subject or issuer. The JDK parses a copy that has names; the names, the encoding and the
 * signature are those of the original.
 */
@SuppressWarnings("serial") // a Certificate is serialized as its encoding
final class NamelessCertificate extends X509Certificate {
    private static final DerValue PLACEHOLDER = DerValue.of(new X500Principal("CN=none").getEncoded());

    private final byte[] encoded;
    private final byte[] signed;
    private final X500Principal issuer;
    private final X500Principal subject;
    private final X509Certificate named;

    NamelessCertificate(byte[] der) throws CertificateException {
        DerValue whole = DerValue.of(der);
        List<DerValue> parts = whole.elements();
        List<DerValue> fields = parts.get(0).elements();
        encoded = whole.encoded();
        signed = parts.get(0).encoded();
        // version (optional), serialNumber, signature, issuer, validity, subject
        int issuerAt = fields.get(0).tag() == Der.FIELD_0 ? 3 : 2;
        issuer = new X500Principal(fields.set(issuerAt, PLACEHOLDER).encoded());
        subject = new X500Principal(fields.set(issuerAt + 2, PLACEHOLDER).encoded());
        if (!issuer.getName().isEmpty() && !subject.getName().isEmpty()) {
            throw new CertificateException("the certificate has both names");
        }
        parts.set(0, DerValue.sequence(fields));
        named = Certificates.parseStrictly(DerValue.sequence(parts).encoded());
    }

    @Override
    public byte[] getEncoded() {
        return encoded.clone();
    }

    @Override
    public byte[] getTBSCertificate() {
        return signed.clone();
    }

    @Override
    public void verify(PublicKey key) throws NoSuchAlgorithmException, InvalidKeyException, SignatureException {
        Signature signature = Signature.getInstance(getSigAlgName());
        signature.initVerify(key);
        signature.update(signed);
        if (!signature.verify(getSignature())) {
            throw new SignatureException("Signature does not match.");
        }
    }

    @Override
    public void verify(PublicKey key, String provider)
            throws NoSuchAlgorithmException, InvalidKeyException, SignatureException {
        verify(key);
    }

    @Override
    public X500Principal getIssuerX500Principal() {
        return issuer;
    }

    @Override
    public X500Principal getSubjectX500Principal() {
        return subject;
    }

    @Override
    @SuppressWarnings("deprecation") // abstract in the superclass
    public Principal getIssuerDN() {
        return issuer;
    }

    @Override
    @SuppressWarnings("deprecation") // abstract in the superclass
    public Principal getSubjectDN() {
        return subject;
    }

    @Override
    public void checkValidity() throws CertificateExpiredException, CertificateNotYetValidException {
        named.checkValidity();
    }

    @Override
    public void checkValidity(Date date) throws CertificateExpiredException, CertificateNotYetValidException {
        named.checkValidity(date);
    }

    @Override
    public int getVersion() {
        return named.getVersion();
    }

    @Override
    public BigInteger getSerialNumber() {
        return named.getSerialNumber();
    }

    @Override
    public Date getNotBefore() {
        return named.getNotBefore();
    }

    @Override
    public Date getNotAfter() {
        return named.getNotAfter();
    }

    @Override
    public byte[] getSignature() {
        return named.getSignature();
    }

    @Override
    public String getSigAlgName() {
        return named.getSigAlgName();
    }

    @Override
    public String getSigAlgOID() {
        return named.getSigAlgOID();
    }

    @Override
    public byte[] getSigAlgParams() {
        return named.getSigAlgParams();
    }

    @Override
    public boolean[] getIssuerUniqueID() {
        return named.getIssuerUniqueID();
    }

    @Override
    public boolean[] getSubjectUniqueID() {
        return named.getSubjectUniqueID();
    }

    @Override
    public boolean[] getKeyUsage() {
        return named.getKeyUsage();
    }

    @Override
    public List<String> getExtendedKeyUsage() throws CertificateParsingException {
        return named.getExtendedKeyUsage();
    }

    @Override
    public int getBasicConstraints() {
        return named.getBasicConstraints();
    }

    @Override
    public Collection<List<?>> getSubjectAlternativeNames() throws CertificateParsingException {
        return named.getSubjectAlternativeNames();
    }

    @Override
    public PublicKey getPublicKey() {
        return named.getPublicKey();
    }

    @Override
    public boolean hasUnsupportedCriticalExtension() {
        return named.hasUnsupportedCriticalExtension();
    }

    @Override
    public Set<String> getCriticalExtensionOIDs() {
        return named.getCriticalExtensionOIDs();
    }

    @Override
    public Set<String> getNonCriticalExtensionOIDs() {
        return named.getNonCriticalExtensionOIDs();
    }

    @Override
    public byte[] getExtensionValue(String identifier) {
        return named.getExtensionValue(identifier);
    }

    @Override
    public String toString() {
        return named.toString();
    }
}
