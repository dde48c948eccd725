package dev.quoin.operator.runtime;

import dev.quoin.archiver.encryption.PrivateKeys;
import dev.quoin.archiver.encryption.PublicKey;
import dev.quoin.archiver.store.RefusedException;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads the keys of an encrypted archive from a Secret, whose name is empty for an archive in the clear. */
public record ArchiveKeys(KubernetesClient kubernetes) {
    public static final String FIELD = "spec.encryptionSecret";

    private static final String PUBLIC = "public-key";
    private static final String PRIVATE = "private-key";

    public @Nullable PublicKey publicKey(String namespace, String name) throws IOException {
        if (name.isEmpty()) {
            return null;
        }
        SecretData secret = SecretData.read(kubernetes, namespace, name, FIELD);
        try {
            return PublicKey.parse(secret.required(PUBLIC));
        } catch (RefusedException e) {
            throw secret.problem("has a wrong " + PUBLIC + ": " + e.getMessage());
        }
    }

    public PrivateKeys privateKeys(String namespace, String name) throws IOException {
        if (name.isEmpty()) {
            return PrivateKeys.NONE;
        }
        SecretData secret = SecretData.read(kubernetes, namespace, name, FIELD);
        try {
            return PrivateKeys.parse(secret.required(PRIVATE));
        } catch (RefusedException e) {
            throw secret.problem("has a wrong " + PRIVATE + ": " + e.getMessage());
        }
    }
}
