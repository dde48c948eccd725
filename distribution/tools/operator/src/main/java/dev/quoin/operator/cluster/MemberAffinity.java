package dev.quoin.operator.cluster;

import dev.quoin.operator.model.ClusterSpec;
import dev.quoin.operator.model.PodPolicy;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodAffinityTermBuilder;
import io.fabric8.kubernetes.api.model.WeightedPodAffinityTerm;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the pod of a member away from the others.
 *
 * @param build the same for the members that one rollout creates
 */
record MemberAffinity(String cluster, ClusterSpec spec, String build) {
    private static final String NODE = "kubernetes.io/hostname";
    private static final String ZONE = "topology.kubernetes.io/zone";

    /** The labels that {@link #affinity} needs on the pod. */
    Map<String, String> labels() {
        return spreads() ? Map.of(Labels.BUILD, build) : Map.of();
    }

    @Nullable
    Affinity affinity() {
        if (spreads()) {
            // During a rollout every node may have an old member, which will leave. So the new members count for more.
            Map<String, String> all = Map.of(Labels.CLUSTER, cluster);
            Map<String, String> alike = Map.of(Labels.CLUSTER, cluster, Labels.BUILD, build);
            return new AffinityBuilder()
                    .withNewPodAntiAffinity()
                    .withPreferredDuringSchedulingIgnoredDuringExecution(
                            new WeightedPodAffinityTerm(term(alike, NODE), 100),
                            new WeightedPodAffinityTerm(term(alike, ZONE), 100),
                            new WeightedPodAffinityTerm(term(all, NODE), 40),
                            new WeightedPodAffinityTerm(term(all, ZONE), 20))
                    .endPodAntiAffinity()
                    .build();
        }
        PodPolicy policy = spec.pod();
        if (policy.affinity() != null || !Objects.equals(policy.antiAffinity(), true)) {
            return policy.affinity();
        }
        return new AffinityBuilder()
                .withNewPodAntiAffinity()
                .withRequiredDuringSchedulingIgnoredDuringExecution(term(Map.of(Labels.CLUSTER, cluster), NODE))
                .endPodAntiAffinity()
                .build();
    }

    private boolean spreads() {
        PodPolicy policy = spec.pod();
        return spec.defaults().spread()
                && policy.affinity() == null
                && policy.antiAffinity() == null
                && policy.topologySpreadConstraints() == null;
    }

    private static PodAffinityTerm term(Map<String, String> labels, String topologyKey) {
        return new PodAffinityTermBuilder()
                .withNewLabelSelector()
                .withMatchLabels(labels)
                .endLabelSelector()
                .withTopologyKey(topologyKey)
                .build();
    }
}
