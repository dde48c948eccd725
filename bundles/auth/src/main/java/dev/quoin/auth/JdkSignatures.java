package dev.quoin.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.jca.JCAContext;
import com.nimbusds.jose.util.Base64URL;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.util.Set;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * HMAC and Ed25519 from the JDK, for Nimbus. Its own HMAC refuses short secrets that etcd accepts, and its Ed25519 needs a
 * further library.
 */
final class JdkSignatures implements JWSSigner, JWSVerifier {
    private static final String ED25519 = "Ed25519";

    private final JWSAlgorithm method;
    private final Key key;

    private JdkSignatures(JWSAlgorithm method, Key key) {
        this.method = method;
        this.key = key;
    }

    static JdkSignatures hmac(JWSAlgorithm method, byte[] secret) {
        return new JdkSignatures(
                method, new SecretKeySpec(secret, "HmacSHA" + method.getName().substring(2)));
    }

    /** Signs with a private key, or verifies with a public one. */
    static JdkSignatures ed25519(Key key) {
        return new JdkSignatures(JWSAlgorithm.EdDSA, key);
    }

    @Override
    public Base64URL sign(JWSHeader header, byte[] content) throws JOSEException {
        try {
            if (key instanceof PrivateKey privateKey) {
                Signature signature = Signature.getInstance(ED25519);
                signature.initSign(privateKey);
                signature.update(content);
                return Base64URL.encode(signature.sign());
            }
            return Base64URL.encode(mac(content));
        } catch (GeneralSecurityException e) {
            throw new JOSEException(String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    public boolean verify(JWSHeader header, byte[] content, Base64URL given) throws JOSEException {
        try {
            if (key instanceof PublicKey publicKey) {
                Signature signature = Signature.getInstance(ED25519);
                signature.initVerify(publicKey);
                signature.update(content);
                return signature.verify(given.decode());
            }
            return MessageDigest.isEqual(mac(content), given.decode());
        } catch (java.security.SignatureException e) {
            return false;
        } catch (GeneralSecurityException e) {
            throw new JOSEException(String.valueOf(e.getMessage()), e);
        }
    }

    private byte[] mac(byte[] content) throws GeneralSecurityException {
        Mac mac = Mac.getInstance(key.getAlgorithm());
        mac.init(key);
        return mac.doFinal(content);
    }

    @Override
    public Set<JWSAlgorithm> supportedJWSAlgorithms() {
        return Set.of(method);
    }

    @Override
    public JCAContext getJCAContext() {
        return new JCAContext();
    }
}
