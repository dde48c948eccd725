package dev.quoin.gocompat.pem;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.security.NoSuchProviderException;
import java.security.Provider;
import java.security.Security;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.CertPath;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateFactorySpi;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses certificates, also those without a subject or an issuer, which Go takes and the JDK refuses. */
public final class Certificates {
    /** The system property with which a client calls {@link #acceptInHandshakes} when it first needs TLS. */
    public static final String ACCEPT_PROPERTY = "quoin.tls.acceptEmptySubject";

    private static final String PROVIDER = "QuoinCertificates";

    private Certificates() {}

    /** Whether the subject or the issuer is empty. */
    public static boolean isNameless(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().getName().isEmpty()
                || certificate.getIssuerX500Principal().getName().isEmpty();
    }

    public static X509Certificate parse(byte[] der) throws CertificateException {
        try {
            return parseStrictly(der);
        } catch (CertificateException refusal) {
            try {
                return new NamelessCertificate(der);
            } catch (CertificateException | IllegalArgumentException | IndexOutOfBoundsException e) {
                throw refusal;
            }
        }
    }

    static X509Certificate parseStrictly(byte[] der) throws CertificateException {
        return (X509Certificate) jdk().generateCertificate(new ByteArrayInputStream(der));
    }

    private static CertificateFactory jdk() throws CertificateException {
        try {
            return CertificateFactory.getInstance("X.509", "SUN");
        } catch (NoSuchProviderException e) {
            return CertificateFactory.getInstance("X.509");
        }
    }

    /** Lets TLS handshakes in this JVM receive such certificates too. Only for a process that is ours alone. */
    public static void acceptInHandshakes() {
        if (Security.getProvider("SUN") != null && Security.getProvider(PROVIDER) == null) {
            Security.insertProviderAt(new LenientProvider(), 1);
        }
    }

    private static final class LenientProvider extends Provider {
        private static final long serialVersionUID = 1;

        LenientProvider() {
            super(PROVIDER, "1", "X.509 certificates as Go reads them");
            putService(new Service(this, "CertificateFactory", "X.509", Factory.class.getName(), null, null) {
                @Override
                public Object newInstance(@Nullable Object parameter) {
                    try {
                        return new Factory(jdk());
                    } catch (CertificateException e) {
                        throw new IllegalStateException("the JDK has no X.509", e);
                    }
                }
            });
        }
    }

    private static final class Factory extends CertificateFactorySpi {
        private final CertificateFactory jdk;

        Factory(CertificateFactory jdk) {
            this.jdk = jdk;
        }

        /** A handshake gives each certificate as a stream over its bytes. */
        @Override
        public Certificate engineGenerateCertificate(InputStream in) throws CertificateException {
            if (!(in instanceof ByteArrayInputStream bytes)) {
                return jdk.generateCertificate(in);
            }
            bytes.mark(0);
            try {
                return jdk.generateCertificate(bytes);
            } catch (CertificateException refusal) {
                bytes.reset();
                return parse(bytes.readAllBytes());
            }
        }

        @Override
        public Collection<? extends Certificate> engineGenerateCertificates(InputStream in)
                throws CertificateException {
            return jdk.generateCertificates(in);
        }

        @Override
        public CertPath engineGenerateCertPath(InputStream in) throws CertificateException {
            return jdk.generateCertPath(in);
        }

        @Override
        public CertPath engineGenerateCertPath(InputStream in, String encoding) throws CertificateException {
            return jdk.generateCertPath(in, encoding);
        }

        @Override
        public CertPath engineGenerateCertPath(List<? extends Certificate> path) throws CertificateException {
            return jdk.generateCertPath(path);
        }

        @Override
        public Iterator<String> engineGetCertPathEncodings() {
            return jdk.getCertPathEncodings();
        }

        @Override
        public CRL engineGenerateCRL(InputStream in) throws CRLException {
            return jdk.generateCRL(in);
        }

        @Override
        public Collection<? extends CRL> engineGenerateCRLs(InputStream in) throws CRLException {
            return jdk.generateCRLs(in);
        }
    }
}
