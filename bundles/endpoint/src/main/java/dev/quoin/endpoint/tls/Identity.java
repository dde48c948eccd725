package dev.quoin.endpoint.tls;

import dev.quoin.gocompat.x509.PeerCa;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A certificate chain and its key. As in Go, the chain is sent as the file has it, in any order and whichever CAs the other
 * side names; the JDK's key managers refuse both.
 */
final class Identity extends X509ExtendedKeyManager {
    private static final String ALIAS = "own";

    private final List<X509Certificate> chain;
    private final PrivateKey key;

    private Identity(List<X509Certificate> chain, PrivateKey key) {
        this.chain = chain;
        this.key = key;
    }

    static Identity of(PeerCa.Issued issued) {
        return new Identity(issued.chain(), issued.key());
    }

    List<X509Certificate> chain() {
        return chain;
    }

    /** Reads both files, and refuses a key that does not belong to the first certificate. */
    static Identity read(Path certificateFile, Path keyFile) throws TlsFilesException {
        List<X509Certificate> chain = PemFile.read(certificateFile).certificates();
        if (chain.isEmpty()) {
            throw new TlsFilesException("tls: failed to find any PEM certificate in " + certificateFile);
        }
        PrivateKey key = PemFile.read(keyFile).privateKey();
        PublicKey certified = chain.get(0).getPublicKey();
        String files = " (certificate " + certificateFile + ", key " + keyFile + ")";
        if (!family(key.getAlgorithm()).equals(family(certified.getAlgorithm()))) {
            throw new TlsFilesException("tls: private key type does not match public key type" + files);
        }
        try {
            if (!belongTogether(key, certified)) {
                throw new TlsFilesException("tls: private key does not match public key" + files);
            }
        } catch (GeneralSecurityException e) {
            throw new TlsFilesException("tls: unsupported key" + files, e);
        }
        return new Identity(chain, key);
    }

    private static String family(String algorithm) {
        return algorithm.startsWith("Ed") ? "EdDSA" : algorithm;
    }

    private static boolean belongTogether(PrivateKey key, PublicKey certified) throws GeneralSecurityException {
        if (key instanceof RSAKey own && certified instanceof RSAKey other) {
            return own.getModulus().equals(other.getModulus());
        }
        Signature signature = Signature.getInstance(key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "EdDSA");
        signature.initSign(key);
        signature.update((byte) 0);
        byte[] signed = signature.sign();
        try {
            signature.initVerify(certified);
            signature.update((byte) 0);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            // The keys are on different curves.
            return false;
        }
    }

    private @Nullable String alias(String... keyTypes) {
        String own = family(key.getAlgorithm());
        return Arrays.stream(keyTypes).anyMatch(type -> family(type).equals(own)) ? ALIAS : null;
    }

    @Override
    public @Nullable String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return alias(keyTypes);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return alias(keyType);
    }

    @Override
    public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return alias(keyTypes);
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return alias(keyType);
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return alias(keyType) == null ? new String[0] : new String[] {ALIAS};
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return getClientAliases(keyType, issuers);
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return chain.toArray(new X509Certificate[0]);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return key;
    }
}
