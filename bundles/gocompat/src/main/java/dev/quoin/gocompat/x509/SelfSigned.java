package dev.quoin.gocompat.x509;

import dev.quoin.gocompat.asn1.Der;
import dev.quoin.os.FileModes;
import dev.quoin.os.FileOperations;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;

/** A new key and its self-signed certificate, for servers and clients, as etcd's {@code --auto-tls} makes them. */
public record SelfSigned(PrivateKey key, X509Certificate certificate) {
    private static final String ECDSA_WITH_SHA256 = "1.2.840.10045.4.3.2";
    private static final String RSA_WITH_SHA256 = "1.2.840.113549.1.1.11";
    private static final String ORGANIZATION = "2.5.4.10";
    private static final String BASIC_CONSTRAINTS = "2.5.29.19";
    private static final String KEY_USAGE = "2.5.29.15";
    private static final String EXTENDED_KEY_USAGE = "2.5.29.37";
    private static final int EXTENSIONS_TAG = 0xa3;
    /** digitalSignature, keyEncipherment, keyCertSign, cRLSign. */
    private static final byte USAGES = (byte) 0b1010_0110;

    private static final int DAYS_A_YEAR = 365;
    private static final int UTC_TIME_YEARS_END = 2050;
    private static final DateTimeFormatter NEAR_TIME = DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'");
    private static final DateTimeFormatter FAR_TIME = DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'");

    /** With a key on the curve P-256, for these hosts and so many years. */
    public static SelfSigned ecdsa(List<String> hosts, int years, Instant from) throws GeneralSecurityException {
        return create("EC", 256, hosts, years, from);
    }

    /** With an RSA key of 2048 bits. */
    public static SelfSigned rsa(List<String> hosts, int years, Instant from) throws GeneralSecurityException {
        return create("RSA", 2048, hosts, years, from);
    }

    private static SelfSigned create(String algorithm, int bits, List<String> hosts, int years, Instant from)
            throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        KeyPair pair = generator.generateKeyPair();
        InputStream der = new ByteArrayInputStream(sign(pair, hosts, years, from));
        return new SelfSigned(pair.getPrivate(), (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(der));
    }

    /** Writes both as PEM. Only the owner can read the key, and the certificate appears last, whole or not at all. */
    public void write(Path certificateFile, Path keyFile) throws IOException, GeneralSecurityException {
        Files.deleteIfExists(keyFile);
        Files.createFile(keyFile, FileModes.ownerOnlyFile(keyFile));
        Files.writeString(keyFile, pem("PRIVATE KEY", key.getEncoded()));
        Path part = certificateFile.resolveSibling(certificateFile.getFileName() + ".part");
        Files.writeString(part, pem("CERTIFICATE", certificate.getEncoded()));
        FileOperations.rename(part, certificateFile);
    }

    private static String pem(String label, byte[] content) {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
    }

    /** RFC 5280, section 4.1. */
    private static byte[] sign(KeyPair pair, List<String> hosts, int years, Instant from)
            throws GeneralSecurityException {
        boolean rsa = pair.getPublic() instanceof RSAKey;
        byte[] algorithm = rsa
                ? Der.sequence(Der.identifier(RSA_WITH_SHA256), Der.nullValue())
                : Der.sequence(Der.identifier(ECDSA_WITH_SHA256));
        byte[] name = Der.sequence(Der.value(Der.SET, Der.sequence(Der.identifier(ORGANIZATION), Der.text("etcd"))));
        byte[] body = Der.sequence(
                Der.value(Der.FIELD_0, Der.integer(2)),
                Der.integer(new BigInteger(127, new SecureRandom()).add(BigInteger.ONE)),
                algorithm,
                name,
                Der.sequence(time(from), time(from.plus((long) years * DAYS_A_YEAR, ChronoUnit.DAYS))),
                name,
                pair.getPublic().getEncoded(),
                Der.value(EXTENSIONS_TAG, extensions(hosts)));
        Signature signature = Signature.getInstance(rsa ? "SHA256withRSA" : "SHA256withECDSA");
        signature.initSign(pair.getPrivate());
        signature.update(body);
        return Der.sequence(body, algorithm, Der.bits(0, signature.sign()));
    }

    private static byte[] extensions(List<String> hosts) {
        return Der.sequence(
                Der.sequence(
                        Der.identifier(BASIC_CONSTRAINTS),
                        Der.booleanTrue(),
                        Der.octets(Der.sequence(Der.booleanTrue()))),
                Der.sequence(
                        Der.identifier(KEY_USAGE), Der.booleanTrue(), Der.octets(Der.bits(1, new byte[] {USAGES}))),
                Der.sequence(
                        Der.identifier(EXTENDED_KEY_USAGE),
                        Der.octets(Der.sequence(
                                Der.identifier(ChainVerifier.SERVER_AUTH), Der.identifier(ChainVerifier.CLIENT_AUTH)))),
                Der.sequence(Der.identifier(CertificateNames.SUBJECT_ALTERNATIVE_NAME), Der.octets(names(hosts))));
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
}
