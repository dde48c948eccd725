package dev.quoin.operator.model;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimSpec;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** {@code spec.pod}: how the pods of members are made. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PodPolicy(
        @Nullable Map<String, String> labels,
        @Nullable Map<String, String> annotations,
        @Nullable Map<String, String> nodeSelector,
        @Nullable Affinity affinity,
        @Nullable Boolean antiAffinity,
        @Nullable ResourceRequirements resources,
        @Nullable List<Toleration> tolerations,
        @Nullable List<EnvVar> etcdEnv,
        @Nullable PersistentVolumeClaimSpec persistentVolumeClaimSpec,
        @Nullable String busyboxImage,
        @Nullable PodSecurityContext securityContext,
        @Nullable SecurityContext containerSecurityContext,
        @Nullable List<LocalObjectReference> imagePullSecrets,
        @Nullable String priorityClassName,
        @Nullable List<TopologySpreadConstraint> topologySpreadConstraints,
        @JsonProperty("DNSTimeoutInSecond") @Nullable Long dnsTimeoutInSecond,
        @Nullable String serviceAccountName,
        @Nullable List<Volume> volumes,
        @Nullable List<VolumeMount> volumeMounts) {

    /** Whether {@code etcdEnv} has a variable whose name begins so. */
    public boolean hasVariable(String prefix) {
        return etcdEnv != null && etcdEnv.stream().anyMatch(it -> it.getName().startsWith(prefix));
    }
}
