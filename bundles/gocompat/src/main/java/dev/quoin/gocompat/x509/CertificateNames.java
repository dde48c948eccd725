package dev.quoin.gocompat.x509;

import dev.quoin.gocompat.asn1.DerValue;
import dev.quoin.gocompat.net.IpAddresses;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The names in a certificate, read and matched as Go does. The JDK drops all of them if it dislikes one. */
public final class CertificateNames {
    public static final String SUBJECT_ALTERNATIVE_NAME = "2.5.29.17";
    public static final int EMAIL = 0x81;
    public static final int DNS = 0x82;
    public static final int URI = 0x86;
    public static final int IP = 0x87;

    /** The identifier 2.5.4.3. */
    private static final byte[] COMMON_NAME = {0x55, 4, 3};

    private CertificateNames() {}

    /** Whether a name of this kind is one that Go reads. */
    public static boolean isKnown(int kind) {
        return kind == EMAIL || kind == DNS || kind == URI || kind == IP;
    }

    /** The bytes of an IP address, or null for a host name. */
    public static byte @Nullable [] address(String host) {
        byte[] bytes = IpAddresses.parse(host);
        return bytes == null ? null : shortest(bytes);
    }

    /** The subject's last common name, or the empty string. */
    public static String commonName(X509Certificate certificate) {
        String name = "";
        for (DerValue set :
                DerValue.of(certificate.getSubjectX500Principal().getEncoded()).elements()) {
            for (DerValue attribute : set.elements()) {
                List<DerValue> pair = attribute.elements();
                if (Arrays.equals(pair.get(0).content(), COMMON_NAME)) {
                    name = pair.get(1).text();
                }
            }
        }
        return name;
    }

    /** The subject alternative names of all kinds. */
    public static List<DerValue> alternatives(X509Certificate certificate) {
        return DerValue.extension(certificate, SUBJECT_ALTERNATIVE_NAME);
    }

    public static List<String> dnsNames(X509Certificate certificate) {
        return alternatives(certificate).stream()
                .filter(name -> name.tag() == DNS)
                .map(DerValue::text)
                .toList();
    }

    public static List<String> addresses(X509Certificate certificate) {
        return alternatives(certificate).stream()
                .filter(name -> name.tag() == IP)
                .map(name -> IpAddresses.format(shortest(name.content())))
                .toList();
    }

    /** Whether the certificate is valid for a host: an exact name or address, or {@code *} for the first label. */
    public static boolean covers(X509Certificate certificate, String host) {
        byte[] address = address(host);
        if (address != null) {
            return addresses(certificate).contains(IpAddresses.format(address));
        }
        String lower = host.toLowerCase(Locale.ROOT);
        String name = lower.endsWith(".") ? lower.substring(0, lower.length() - 1) : lower;
        int dot = name.indexOf('.');
        String wildcard = dot < 0 ? "*" : "*" + name.substring(dot);
        return !name.isEmpty()
                && dnsNames(certificate).stream()
                        .map(pattern -> pattern.toLowerCase(Locale.ROOT))
                        .anyMatch(pattern -> pattern.equals(lower) || pattern.equals(name) || pattern.equals(wildcard));
    }

    /** Go's message for a host that a certificate does not cover. */
    public static String mismatch(X509Certificate certificate, String host) {
        boolean isAddress = address(host) != null;
        List<String> valid = isAddress ? addresses(certificate) : dnsNames(certificate);
        if (!valid.isEmpty()) {
            return "x509: certificate is valid for " + String.join(", ", valid) + ", not " + host;
        }
        if (isAddress) {
            return "x509: cannot validate certificate for " + host + " because it doesn't contain any IP SANs";
        }
        return commonName(certificate).equalsIgnoreCase(host)
                ? "x509: certificate relies on legacy Common Name field, use SANs instead"
                : "x509: certificate is not valid for any names, but wanted to match " + host;
    }

    /** An IPv4 address that is written as one of IPv6 has four bytes. */
    private static byte[] shortest(byte[] address) {
        byte[] prefix = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, -1};
        boolean mapped = address.length == 16 && Arrays.equals(address, 0, 12, prefix, 0, 12);
        return mapped ? Arrays.copyOfRange(address, 12, 16) : address;
    }
}
