package dev.quoin.operator.runtime;

import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.util.Objects;
import java.util.Optional;

/** Reads and writes a status past the informer's cache, for reconcilers that must not repeat a step. */
public final class Statuses {
    private static final int ATTEMPTS_MAX = 5;

    private Statuses() {}

    /** The resource as it is now; empty if it was deleted, even if another has its name. */
    public static <R extends CustomResource<?, ?>> Optional<R> current(KubernetesClient kubernetes, R known) {
        return Optional.ofNullable(kubernetes.resource(known).get())
                .filter(it ->
                        it.getMetadata().getUid().equals(known.getMetadata().getUid()))
                .filter(it -> !it.isMarkedForDeletion());
    }

    /**
     * Stores the status, and sets it in the given resource.
     *
     * @throws KubernetesClientException also if the resource was deleted, which ends the work on it
     */
    public static <S, R extends CustomResource<?, S>> void write(KubernetesClient kubernetes, R resource, S status) {
        for (int attempt = 1; !Objects.equals(resource.getStatus(), status); attempt++) {
            R stored = current(kubernetes, resource)
                    .orElseThrow(() -> new KubernetesClientException(
                            resource.getKind() + " " + resource.getMetadata().getName() + " was deleted"));
            stored.setStatus(status);
            try {
                kubernetes.resource(stored).lockResourceVersion().updateStatus();
                resource.setStatus(status);
            } catch (KubernetesClientException e) {
                if (e.getCode() != HttpURLConnection.HTTP_CONFLICT || attempt == ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }
}
