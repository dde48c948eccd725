package dev.quoin.compat.process;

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
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v1CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/** A certificate of any shape, valid or not, with its key and the certificates that are sent after it. */
record TestCertificate(X500Name name, KeyPair keys, List<X509Certificate> chain) {

    /** An end entity for {@code localhost} and 127.0.0.1. */
    static Builder leaf() {
        return new Builder("CN=member").names("localhost", "127.0.0.1");
    }

    static Builder authority(String commonName) {
        return new Builder("CN=" + commonName).critical(Extension.basicConstraints, new BasicConstraints(true));
    }

    /** The same, followed by these. */
    TestCertificate then(TestCertificate... others) {
        List<X509Certificate> longer = new ArrayList<>(chain);
        for (TestCertificate other : others) {
            longer.add(other.chain.get(0));
        }
        return new TestCertificate(name, keys, longer);
    }

    String chainPem() throws GeneralSecurityException {
        StringBuilder text = new StringBuilder();
        for (X509Certificate certificate : chain) {
            text.append(pem("CERTIFICATE", certificate.getEncoded()));
        }
        return text.toString();
    }

    String keyPem() {
        return pem("PRIVATE KEY", keys.getPrivate().getEncoded());
    }

    /** A context that presents the chain as it is, and accepts the test's own server without a check. */
    SSLContext context() throws GeneralSecurityException {
        Presenting side = new Presenting(this);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[] {side}, new TrustManager[] {side}, null);
        return context;
    }

    private static String pem(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + label
                + "-----\n";
    }

    static final class Builder {
        private record Value(boolean critical, ASN1Encodable content) {}

        private final Map<ASN1ObjectIdentifier, Value> extensions = new LinkedHashMap<>();
        private X500Name subject;
        private String keyType = "EC";
        private int keyBits = 256;
        private String hash = "SHA256";
        private int fromDay = -2;
        private int toDay = 2;
        private boolean version1;

        private Builder(String subject) {
            this.subject = new X500Name(subject);
        }

        Builder subject(String name) {
            subject = new X500Name(name);
            return this;
        }

        /** Addresses, URIs and host names. */
        Builder names(String... names) {
            GeneralName[] all = new GeneralName[names.length];
            for (int i = 0; i < names.length; i++) {
                int other = names[i].contains("/") ? GeneralName.uniformResourceIdentifier : GeneralName.dNSName;
                all[i] = new GeneralName(names[i].matches("[0-9.]+") ? GeneralName.iPAddress : other, names[i]);
            }
            return with(Extension.subjectAlternativeName, new GeneralNames(all));
        }

        Builder with(ASN1ObjectIdentifier extension, ASN1Encodable content) {
            extensions.put(extension, new Value(false, content));
            return this;
        }

        Builder critical(ASN1ObjectIdentifier extension, ASN1Encodable content) {
            extensions.put(extension, new Value(true, content));
            return this;
        }

        Builder without(ASN1ObjectIdentifier extension) {
            extensions.remove(extension);
            return this;
        }

        Builder key(String type, int bits) {
            keyType = type;
            keyBits = bits;
            return this;
        }

        Builder hash(String name) {
            hash = name;
            return this;
        }

        Builder days(int from, int to) {
            fromDay = from;
            toDay = to;
            return this;
        }

        Builder version1() {
            version1 = true;
            return this;
        }

        TestCertificate selfSigned() throws GeneralSecurityException, IOException {
            KeyPair keys = keys();
            return sign(keys, subject, keys.getPrivate());
        }

        TestCertificate by(TestCertificate issuer) throws GeneralSecurityException, IOException {
            return sign(keys(), issuer.name, issuer.keys.getPrivate());
        }

        private KeyPair keys() throws GeneralSecurityException {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(keyType);
            generator.initialize(keyBits);
            return generator.generateKeyPair();
        }

        private TestCertificate sign(KeyPair keys, X500Name issuer, PrivateKey issuerKey)
                throws GeneralSecurityException, IOException {
            BigInteger serial = new BigInteger(64, new SecureRandom());
            Date from = Date.from(Instant.now().plus(Duration.ofDays(fromDay)));
            Date to = Date.from(Instant.now().plus(Duration.ofDays(toDay)));
            JcaX509v3CertificateBuilder builder =
                    new JcaX509v3CertificateBuilder(issuer, serial, from, to, subject, keys.getPublic());
            for (var extension : extensions.entrySet()) {
                builder.addExtension(extension.getKey(), extension.getValue().critical, extension.getValue().content);
            }
            X509CertificateHolder signed = version1
                    ? new JcaX509v1CertificateBuilder(issuer, serial, from, to, subject, keys.getPublic())
                            .build(signer(issuerKey))
                    : builder.build(signer(issuerKey));
            return new TestCertificate(
                    subject, keys, List.of(new JcaX509CertificateConverter().getCertificate(signed)));
        }

        private ContentSigner signer(PrivateKey key) throws GeneralSecurityException {
            String algorithm =
                    switch (key.getAlgorithm()) {
                        case "EC" -> hash + "withECDSA";
                        case "RSA" -> hash + "withRSA";
                        default -> "Ed25519";
                    };
            try {
                return new JcaContentSignerBuilder(algorithm).build(key);
            } catch (OperatorCreationException e) {
                throw new GeneralSecurityException(e);
            }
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
