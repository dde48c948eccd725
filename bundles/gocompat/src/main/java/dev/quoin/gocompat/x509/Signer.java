package dev.quoin.gocompat.x509;

import dev.quoin.gocompat.asn1.Der;
import dev.quoin.gocompat.asn1.DerValue;
import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/**
 * Signs certificates that are good for both servers and clients (RFC 5280, section 4.1).
 *
 * @param keyId identifies the key in the certificates that it signs
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Signer(X500Principal name, PrivateKey key, byte[] keyId) {
    private static final String ECDSA_WITH_SHA256 = "1.2.840.10045.4.3.2";
    private static final String RSA_WITH_SHA256 = "1.2.840.113549.1.1.11";
    private static final String BASIC_CONSTRAINTS = "2.5.29.19";
    private static final String KEY_USAGE = "2.5.29.15";
    private static final String EXTENDED_KEY_USAGE = "2.5.29.37";
    private static final String SUBJECT_KEY_ID = "2.5.29.14";
    private static final String AUTHORITY_KEY_ID = "2.5.29.35";
    private static final int KEY_ID_TAG = 0x80;
    private static final int KEY_ID_BYTES = 20;
    private static final int EXTENSIONS_TAG = 0xa3;
    /** digitalSignature, keyEncipherment, keyCertSign, cRLSign. */
    private static final byte AUTHORITY_USAGES = (byte) 0b1010_0110;

    private static final byte DIGITAL_SIGNATURE = (byte) 0b1000_0000;
    private static final int UTC_TIME_YEARS_END = 2050;
    private static final DateTimeFormatter NEAR_TIME = DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'");
    private static final DateTimeFormatter FAR_TIME = DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'");

    /** What a certificate says. An {@code authority} may sign other certificates. */
    record Subject(X500Principal name, PublicKey key, List<String> hosts, boolean authority) {}

    static Signer of(X500Principal name, KeyPair keys) throws GeneralSecurityException {
        return new Signer(name, keys.getPrivate(), idOf(keys.getPublic()));
    }

    /** A verifier looks for the identifier that the CA's certificate has, however that was made. */
    static Signer of(X509Certificate authority, PrivateKey key) throws GeneralSecurityException {
        byte[] own = authority.getExtensionValue(SUBJECT_KEY_ID);
        return new Signer(
                authority.getSubjectX500Principal(),
                key,
                own == null
                        ? idOf(authority.getPublicKey())
                        : DerValue.of(DerValue.of(own).content()).content());
    }

    /** RFC 7093, section 2, method 1: the start of the SHA-256 of the key's bits, without the count of unused ones. */
    private static byte[] idOf(PublicKey key) throws GeneralSecurityException {
        byte[] bits = DerValue.of(key.getEncoded()).elements().get(1).content();
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        digest.update(bits, 1, bits.length - 1);
        return Arrays.copyOf(digest.digest(), KEY_ID_BYTES);
    }

    static KeyPair newKeys(String algorithm, int bits) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        return generator.generateKeyPair();
    }

    X509Certificate sign(Subject subject, Instant from, Instant until) throws GeneralSecurityException {
        boolean rsa = key instanceof RSAKey;
        byte[] algorithm = rsa
                ? Der.sequence(Der.identifier(RSA_WITH_SHA256), Der.nullValue())
                : Der.sequence(Der.identifier(ECDSA_WITH_SHA256));
        byte[] body = Der.sequence(
                Der.value(Der.FIELD_0, Der.integer(2)),
                Der.integer(new BigInteger(127, new SecureRandom()).add(BigInteger.ONE)),
                algorithm,
                name.getEncoded(),
                Der.sequence(time(from), time(until)),
                subject.name.getEncoded(),
                subject.key.getEncoded(),
                Der.value(EXTENSIONS_TAG, extensions(subject)));
        Signature signature = Signature.getInstance(rsa ? "SHA256withRSA" : "SHA256withECDSA");
        signature.initSign(key);
        signature.update(body);
        byte[] signed = Der.sequence(body, algorithm, Der.bits(0, signature.sign()));
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(signed));
    }

    private byte[] extensions(Subject subject) throws GeneralSecurityException {
        byte[] constraints = subject.authority ? Der.sequence(Der.booleanTrue()) : Der.sequence();
        byte[] usages = subject.authority
                ? Der.bits(1, new byte[] {AUTHORITY_USAGES})
                : Der.bits(7, new byte[] {DIGITAL_SIGNATURE});
        List<byte[]> extensions = new ArrayList<>(List.of(
                Der.sequence(Der.identifier(BASIC_CONSTRAINTS), Der.booleanTrue(), Der.octets(constraints)),
                Der.sequence(Der.identifier(KEY_USAGE), Der.booleanTrue(), Der.octets(usages)),
                Der.sequence(Der.identifier(SUBJECT_KEY_ID), Der.octets(Der.octets(idOf(subject.key)))),
                Der.sequence(Der.identifier(AUTHORITY_KEY_ID), Der.octets(Der.sequence(Der.value(KEY_ID_TAG, keyId)))),
                Der.sequence(
                        Der.identifier(EXTENDED_KEY_USAGE),
                        Der.octets(Der.sequence(
                                Der.identifier(ChainVerifier.SERVER_AUTH),
                                Der.identifier(ChainVerifier.CLIENT_AUTH))))));
        if (!subject.hosts.isEmpty()) {
            extensions.add(Der.sequence(
                    Der.identifier(CertificateNames.SUBJECT_ALTERNATIVE_NAME), Der.octets(names(subject.hosts))));
        }
        return Der.sequence(extensions.toArray(byte[][]::new));
    }

    private static byte[] names(List<String> hosts) {
        byte[][] names = new byte[hosts.size()][];
        int i = 0;
        for (String host : hosts) {
            byte[] address = CertificateNames.address(host);
            names[i++] = address != null
                    ? Der.value(CertificateNames.IP, address)
                    : Der.value(CertificateNames.DNS, host.getBytes(StandardCharsets.US_ASCII));
        }
        return Der.sequence(names);
    }

    /** RFC 5280, section 4.1.2.5: two digits of the year as long as they are enough. */
    private static byte[] time(Instant instant) {
        OffsetDateTime time = instant.atOffset(ZoneOffset.UTC);
        boolean near = time.getYear() < UTC_TIME_YEARS_END;
        String text = (near ? NEAR_TIME : FAR_TIME).format(time);
        return Der.value(near ? Der.UTC_TIME : Der.GENERALIZED_TIME, text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Without the key. */
    @Override
    public String toString() {
        return name.getName();
    }
}
