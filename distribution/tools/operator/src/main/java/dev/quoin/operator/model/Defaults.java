package dev.quoin.operator.model;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimSpec;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a cluster has where its spec says nothing. It is chosen when the cluster is founded, and stored as JSON; see the operator's
 * {@code FORMAT.md}. A field that is not set leaves the default of coreos's operator.
 *
 * @param image of the members, unless the spec has an image, a repository or a version
 * @param storage the size of each member's claim in the default storage class
 * @param compaction how long the history is kept
 * @param requests the CPU and memory that a member requests
 * @param spread whether members prefer nodes and zones that have no other member
 * @param peerCaKey whether members issue their peer certificates from a Secret that the operator makes
 * @param peerSecret the Secret with a peer certificate that the operator makes, unless the spec names another
 * @param omitOperatorSecret whether the members' pods do without the operator's TLS Secret
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_DEFAULT)
public record Defaults(
        @Nullable String image,
        @Nullable List<LocalObjectReference> imagePullSecrets,
        @Nullable String storage,
        @Nullable String compaction,
        @Nullable Map<String, Quantity> requests,
        boolean spread,
        boolean peerCaKey,
        @Nullable String peerSecret,
        boolean omitOperatorSecret) {
    public static final String ANNOTATION = EtcdCluster.GROUP + "/defaults";

    /** Those of coreos's operator, which a cluster keeps if an operator before 2.0 has founded it. */
    public static final Defaults COREOS = new Defaults(null, null, null, null, null, false, false, null, false);

    private static final ObjectMapper JSON = new ObjectMapper();

    public static Defaults parse(String annotation) throws InvalidSpecException {
        try {
            return Objects.requireNonNullElse(JSON.readValue(annotation, Defaults.class), COREOS);
        } catch (JsonProcessingException e) {
            throw new InvalidSpecException(
                    "metadata.annotations", ANNOTATION + " must be what the operator has written, or {}");
        }
    }

    public String annotation() {
        return JSON.valueToTree(this).toString();
    }

    public Defaults withStorage(String size) {
        return new Defaults(
                image, imagePullSecrets, size, compaction, requests, spread, peerCaKey, peerSecret, omitOperatorSecret);
    }

    public static PersistentVolumeClaimSpec claim(String storage) {
        return new PersistentVolumeClaimSpecBuilder()
                .withAccessModes("ReadWriteOnce")
                .withNewResources()
                .addToRequests("storage", new Quantity(storage))
                .endResources()
                .build();
    }

    /** Returns the policy with these defaults in the fields that it leaves out. */
    PodPolicy fill(PodPolicy pod) {
        List<EnvVar> variables = pod.etcdEnv();
        if (compaction != null && !pod.hasVariable("ETCD_AUTO_COMPACTION_")) {
            variables = new ArrayList<>(Objects.requireNonNullElse(variables, List.of()));
            variables.add(new EnvVar("ETCD_AUTO_COMPACTION_MODE", "periodic", null));
            variables.add(new EnvVar("ETCD_AUTO_COMPACTION_RETENTION", compaction, null));
        }
        return new PodPolicy(
                pod.labels(),
                pod.annotations(),
                pod.nodeSelector(),
                pod.affinity(),
                pod.antiAffinity(),
                pod.resources() == null && requests != null
                        ? new ResourceRequirementsBuilder()
                                .withRequests(requests)
                                .build()
                        : pod.resources(),
                pod.tolerations(),
                variables,
                pod.persistentVolumeClaimSpec() == null && storage != null
                        ? claim(storage)
                        : pod.persistentVolumeClaimSpec(),
                pod.busyboxImage(),
                pod.securityContext(),
                pod.containerSecurityContext(),
                pod.imagePullSecrets() == null ? imagePullSecrets : pod.imagePullSecrets(),
                pod.priorityClassName(),
                pod.topologySpreadConstraints(),
                pod.dnsTimeoutInSecond(),
                pod.serviceAccountName(),
                pod.volumes(),
                pod.volumeMounts());
    }
}
