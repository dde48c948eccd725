package dev.quoin.itests.support.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509TrustManager;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v1CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/** A certificate of any shape, valid or not, with its key and the certificates that are sent after it. */
public record TestCertificate(X500Name name, KeyPair keys, List<X509Certificate> chain) {
    private static final Duration VALID = Duration.ofDays(2);

    /** A certificate of version 1 until it gets an extension. Its key is on P-256, and it is valid for two days before and after now. */
    public static Builder named(String subject) {
        return new Builder(subject);
    }

    /** An end entity for {@code localhost} and 127.0.0.1. */
    public static Builder leaf() {
        return new Builder("CN=member").names("localhost", "127.0.0.1");
    }

    public static Builder authority(String commonName) {
        return new Builder("CN=" + commonName).critical(Extension.basicConstraints, new BasicConstraints(true));
    }

    /** Parses {@code KIND:NAME}, whose kind is {@code dns}, {@code ip}, {@code email}, {@code uri} or {@code directory}. */
    public static GeneralName generalName(String text) {
        String[] parts = text.split(":", 2);
        int kind =
                switch (parts[0]) {
                    case "dns" -> GeneralName.dNSName;
                    case "ip" -> GeneralName.iPAddress;
                    case "email" -> GeneralName.rfc822Name;
                    case "uri" -> GeneralName.uniformResourceIdentifier;
                    case "directory" -> GeneralName.directoryName;
                    default -> throw new IllegalArgumentException(text);
                };
        return new GeneralName(kind, parts[1]);
    }

    public X509Certificate certificate() {
        return chain.get(0);
    }

    /** The same, followed by these. */
    public TestCertificate then(TestCertificate... others) {
        List<X509Certificate> longer = new ArrayList<>(chain);
        for (TestCertificate other : others) {
            longer.add(other.chain.get(0));
        }
        return new TestCertificate(name, keys, longer);
    }

    public String chainPem() throws GeneralSecurityException {
        StringBuilder text = new StringBuilder();
        for (X509Certificate certificate : chain) {
            text.append(pem("CERTIFICATE", certificate.getEncoded()));
        }
        return text.toString();
    }

    public String keyPem() {
        return pem("PRIVATE KEY", keys.getPrivate().getEncoded());
    }

    /** A list in which this authority revokes one certificate. */
    public String revocationPem(BigInteger serial) throws GeneralSecurityException, IOException {
        Instant now = Instant.now();
        X509v2CRLBuilder list = new X509v2CRLBuilder(name, Date.from(now.minus(VALID)))
                .setNextUpdate(Date.from(now.plus(VALID)))
                .addCRLEntry(serial, Date.from(now), CRLReason.keyCompromise);
        return pem(
                "X509 CRL",
                list.build(signer(algorithmOf(keys.getPrivate(), "SHA256"), keys.getPrivate()))
                        .getEncoded());
    }

    /** A context that presents the chain as it is, and accepts the test's own server without a check. */
    public SSLContext context() throws GeneralSecurityException {
        Presenting side = new Presenting(this);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[] {side}, new TrustManager[] {side}, null);
        return context;
    }

    private static String pem(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der) + "\n-----END " + label + "-----\n";
    }

    private static String algorithmOf(PrivateKey key, String hash) {
        return switch (key.getAlgorithm()) {
            case "EC" -> hash + "withECDSA";
            case "RSA" -> hash + "withRSA";
            default -> "Ed25519";
        };
    }

    private static ContentSigner signer(String algorithm, PrivateKey key) throws GeneralSecurityException {
        JcaContentSignerBuilder signers = new JcaContentSignerBuilder(algorithm);
        // The JDK does not know RSA-PSS by these names.
        if (algorithm.endsWith("MGF1")) {
            signers.setProvider(new BouncyCastleProvider());
        }
        try {
            return signers.build(key);
        } catch (OperatorCreationException e) {
            throw new GeneralSecurityException(e);
        }
    }

    /** A certificate before it is signed. */
    public static final class Builder {
        private record Value(boolean critical, ASN1Encodable content) {}

        private final Map<ASN1ObjectIdentifier, Value> extensions = new LinkedHashMap<>();
        private X500Name subject;
        private String keyType = "EC";
        private int keyBits = 256;
        private @Nullable KeyPair givenKeys;
        private String hash = "SHA256";
        private @Nullable String algorithm;
        private Instant from = Instant.now().minus(VALID);
        private Instant to = Instant.now().plus(VALID);
        private boolean version1 = true;

        private Builder(String subject) {
            this.subject = new X500Name(subject);
        }

        public Builder subject(String name) {
            subject = new X500Name(name);
            return this;
        }

        /** Addresses, URIs and host names. */
        public Builder names(String... names) {
            GeneralName[] all = new GeneralName[names.length];
            for (int i = 0; i < names.length; i++) {
                int other = names[i].contains("/") ? GeneralName.uniformResourceIdentifier : GeneralName.dNSName;
                all[i] = new GeneralName(names[i].matches("[0-9.]+") ? GeneralName.iPAddress : other, names[i]);
            }
            return with(Extension.subjectAlternativeName, new GeneralNames(all));
        }

        /** Alternative names in the form of {@link TestCertificate#generalName}, as a critical extension. */
        public Builder criticalNames(String... names) {
            GeneralName[] all =
                    Arrays.stream(names).map(TestCertificate::generalName).toArray(GeneralName[]::new);
            return critical(Extension.subjectAlternativeName, new GeneralNames(all));
        }

        public Builder with(ASN1ObjectIdentifier extension, ASN1Encodable content) {
            extensions.put(extension, new Value(false, content));
            version1 = false;
            return this;
        }

        public Builder critical(ASN1ObjectIdentifier extension, ASN1Encodable content) {
            extensions.put(extension, new Value(true, content));
            version1 = false;
            return this;
        }

        public Builder without(ASN1ObjectIdentifier extension) {
            extensions.remove(extension);
            return this;
        }

        public Builder key(String type, int bits) {
            keyType = type;
            keyBits = bits;
            return this;
        }

        /** Certifies these keys instead of new ones. */
        public Builder keys(KeyPair pair) {
            givenKeys = pair;
            return this;
        }

        public Builder hash(String name) {
            hash = name;
            return this;
        }

        /** The whole name of the signature's algorithm, in place of the one that follows from the hash and the issuer's key. */
        public Builder algorithm(String name) {
            algorithm = name;
            return this;
        }

        /** When it is valid, in days from now. */
        public Builder days(int first, int last) {
            Instant now = Instant.now();
            return valid(now.plus(Duration.ofDays(first)), now.plus(Duration.ofDays(last)));
        }

        public Builder valid(Instant first, Instant last) {
            from = first;
            to = last;
            return this;
        }

        /** Leaves out the extensions that it has so far. */
        public Builder version1() {
            version1 = true;
            return this;
        }

        public TestCertificate selfSigned() throws GeneralSecurityException, IOException {
            KeyPair keys = keys();
            return sign(keys, subject, keys.getPrivate());
        }

        public TestCertificate by(TestCertificate issuer) throws GeneralSecurityException, IOException {
            return sign(keys(), issuer.name, issuer.keys.getPrivate());
        }

        private KeyPair keys() throws GeneralSecurityException {
            if (givenKeys != null) {
                return givenKeys;
            }
            KeyPairGenerator generator = KeyPairGenerator.getInstance(keyType);
            generator.initialize(keyBits);
            return generator.generateKeyPair();
        }

        private TestCertificate sign(KeyPair keys, X500Name issuer, PrivateKey issuerKey)
                throws GeneralSecurityException, IOException {
            BigInteger serial = new BigInteger(64, new SecureRandom());
            Date first = Date.from(from);
            Date last = Date.from(to);
            ContentSigner signer = signer(algorithm != null ? algorithm : algorithmOf(issuerKey, hash), issuerKey);
            JcaX509v3CertificateBuilder builder =
                    new JcaX509v3CertificateBuilder(issuer, serial, first, last, subject, keys.getPublic());
            for (var extension : extensions.entrySet()) {
                builder.addExtension(extension.getKey(), extension.getValue().critical, extension.getValue().content);
            }
            X509CertificateHolder signed = version1
                    ? new JcaX509v1CertificateBuilder(issuer, serial, first, last, subject, keys.getPublic())
                            .build(signer)
                    : builder.build(signer);
            return new TestCertificate(
                    subject, keys, List.of(new JcaX509CertificateConverter().getCertificate(signed)));
        }
    }

    private static final class Presenting extends X509ExtendedKeyManager implements X509TrustManager {
        private final TestCertificate own;

        Presenting(TestCertificate own) {
            this.own = own;
        }

        @Override
        public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
            return List.of(types).contains(own.keys.getPrivate().getAlgorithm()) ? "own" : null;
        }

        @Override
        public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
            return chooseClientAlias(new String[] {type}, issuers, socket);
        }

        @Override
        public String[] getClientAliases(String type, Principal[] issuers) {
            return new String[] {"own"};
        }

        @Override
        public String[] getServerAliases(String type, Principal[] issuers) {
            return new String[] {"own"};
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return own.chain.toArray(new X509Certificate[0]);
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return own.keys.getPrivate();
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
