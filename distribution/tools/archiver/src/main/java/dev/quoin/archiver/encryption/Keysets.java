package dev.quoin.archiver.encryption;

import com.google.crypto.tink.KeysetHandle;
import com.google.crypto.tink.Parameters;
import com.google.crypto.tink.hybrid.HpkeParameters;
import com.google.crypto.tink.hybrid.HybridConfig;
import com.google.crypto.tink.streamingaead.AesGcmHkdfStreamingParameters;
import com.google.crypto.tink.streamingaead.StreamingAeadConfig;
import java.security.GeneralSecurityException;
import java.util.HexFormat;

/** The algorithms, and Tink's registration of them. */
final class Keysets {

    private static final int KEY_BYTES = 32;
    private static final int CIPHERTEXT_SEGMENT_BYTES = 1 << 16;

    private Keysets() {}

    /** Must precede the parsing of a keyset. It can be repeated. */
    static void register() throws GeneralSecurityException {
        HybridConfig.register();
        StreamingAeadConfig.register();
    }

    /** Of a user's key pair. */
    static Parameters hybrid() throws GeneralSecurityException {
        return HpkeParameters.builder()
                .setKemId(HpkeParameters.KemId.DHKEM_X25519_HKDF_SHA256)
                .setKdfId(HpkeParameters.KdfId.HKDF_SHA256)
                .setAeadId(HpkeParameters.AeadId.AES_256_GCM)
                .setVariant(HpkeParameters.Variant.TINK)
                .build();
    }

    /** Of the key of one file. */
    static Parameters streaming() throws GeneralSecurityException {
        return AesGcmHkdfStreamingParameters.builder()
                .setKeySizeBytes(KEY_BYTES)
                .setDerivedAesGcmKeySizeBytes(KEY_BYTES)
                .setHkdfHashType(AesGcmHkdfStreamingParameters.HashType.SHA256)
                .setCiphertextSegmentSizeBytes(CIPHERTEXT_SEGMENT_BYTES)
                .build();
    }

    /** As in the name of a file. */
    static String id(KeysetHandle.Entry key) {
        return HexFormat.of().toHexDigits(key.getId());
    }
}
