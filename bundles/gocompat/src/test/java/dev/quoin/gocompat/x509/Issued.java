package dev.quoin.gocompat.x509;

import dev.quoin.gocompat.pem.Certificates;
import java.io.IOException;
import java.math.BigInteger;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509v1CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A certificate with its keys. */
record Issued(X509Certificate certificate, KeyPair keys) {
    static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    /** A draft that is valid from a minute before {@link #NOW} until a minute after it. */
    static Draft named(String subject) throws Exception {
        return new Draft(subject);
    }

    static Draft authority(String subject) throws Exception {
        return named(subject).with(Extension.basicConstraints, new BasicConstraints(true));
    }

    /** Parses {@code KIND:NAME}. */
    static GeneralName name(String text) {
        String[] parts = text.split(":", 2);
        Map<String, Integer> kinds = Map.of(
                "dns", GeneralName.dNSName,
                "ip", GeneralName.iPAddress,
                "email", GeneralName.rfc822Name,
                "uri", GeneralName.uniformResourceIdentifier,
                "directory", GeneralName.directoryName);
        return new GeneralName(kinds.get(parts[0]), parts[1]);
    }

    /** A certificate before it is signed. All its extensions are critical; without any it is of version 1. */
    static final class Draft {
        private final X500Name subject;
        private final List<Extension> extensions = new ArrayList<>();
        private KeyPair keys = generate("EC", 256);
        private String algorithm = "SHA256withECDSA";
        private Instant middle = NOW;

        private Draft(String subject) throws Exception {
            this.subject = new X500Name(subject);
        }

        Draft with(ASN1ObjectIdentifier identifier, ASN1Encodable value) throws IOException {
            extensions.add(Extension.create(identifier, true, value));
            return this;
        }

        Draft names(String... names) throws IOException {
            return with(
                    Extension.subjectAlternativeName,
                    new GeneralNames(Arrays.stream(names).map(Issued::name).toArray(GeneralName[]::new)));
        }

        Draft rsaKey(int bits) throws Exception {
            keys = generate("RSA", bits);
            return this;
        }

        Draft algorithm(String name) {
            algorithm = name;
            return this;
        }

        Draft shiftedBy(long seconds) {
            middle = NOW.plusSeconds(seconds);
            return this;
        }

        Issued selfSigned() throws Exception {
            return sign(subject, keys);
        }

        Issued signedBy(Issued issuer) throws Exception {
            return sign(
                    X500Name.getInstance(
                            issuer.certificate().getSubjectX500Principal().getEncoded()),
                    issuer.keys());
        }

        private Issued sign(X500Name issuer, KeyPair issuerKeys) throws Exception {
            var signers = new JcaContentSignerBuilder(algorithm);
            if (algorithm.endsWith("MGF1")) {
                signers.setProvider(new BouncyCastleProvider());
            }
            var signer = signers.build(issuerKeys.getPrivate());
            Date from = Date.from(middle.minusSeconds(60));
            Date to = Date.from(middle.plusSeconds(60));
            var v1 = new JcaX509v1CertificateBuilder(issuer, BigInteger.ONE, from, to, subject, keys.getPublic());
            var v3 = new JcaX509v3CertificateBuilder(issuer, BigInteger.ONE, from, to, subject, keys.getPublic());
            for (Extension extension : extensions) {
                v3.addExtension(extension);
            }
            var signed = extensions.isEmpty() ? v1.build(signer) : v3.build(signer);
            return new Issued(Certificates.parse(signed.getEncoded()), keys);
        }

        private static KeyPair generate(String algorithm, int bits) throws Exception {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            generator.initialize(bits);
            return generator.generateKeyPair();
        }
    }
}
