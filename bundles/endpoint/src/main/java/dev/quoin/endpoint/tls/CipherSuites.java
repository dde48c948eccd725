package dev.quoin.endpoint.tls;

import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maps Go's names of cipher suites to the JDK's. */
public final class CipherSuites {
    private static final Logger LOG = LoggerFactory.getLogger(CipherSuites.class);
    /** As in Go, these are always enabled together with TLS 1.3. */
    private static final List<String> TLS13 =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

    /** The suites that the JDK names differently, or has disabled. */
    private static final Map<String, String> RENAMED = Map.of(
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305", "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305", "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_RSA_WITH_RC4_128_SHA", "SSL_RSA_WITH_RC4_128_SHA",
            "TLS_RSA_WITH_3DES_EDE_CBC_SHA", "SSL_RSA_WITH_3DES_EDE_CBC_SHA",
            "TLS_ECDHE_RSA_WITH_RC4_128_SHA", "TLS_ECDHE_RSA_WITH_RC4_128_SHA",
            "TLS_ECDHE_ECDSA_WITH_RC4_128_SHA", "TLS_ECDHE_ECDSA_WITH_RC4_128_SHA",
            "TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA", "TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA");

    private CipherSuites() {}

    /** Refuses a name that neither Go nor the JDK knows. */
    public static void check(List<String> names) throws TlsFilesException {
        // Listing the JVM's suites takes a tenth of a second, and most members have no TLS.
        if (!names.isEmpty()) {
            allowed(names);
        }
    }

    /**
     * The JDK's suites for these names, plus those of TLS 1.3.
     *
     * @throws TlsFilesException for a name that neither Go nor the JDK knows
     */
    static List<String> allowed(List<String> names) throws TlsFilesException {
        Set<String> supported = supported();
        List<String> suites = new ArrayList<>(TLS13);
        for (String name : names) {
            String suite = RENAMED.getOrDefault(name, name);
            if (supported.contains(suite)) {
                suites.add(suite);
            } else if (RENAMED.containsKey(name)) {
                LOG.warn("cipher suite {} is disabled in this JVM; ignoring it", name);
            } else {
                throw new TlsFilesException("unexpected TLS cipher suite \"" + name + '"');
            }
        }
        return suites;
    }

    /** Netty's default suites, followed by those with ChaCha20, which Go enables too. */
    static String[] withChaCha20(List<String> defaults, Set<String> supported) {
        Stream<String> chaCha20 = supported.stream().filter(suite -> suite.matches("TLS_(ECDHE_.*)?CHACHA20.*"));
        return Stream.concat(defaults.stream(), chaCha20.sorted()).distinct().toArray(String[]::new);
    }

    private static Set<String> supported() throws TlsFilesException {
        try {
            return Set.of(SSLContext.getDefault().getSupportedSSLParameters().getCipherSuites());
        } catch (NoSuchAlgorithmException e) {
            throw new TlsFilesException("no TLS in this JVM", e);
        }
    }
}
