package dev.quoin.spring;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/**
 * Keeps an SSL bundle in the PEM files that a member reads. Only this JVM can read the private key.
 *
 * @param prefix what the names of the port's flags begin with: {@code peer-}, or nothing for the client port
 */
record BundleFiles(Path directory, String prefix) {
    private static final Logger LOG = LoggerFactory.getLogger(BundleFiles.class);
    private static final SecureRandom RANDOM = new SecureRandom();

    static void warnOfOptions(SslBundles bundles, String name, String advice) {
        if (bundles.getBundle(name).getOptions().isSpecified()) {
            LOG.warn("Quoin's starter ignores the options of the SSL bundle {}: {}", name, advice);
        }
    }

    /** Writes the files now and after each update of the bundle, and returns the flags that name them. */
    String[] flags(SslBundles bundles, String name) {
        SslBundle bundle = bundles.getBundle(name);
        warnOfOptions(bundles, name, "set quoin.member.flags.cipher-suites and quoin.member.flags.tls-min-version");
        write(bundle);
        bundles.addBundleUpdateHandler(name, this::write);
        List<String> flags = new ArrayList<>(List.of("cert-file=" + file("identity"), "key-file=" + file("identity")));
        if (bundle.getStores().getTrustStore() != null) {
            // The CA demands certificates by itself. A peer port may still be plain while the cluster changes to TLS.
            flags.addAll(List.of("trusted-ca-file=" + file("ca"), "client-cert-auth=" + prefix.isEmpty()));
        }
        return flags.stream().map(flag -> "--" + prefix + flag).toArray(String[]::new);
    }

    private Path file(String name) {
        return directory.resolve(prefix + name + ".pem");
    }

    private void write(SslBundle bundle) {
        try {
            // The certificate and its key share a file, so that the member never reads those of two versions.
            replace(file("identity"), identity(bundle));
            KeyStore trusted = bundle.getStores().getTrustStore();
            if (trusted != null) {
                StringBuilder text = new StringBuilder();
                for (String alias : Collections.list(trusted.aliases())) {
                    text.append(pem("CERTIFICATE", trusted.getCertificate(alias).getEncoded()));
                }
                replace(file("ca"), text);
            }
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException("cannot write the SSL bundle to " + directory + ": " + e, e);
        }
    }

    private static CharSequence identity(SslBundle bundle) throws GeneralSecurityException {
        KeyStore store = bundle.getStores().getKeyStore();
        if (store == null) {
            throw new IllegalArgumentException("the SSL bundle needs a key store with the member's certificate");
        }
        String chosen = bundle.getKey().getAlias();
        String password = Optional.ofNullable(bundle.getKey().getPassword())
                .or(() -> Optional.ofNullable(bundle.getStores().getKeyStorePassword()))
                .orElse("");
        for (String alias : chosen == null ? Collections.list(store.aliases()) : List.of(chosen)) {
            Key key = store.getKey(alias, password.toCharArray());
            if (key instanceof PrivateKey && "PKCS#8".equals(key.getFormat())) {
                StringBuilder text = new StringBuilder();
                for (Certificate certificate : store.getCertificateChain(alias)) {
                    text.append(pem("CERTIFICATE", certificate.getEncoded()));
                }
                return text.append(pem("QUOIN SEALED KEY", sealed(key)));
            }
        }
        throw new IllegalArgumentException("the SSL bundle has no private key that can be exported");
    }

    /** Encrypts a key with a secret that stays in this JVM, in the form that the bundle endpoint reads in {@code SealedKey}. */
    private static byte[] sealed(Key key) throws GeneralSecurityException {
        Object secret = System.getProperties()
                .computeIfAbsent(
                        "quoin.tls.sealing-secret",
                        unused -> Base64.getEncoder().encodeToString(random(32)));
        byte[] nonce = random(12);
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                Cipher.ENCRYPT_MODE,
                new SecretKeySpec(Base64.getDecoder().decode(secret.toString()), "AES"),
                new GCMParameterSpec(128, nonce));
        byte[] sealed = cipher.doFinal(key.getEncoded());
        return ByteBuffer.allocate(nonce.length + sealed.length)
                .put(nonce)
                .put(sealed)
                .array();
    }

    private static byte[] random(int length) {
        byte[] bytes = new byte[length];
        RANDOM.nextBytes(bytes);
        return bytes;
    }

    private static String pem(String type, byte[] content) {
        return "-----BEGIN " + type + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content) + "\n-----END " + type
                + "-----\n";
    }

    /** Only its owner can read a temporary file or directory, and the data directory must be as private as the member would make it. */
    private void replace(Path file, CharSequence text) throws IOException {
        Path data = requireNonNull(directory.getParent());
        if (!Files.exists(data)) {
            Files.move(
                    Files.createTempDirectory(Files.createDirectories(requireNonNull(data.getParent())), "new"), data);
        }
        Path next = Files.createTempFile(Files.createDirectories(directory), "new", ".pem");
        Files.move(Files.writeString(next, text), file, StandardCopyOption.ATOMIC_MOVE);
    }
}
