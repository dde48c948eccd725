package dev.quoin.client.tls;

import dev.quoin.gocompat.pem.Pem;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/** A client certificate and its key, read from their files for each handshake. */
public final class FileIdentity extends X509ExtendedKeyManager {
    /** Decides whether a certificate may be presented. */
    public interface Check {
        void check(X509Certificate certificate) throws IOException;
    }

    private static final String ALIAS = "client";

    private record Pair(List<X509Certificate> chain, PrivateKey key) {}

    private interface Source {
        Pair read() throws IOException;
    }

    private final Source source;
    private volatile Pair pair;

    public FileIdentity(Path certFile, Path keyFile, Check check) throws IOException {
        this(() -> {
            Pair pair = pair(Pem.certificates(certFile), Pem.privateKey(keyFile), keyFile + ", " + certFile);
            check.check(pair.chain().get(0));
            return pair;
        });
    }

    private FileIdentity(Source source) throws IOException {
        this.source = source;
        pair = source.read();
    }

    /** For a key that has been read, and has no file. An error names the key and the certificate by {@code names}. */
    public static FileIdentity of(List<X509Certificate> chain, PrivateKey key, String names) throws IOException {
        Pair fixed = pair(chain, key, names);
        return new FileIdentity(() -> fixed);
    }

    private static Pair pair(List<X509Certificate> chain, PrivateKey key, String names) throws IOException {
        if (!matches(key, chain.get(0).getPublicKey())) {
            throw new IOException("tls: private key does not match public key (" + names + ")");
        }
        return new Pair(chain, key);
    }

    private static boolean matches(PrivateKey key, PublicKey certified) {
        try {
            Signature signature = Signature.getInstance(
                    switch (key.getAlgorithm()) {
                        case "EC" -> "SHA256withECDSA";
                        case "RSA" -> "SHA256withRSA";
                        default -> key.getAlgorithm();
                    });
            signature.initSign(key);
            signature.update((byte) 0);
            byte[] signed = signature.sign();
            signature.initVerify(certified);
            signature.update((byte) 0);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private Pair reload() {
        try {
            return source.read();
        } catch (IOException e) {
            return pair; // The files are being replaced, or the new certificate is refused.
        }
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
        if (!Arrays.asList(keyTypes).contains(pair.key().getAlgorithm())) {
            return null;
        }
        pair = reload();
        return ALIAS;
    }

    @Override
    public @Nullable String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return chooseClientAlias(keyTypes, issuers, null);
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return pair.chain().toArray(new X509Certificate[0]);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return pair.key();
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return new String[] {ALIAS};
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return new String[0];
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return null;
    }
}
