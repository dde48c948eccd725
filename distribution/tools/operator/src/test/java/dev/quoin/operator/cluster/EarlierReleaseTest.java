package dev.quoin.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.operator.model.ClusterSpec;
import dev.quoin.operator.model.Defaults;
import dev.quoin.operator.model.InvalidSpecException;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clusters that earlier operators have created. */
final class EarlierReleaseTest extends ClusterFixture {
    /** What an operator from before 1.0.0 has recorded for {@link #CLAIMS}. */
    private static final String TEMPLATE = "d426936b-d11e-386c-bef7-68d426af480b";

    @Test
    void keepsItsMembersAndItsUserUntilItAsksForTheDefaults() {
        cluster.apply(SPEC + "size: 1, " + CLAIMS);
        cluster.edit(it -> it.getMetadata().setAnnotations(Map.of(Defaults.ANNOTATION, "{}")));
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

    /** The digests are those that the operator of release 1.0.0 computes. Another one would replace every member. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            d5406f97-7c01-3592-9e51-4b8276fffa68 | size: 1
            5c72ff30-621f-3e04-a7f8-196ce17c140b | size: 1, TLS: {static: {member: {peerSecret: p, serverSecret: s}, operatorSecret: o}}
            5c72ff30-621f-3e04-a7f8-196ce17c140b | size: 1, TLS: {static: {member: {peerSecret: p, serverSecret: s}, operatorSecret: o, mountOperatorSecret: true}}
            a07013f2-ebf0-3d4d-8fca-7869cb122fe0 | size: 1, pod: {labels: {a: b}, DNSTimeoutInSecond: 5, etcdEnv: [{name: A, value: b}]}
            5ec71626-2f97-3252-90d1-3fe81fc30826 | size: 1, pod: {resources: {limits: {memory: 1Gi}}, antiAffinity: true, busyboxImage: b}
            """)
    void aSpecKeepsItsTemplateDigest(String digest, String fields) throws InvalidSpecException {
        cluster.apply(fields);
        MemberPods pods = new MemberPods(
                cluster.resource(), ClusterSpec.parse(cluster.resource().getSpec(), Defaults.COREOS));
        assertThat(pods.annotations()).containsEntry(Labels.TEMPLATE, digest);
    }

    /** The annotations and digests are those of release 2.0.0, for a cluster with an open peer port and one with the CA's file. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            9276f46b-4a3c-3c76-8eda-fc44f8b7fe55 | --listen-peer-urls=http://0.0.0.0:2380 | {"storage":"13Gi","spread":true,"omitOperatorSecret":true}
            b9c6c860-dd9a-31aa-9ae3-a5f982886ca7 | --peer-ca-key-file= | {"image":"shop/quoin:v2.0.0","storage":"13Gi","compaction":"1h","requests":{"cpu":"200m","memory":"256Mi"},"spread":true,"peerCaKey":true,"omitOperatorSecret":true}
            """)
    void aClusterKeepsTheDefaultsThatItHasRecorded(String digest, String flag, String defaults) {
        String image = ", image: 'shop/quoin:v2.0.0'";
        cluster.apply("size: 1" + image);
        cluster.edit(it -> it.getMetadata().setAnnotations(Map.of(Defaults.ANNOTATION, defaults)));
        String first = running("size: 1" + image).getFirst();
        cluster.edit(it -> it.getMetadata().setAnnotations(Map.of()));

        assertThat(running("size: 2" + image)).contains(first).map(cluster::pod).allSatisfy(pod -> {
            assertThat(pod.getMetadata().getAnnotations())
                    .containsEntry(Labels.TEMPLATE, digest)
                    .containsEntry(Defaults.ANNOTATION, defaults);
            assertThat(pod.getSpec().getContainers().getFirst().getCommand()).anyMatch(it -> it.startsWith(flag));
        });
        assertThat(cluster.names(Secret.class)).doesNotContain("db-peer-certificate");
    }

    private List<Long> users() {
        return cluster.all(Pod.class).stream()
                .map(pod -> pod.getSpec().getSecurityContext().getRunAsUser())
                .toList();
    }
}
