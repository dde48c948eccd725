package dev.quoin.gocompat.x509;

import dev.quoin.gocompat.asn1.DerValue;
import java.io.IOException;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.PSSParameterSpec;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Verifies a certificate by the rules of Go's {@code crypto/x509}, so that what etcd accepts is accepted and what it refuses
 * is refused. The JDK's PKIX validator differs in both directions: it looks at a leaf's key usage and Netscape certificate
 * type, and does not look at a trusted CA's dates, constraints or extended key usage. The JDK checks the signatures, and
 * the native cryptography provider changes none of these rules. A refusal has Go's words.
 *
 * <p>It accepts:
 *
 * <ul>
 *   <li>a chain in any order after the first certificate, also with unrelated certificates
 *   <li>any {@code keyUsage} or {@code nsCertType} in the leaf
 *   <li>a leaf or an intermediate that is itself in the CA file
 *   <li>a root of X.509 version 1, or one that is self-signed with SHA-1
 *   <li>a client certificate without alternative names
 * </ul>
 *
 * <p>It refuses:
 *
 * <ul>
 *   <li>a missing intermediate, or an exceeded path length
 *   <li>an extended key usage, in any certificate of the chain, that excludes the use
 *   <li>an expired certificate, also an expired CA
 *   <li>any other SHA-1 or MD5 signature, or an RSA key below 1,024 bits
 *   <li>an unknown critical extension, or a name outside a CA's name constraints
 *   <li>unlike Go, a CA with a critical {@code requireExplicitPolicy}
 * </ul>
 *
 * <p>{@link CertificateNames} matches the server's name, and refuses one that is only in the common name.
 */
public final class ChainVerifier {
    public static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    public static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";

    private static final String ANY_USAGE = "2.5.29.37.0";
    private static final String BASIC_CONSTRAINTS = "2.5.29.19";
    private static final String POLICY_CONSTRAINTS = "2.5.29.36";
    private static final int REQUIRE_EXPLICIT_POLICY_TAG = 0x80;
    private static final int KEY_CERT_SIGN = 5;
    private static final int RSA_BITS_MIN = 1024;
    /** As Go: a chain that was made to have many paths costs no more than this. */
    private static final int SIGNATURE_CHECKS_MAX = 100;
    /** Key usage, basic constraints, CRL distribution points, policies and their mappings, extended key usage, any policy. */
    private static final Set<String> UNDERSTOOD =
            Set.of("2.5.29.15", BASIC_CONSTRAINTS, "2.5.29.31", "2.5.29.32", "2.5.29.33", "2.5.29.37", "2.5.29.54");

    private static final String UNKNOWN_AUTHORITY = "x509: certificate signed by unknown authority";

    private final List<X509Certificate> roots;
    private final List<X509Certificate> intermediates;
    private final String usage;
    private final Instant now;
    private int signatureChecks;
    private String failure = UNKNOWN_AUTHORITY;

    private ChainVerifier(List<X509Certificate> roots, List<X509Certificate> intermediates, String usage, Instant now) {
        this.roots = roots;
        this.intermediates = intermediates;
        this.usage = usage;
        this.now = now;
    }

    /**
     * Looks for a valid path from a certificate to one of the roots.
     *
     * @param presented the certificate, then any others in any order
     * @param usage the extended key usage that is needed
     * @throws CertificateException with Go's message, if there is none
     */
    public static void verify(List<X509Certificate> presented, List<X509Certificate> roots, String usage, Instant now)
            throws CertificateException {
        X509Certificate leaf = presented.get(0);
        ChainVerifier verifier = new ChainVerifier(roots, presented.subList(1, presented.size()), usage, now);
        try {
            verifier.checkAlone(leaf);
            if (!roots.contains(leaf) && !verifier.reachesRoot(List.of(leaf))) {
                throw new CertificateException(verifier.failure);
            }
        } catch (IllegalArgumentException e) {
            throw new CertificateException("x509: malformed certificate: " + e.getMessage(), e);
        }
    }

    private boolean reachesRoot(List<X509Certificate> path) throws CertificateException {
        for (X509Certificate root : roots) {
            if (continues(path, root, true)) {
                return true;
            }
        }
        for (X509Certificate intermediate : intermediates) {
            if (continues(path, intermediate, false)) {
                List<X509Certificate> longer = new ArrayList<>(path);
                longer.add(intermediate);
                if (reachesRoot(longer)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean continues(List<X509Certificate> path, X509Certificate issuer, boolean root)
            throws CertificateException {
        X509Certificate child = path.get(path.size() - 1);
        if (!Arrays.equals(
                        child.getIssuerX500Principal().getEncoded(),
                        issuer.getSubjectX500Principal().getEncoded())
                || path.stream().anyMatch(known -> isSameEntity(known, issuer))) {
            return false;
        }
        if (++signatureChecks > SIGNATURE_CHECKS_MAX) {
            throw new CertificateException(
                    "x509: signature check attempts limit reached while verifying certificate chain");
        }
        try {
            checkSignature(child, issuer);
        } catch (GeneralSecurityException e) {
            if (failure.equals(UNKNOWN_AUTHORITY)) {
                failure = UNKNOWN_AUTHORITY + " (possibly because of \"" + e.getMessage()
                        + "\" while trying to verify candidate authority certificate \""
                        + CertificateNames.commonName(issuer) + "\")";
            }
            return false;
        }
        try {
            checkAlone(issuer);
            checkConstraints(path, issuer, root);
            return true;
        } catch (CertificateException e) {
            failure = String.valueOf(e.getMessage());
            return false;
        }
    }

    private static boolean isSameEntity(X509Certificate one, X509Certificate other) {
        return one.getSubjectX500Principal().equals(other.getSubjectX500Principal())
                && one.getPublicKey().equals(other.getPublicKey())
                && Arrays.equals(
                        one.getExtensionValue(CertificateNames.SUBJECT_ALTERNATIVE_NAME),
                        other.getExtensionValue(CertificateNames.SUBJECT_ALTERNATIVE_NAME));
    }

    private static void checkSignature(X509Certificate child, X509Certificate issuer) throws GeneralSecurityException {
        boolean[] usages = issuer.getKeyUsage();
        if ((issuer.getVersion() == 3 && issuer.getBasicConstraints() < 0)
                || (usages != null && !usages[KEY_CERT_SIGN])) {
            throw new CertificateException(
                    "x509: invalid signature: parent certificate cannot sign this kind of certificate");
        }
        String algorithm = child.getSigAlgName().toUpperCase(Locale.ROOT);
        if (!algorithm.matches("SHA(256|384|512)WITH(RSA|ECDSA)|ED25519") && !isStrongPss(child)) {
            throw new CertificateException(
                    "x509: cannot verify signature: insecure algorithm " + child.getSigAlgName());
        }
        child.verify(issuer.getPublicKey());
    }

    /** An RSA-PSS signature names its hash in its parameters. */
    private static boolean isStrongPss(X509Certificate certificate) throws GeneralSecurityException {
        byte[] encoded = certificate.getSigAlgParams();
        if (!certificate.getSigAlgName().equals("RSASSA-PSS") || encoded == null) {
            return false;
        }
        AlgorithmParameters parameters = AlgorithmParameters.getInstance("RSASSA-PSS");
        try {
            parameters.init(encoded);
        } catch (IOException e) {
            return false;
        }
        return parameters
                .getParameterSpec(PSSParameterSpec.class)
                .getDigestAlgorithm()
                .matches("SHA-(256|384|512)");
    }

    /** What holds for every certificate of a path, the root included. */
    private void checkAlone(X509Certificate certificate) throws CertificateException {
        Set<String> critical = certificate.getCriticalExtensionOIDs();
        for (String extension : critical == null ? Set.<String>of() : critical) {
            if (!understands(certificate, extension)) {
                throw new CertificateException("x509: unhandled critical extension " + extension);
            }
        }
        Instant from = certificate.getNotBefore().toInstant();
        Instant to = certificate.getNotAfter().toInstant();
        if (now.isBefore(from) || now.isAfter(to)) {
            throw new CertificateException("x509: certificate has expired or is not yet valid: current time "
                    + now.truncatedTo(ChronoUnit.SECONDS)
                    + (now.isBefore(from) ? " is before " + from : " is after " + to));
        }
        if (certificate.getPublicKey() instanceof RSAPublicKey key
                && key.getModulus().bitLength() < RSA_BITS_MIN) {
            throw new CertificateException("crypto/rsa: " + key.getModulus().bitLength() + "-bit keys are insecure");
        }
        List<String> usages = certificate.getExtendedKeyUsage();
        if (usages != null && !usages.isEmpty() && !usages.contains(ANY_USAGE) && !usages.contains(usage)) {
            throw new CertificateException("x509: certificate specifies an incompatible key usage");
        }
    }

    private static boolean understands(X509Certificate certificate, String extension) {
        return switch (extension) {
            case CertificateNames.SUBJECT_ALTERNATIVE_NAME ->
                CertificateNames.alternatives(certificate).stream()
                        .anyMatch(name -> CertificateNames.isKnown(name.tag()));
            case NameConstraints.IDENTIFIER -> NameConstraints.of(certificate).understood();
            // Policies restrict nothing unless one is required, which is not implemented.
            case POLICY_CONSTRAINTS ->
                DerValue.extension(certificate, POLICY_CONSTRAINTS).stream()
                        .noneMatch(field -> field.tag() == REQUIRE_EXPLICIT_POLICY_TAG);
            default -> UNDERSTOOD.contains(extension);
        };
    }

    private static void checkConstraints(List<X509Certificate> path, X509Certificate issuer, boolean root)
            throws CertificateException {
        int intermediatesAllowed = issuer.getBasicConstraints();
        if (!root && intermediatesAllowed < 0) {
            throw new CertificateException("x509: certificate is not authorized to sign other certificates");
        }
        if (intermediatesAllowed >= 0 && path.size() - 1 > intermediatesAllowed) {
            throw new CertificateException("x509: too many intermediates for path length constraint");
        }
        NameConstraints constraints = NameConstraints.of(issuer);
        for (X509Certificate certificate : path) {
            constraints.check(certificate);
        }
    }
}
