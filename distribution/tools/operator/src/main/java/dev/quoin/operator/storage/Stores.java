package dev.quoin.operator.storage;

import dev.quoin.archiver.bucket.AzureStore;
import dev.quoin.archiver.bucket.BucketConnection;
import dev.quoin.archiver.bucket.GcsStore;
import dev.quoin.archiver.bucket.S3Store;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.operator.runtime.SecretData;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Opens the store of a location, with the Secret in the resource's namespace. */
public final class Stores {
    private final KubernetesClient kubernetes;
    private final Path volume;
    private final boolean ambientCredentials;

    /**
     * Creates the factory.
     *
     * @param volume holds one directory for each namespace
     * @param ambientCredentials whether a location without a Secret may use the operator's own cloud identity
     */
    public Stores(KubernetesClient kubernetes, Path volume, boolean ambientCredentials) {
        this.kubernetes = kubernetes;
        this.volume = volume;
        this.ambientCredentials = ambientCredentials;
    }

    public ArchiveStore open(Location location, String namespace) throws IOException {
        Location.Type type = location.type();
        if (type == Location.Type.VOLUME) {
            if (!Files.isDirectory(volume)) {
                throw new IOException(type.field() + ": the operator has no volume at " + volume
                        + "; mount one there in the operator's pod, or set -backup-dir");
            }
            return new VolumeStore(volume.resolve(namespace));
        }
        if (location.secret().isEmpty()) {
            if (!ambientCredentials) {
                throw new IOException(
                        type.secretField() + ": is required unless the operator runs with -ambient-credentials");
            }
            return switch (type) {
                case S3 -> S3Store.ambient(location.bucket(), "", location.pathStyle(), BucketConnection.AWS);
                case ABS -> AzureStore.ambient(location.bucket(), "", System.getenv(), BucketConnection.DEFAULT);
                default -> GcsStore.ambient(location.bucket(), "", BucketConnection.DEFAULT);
            };
        }
        SecretData secret = SecretData.read(kubernetes, namespace, location.secret(), type.secretField());
        return switch (type) {
            case S3 -> BucketSecrets.s3(location, secret);
            case ABS -> BucketSecrets.azure(location, secret);
            default -> BucketSecrets.gcs(location, secret);
        };
    }
}
