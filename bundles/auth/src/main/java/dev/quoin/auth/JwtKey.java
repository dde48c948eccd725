package dev.quoin.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.crypto.opts.AllowWeakRSAKey;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import dev.quoin.api.server.MemberException;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPrivateKey;
import java.security.interfaces.RSAPublicKey;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Signs and verifies tokens with one method and one key. Tokens of any other method are refused, whatever their header says.
 *
 * @param signer null where only the public key is configured
 */
record JwtKey(JWSAlgorithm method, @Nullable JWSSigner signer, JWSVerifier verifier) {
    static final List<String> METHODS = List.of(
            "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "HS256", "HS384", "HS512",
            "EdDSA");

    /** The key in two files' contents, either of which may be empty. */
    static JwtKey of(String name, byte[] privateFile, byte[] publicFile) throws GeneralSecurityException {
        JWSAlgorithm method = JWSAlgorithm.parse(name);
        boolean hmac = name.startsWith("HS");
        if (privateFile.length == 0 && (hmac || publicFile.length == 0)) {
            throw new InvalidKeyException("missing key data; give priv-key" + (hmac ? "" : " or pub-key"));
        }
        if (hmac) {
            JdkSignatures mac = JdkSignatures.hmac(method, privateFile);
            return new JwtKey(method, mac, mac);
        }
        PemKeys pem = new PemKeys(name);
        PrivateKey privateKey = privateFile.length == 0 ? null : pem.privateKey(privateFile);
        List<PublicKey> candidates = privateKey == null || publicFile.length > 0
                ? List.of(pem.publicKey(publicFile))
                : PublicKeys.candidates(privateKey);
        try {
            JWSSigner signer = privateKey == null ? null : signer(privateKey);
            for (PublicKey candidate : candidates) {
                JwtKey key = new JwtKey(method, signer, verifier(candidate));
                if (!key.verifier().supportedJWSAlgorithms().contains(method)) {
                    throw new InvalidKeyException("the key's curve does not match sign-method=" + method
                            + "; use the method for that curve, or another key");
                }
                if (signer == null || key.signed(key.signedWith(signer, new JWTClaimsSet.Builder().build()))) {
                    return key;
                }
            }
        } catch (JOSEException e) {
            throw new InvalidKeyException(e.getMessage(), e);
        }
        throw new InvalidKeyException("public and private keys don't match");
    }

    String sign(JWTClaimsSet claims) throws MemberException {
        if (signer == null) {
            throw new MemberException("auth: token signing attempted with verify-only key");
        }
        try {
            return signedWith(signer, claims).serialize();
        } catch (JOSEException e) {
            throw new MemberException("auth: failed to sign a token: " + e.getMessage());
        }
    }

    boolean signed(SignedJWT token) throws JOSEException {
        return token.getHeader().getAlgorithm().equals(method) && token.verify(verifier);
    }

    private SignedJWT signedWith(JWSSigner with, JWTClaimsSet claims) throws JOSEException {
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(method).type(JOSEObjectType.JWT).build(), claims);
        token.sign(with);
        return token;
    }

    /** etcd accepts RSA keys below 2048 bits, so existing ones must keep working. */
    private static JWSSigner signer(PrivateKey key) throws JOSEException {
        if (key instanceof ECPrivateKey ec) {
            return new ECDSASigner(ec);
        }
        return key instanceof EdECPrivateKey
                ? JdkSignatures.ed25519(key)
                : new RSASSASigner(key, Set.of(AllowWeakRSAKey.getInstance()));
    }

    private static JWSVerifier verifier(PublicKey key) throws JOSEException {
        if (key instanceof ECPublicKey ec) {
            return new ECDSAVerifier(ec);
        }
        return key instanceof RSAPublicKey rsa ? new RSASSAVerifier(rsa) : JdkSignatures.ed25519(key);
    }
}
