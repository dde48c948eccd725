package dev.quoin.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A cluster that an operator without security defaults has created. */
final class EarlierReleaseTest extends ClusterFixture {
    /** What release a66e5eef records for {@link #CLAIMS}. */
    private static final String TEMPLATE = "d426936b-d11e-386c-bef7-68d426af480b";

    @Test
    void keepsItsMembersAndItsUserUntilItAsksForTheDefaults() {
        String first = running(SPEC + "size: 1, " + CLAIMS).get(0);
        for (HasMetadata object : List.of(
                cluster.pod(first), cluster.all(PersistentVolumeClaim.class).get(0))) {
            object.getMetadata().getAnnotations().remove(Labels.SECURITY_DEFAULTS);
            object.getMetadata().getAnnotations().put(Labels.TEMPLATE, TEMPLATE);
            client.resource(object).update();
        }
        cluster.settle();
        assertThat(cluster.etcd.calls).isEmpty();

        deleteAll(Pod.class);
        List<String> members = running(SPEC + "size: 2, " + CLAIMS);
        assertThat(members).contains(first);
        assertThat(users()).containsExactly(null, null);

        cluster.edit(it -> it.getMetadata().setAnnotations(Map.of(Labels.SECURITY_DEFAULTS, "true")));
        assertThat(running(SPEC + "size: 2, " + CLAIMS)).doesNotContainAnyElementsOf(members);
        assertThat(users()).containsExactly(1000L, 1000L);
    }

    private List<Long> users() {
        return cluster.all(Pod.class).stream()
                .map(pod -> pod.getSpec().getSecurityContext().getRunAsUser())
                .toList();
    }
}
