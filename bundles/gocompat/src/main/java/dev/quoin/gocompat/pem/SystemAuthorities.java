package dev.quoin.gocompat.pem;

import dev.quoin.os.SystemFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * The authorities that are trusted where no CA file is given. Go reads one bundle, which {@code SSL_CERT_FILE} replaces, and
 * some directories, which {@code SSL_CERT_DIR} replaces. The JVM's trust store is added unless both are set, and stands in
 * for the system's files if {@code javax.net.ssl.trustStore} names one.
 */
public final class SystemAuthorities {
    private static final List<String> BUNDLES = List.of(
            "ssl/certs/ca-certificates.crt",
            "pki/tls/certs/ca-bundle.crt",
            "ssl/ca-bundle.pem",
            "pki/tls/cacert.pem",
            "pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
            "ssl/cert.pem");
    private static final String DIRECTORIES =
            SystemFiles.etc("ssl/certs") + File.pathSeparator + SystemFiles.etc("pki/tls/certs");

    private SystemAuthorities() {}

    public static List<X509Certificate> of(Map<String, String> environment) throws GeneralSecurityException {
        String file = environment.getOrDefault("SSL_CERT_FILE", "");
        String directories = environment.getOrDefault("SSL_CERT_DIR", "");
        Set<X509Certificate> authorities = new LinkedHashSet<>();
        if (file.isEmpty() || directories.isEmpty()) {
            TrustManagerFactory jvm = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            jvm.init((KeyStore) null);
            authorities.addAll(List.of(((X509TrustManager) jvm.getTrustManagers()[0]).getAcceptedIssuers()));
        }
        if (System.getProperty("javax.net.ssl.trustStore") == null) {
            file = file.isEmpty() ? systemBundle() : file;
            directories = directories.isEmpty() ? DIRECTORIES : directories;
        }
        Set<Path> read = new LinkedHashSet<>();
        add(Path.of(file), read, authorities);
        for (String directory : directories.split(File.pathSeparator, -1)) {
            if (!directory.isEmpty()) {
                try (Stream<Path> entries = Files.list(Path.of(directory))) {
                    entries.forEach(entry -> add(entry, read, authorities));
                } catch (IOException e) {
                    // As in Go, what cannot be read is passed over.
                }
            }
        }
        return List.copyOf(authorities);
    }

    private static String systemBundle() {
        return BUNDLES.stream()
                .map(SystemFiles::etc)
                .filter(Files::isReadable)
                .map(Path::toString)
                .findFirst()
                .orElse("");
    }

    private static void add(Path file, Set<Path> read, Set<X509Certificate> authorities) {
        try {
            if (Files.isRegularFile(file) && read.add(file.toRealPath())) {
                authorities.addAll(Pem.validCertificates(file));
            }
        } catch (IOException e) {
            // As in Go, what cannot be read is passed over.
        }
    }
}
