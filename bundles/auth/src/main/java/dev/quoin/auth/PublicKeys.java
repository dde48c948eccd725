package dev.quoin.auth;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.EdECPrivateKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.ECFieldFp;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.NamedParameterSpec;
import java.security.spec.RSAPublicKeySpec;
import java.util.List;
import javax.crypto.KeyAgreement;

/** Derives a public key from a private one, because {@code pub-key} is optional and the JDK has no call for it. */
final class PublicKeys {
    private PublicKeys() {}

    /** Keys of which one belongs to the private key; a test signature tells which. */
    static List<PublicKey> candidates(PrivateKey key) throws GeneralSecurityException {
        if (key instanceof RSAPrivateCrtKey rsa) {
            return List.of(KeyFactory.getInstance("RSA")
                    .generatePublic(new RSAPublicKeySpec(rsa.getModulus(), rsa.getPublicExponent())));
        } else if (key instanceof ECPrivateKey ec) {
            return points(ec);
        } else if (key instanceof EdECPrivateKey ed && ed.getBytes().isPresent()) {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("Ed25519");
            generator.initialize(
                    NamedParameterSpec.ED25519, new Seed(ed.getBytes().get()));
            return List.of(generator.generateKeyPair().getPublic());
        }
        throw new InvalidKeyException("the public key cannot be derived from priv-key; give pub-key too");
    }

    /** A key agreement with the curve's generator yields x. For the NIST curves p mod 4 is 3, so y = ±(y²)^((p+1)/4). */
    private static List<PublicKey> points(ECPrivateKey key) throws GeneralSecurityException {
        ECParameterSpec curve = key.getParams();
        KeyFactory factory = KeyFactory.getInstance("EC");
        KeyAgreement agreement = KeyAgreement.getInstance("ECDH");
        agreement.init(key);
        agreement.doPhase(factory.generatePublic(new ECPublicKeySpec(curve.getGenerator(), curve)), true);
        BigInteger x = new BigInteger(1, agreement.generateSecret());
        BigInteger p = ((ECFieldFp) curve.getCurve().getField()).getP();
        BigInteger y = x.pow(3)
                .add(curve.getCurve().getA().multiply(x))
                .add(curve.getCurve().getB())
                .modPow(p.add(BigInteger.ONE).shiftRight(2), p);
        return List.of(
                factory.generatePublic(new ECPublicKeySpec(new ECPoint(x, y), curve)),
                factory.generatePublic(new ECPublicKeySpec(new ECPoint(x, p.subtract(y)), curve)));
    }

    /** An Ed25519 private key is the 32 bytes that its generator drew. */
    private static final class Seed extends SecureRandom {
        private static final long serialVersionUID = 1L;

        private final byte[] seed;

        Seed(byte[] seed) {
            this.seed = seed;
        }

        @Override
        public void nextBytes(byte[] bytes) {
            System.arraycopy(seed, 0, bytes, 0, bytes.length);
        }
    }
}
