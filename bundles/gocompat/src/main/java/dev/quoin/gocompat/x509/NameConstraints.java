package dev.quoin.gocompat.x509;

import dev.quoin.gocompat.asn1.DerValue;
import java.net.URI;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The names that a CA may and may not certify (RFC 5280, section 4.2.1.10), for the four kinds that Go checks. */
record NameConstraints(List<DerValue> permitted, List<DerValue> excluded) {
    static final String IDENTIFIER = "2.5.29.30";
    private static final int PERMITTED_TAG = 0xa0;

    static NameConstraints of(X509Certificate authority) {
        NameConstraints constraints = new NameConstraints(new ArrayList<>(), new ArrayList<>());
        for (DerValue subtrees : DerValue.extension(authority, IDENTIFIER)) {
            for (DerValue subtree : subtrees.elements()) {
                (subtrees.tag() == PERMITTED_TAG ? constraints.permitted : constraints.excluded)
                        .add(DerValue.of(subtree.content()));
            }
        }
        return constraints;
    }

    /** Whether every constraint is of a kind that is checked. */
    boolean understood() {
        return permitted.stream().allMatch(base -> CertificateNames.isKnown(base.tag()))
                && excluded.stream().allMatch(base -> CertificateNames.isKnown(base.tag()));
    }

    /** Refuses a certificate with an alternative name outside the constraints. */
    void check(X509Certificate certificate) throws CertificateException {
        for (DerValue name : CertificateNames.alternatives(certificate)) {
            if (!CertificateNames.isKnown(name.tag())) {
                continue;
            }
            List<DerValue> allowed = ofKind(permitted, name);
            if (ofKind(excluded, name).stream().anyMatch(base -> matches(name, base, true))
                    || !(allowed.isEmpty() || allowed.stream().anyMatch(base -> matches(name, base, false)))) {
                throw new CertificateException(
                        "x509: a root or intermediate certificate is not authorized to sign for this name: "
                                + (name.tag() == CertificateNames.IP
                                        ? "one of " + CertificateNames.addresses(certificate)
                                        : name.text()));
            }
        }
    }

    private static List<DerValue> ofKind(List<DerValue> bases, DerValue name) {
        return bases.stream().filter(base -> base.tag() == name.tag()).toList();
    }

    /**
     * A name that cannot be judged matches every exclusion and no permission. As in Go, that includes a host with a final dot,
     * which would escape the exclusion of its domain.
     */
    private static boolean matches(DerValue name, DerValue base, boolean exclusion) {
        if (name.tag() == CertificateNames.IP) {
            return inNetwork(name.content(), base.content());
        }
        String text =
                name.tag() == CertificateNames.URI ? URI.create(name.text()).getHost() : name.text();
        if (text == null || text.endsWith(".")) {
            return exclusion;
        }
        return switch (name.tag()) {
            case CertificateNames.EMAIL ->
                base.text().contains("@")
                        ? base.text().equalsIgnoreCase(text)
                        : inDomain(text.substring(text.lastIndexOf('@') + 1), base.text());
            case CertificateNames.URI ->
                CertificateNames.address(text) != null ? exclusion : inDomain(text, base.text());
            default -> inDomain(text, base.text()) || (exclusion && wildcardCovers(text, base.text()));
        };
    }

    private static boolean wildcardCovers(String name, String domain) {
        int dot = domain.indexOf('.');
        return dot > 0 && name.equalsIgnoreCase("*" + domain.substring(dot));
    }

    private static boolean inDomain(String name, String domain) {
        String lower = name.toLowerCase(Locale.ROOT);
        String suffix = domain.toLowerCase(Locale.ROOT);
        return suffix.isEmpty()
                || lower.equals(suffix)
                || lower.endsWith(suffix.startsWith(".") ? suffix : "." + suffix);
    }

    /** {@code network} is an address and then a mask. */
    private static boolean inNetwork(byte[] address, byte[] network) {
        if (network.length != 2 * address.length) {
            return false;
        }
        for (int i = 0; i < address.length; i++) {
            if (((address[i] ^ network[i]) & network[address.length + i]) != 0) {
                return false;
            }
        }
        return true;
    }
}
