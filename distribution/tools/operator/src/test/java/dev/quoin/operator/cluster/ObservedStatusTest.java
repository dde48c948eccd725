package dev.quoin.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.operator.model.ClusterSpec;
import dev.quoin.operator.model.ClusterStatus;
import dev.quoin.operator.plan.Findings.Alarm;
import dev.quoin.operator.plan.MemberChecks;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The status follows the cluster, whatever is wrong with its spec or its namespace. */
final class ObservedStatusTest extends ClusterFixture {
    private static final String TLS =
            "TLS: {static: {member: {peerSecret: tls, serverSecret: tls}, operatorSecret: tls}}";

    @BeforeEach
    void createSecret() {
        cluster.probesPass = true;
        create(Secret.class, "tls", "type: kubernetes.io/tls, data: {tls.crt: AA==, tls.key: AA==, ca.crt: AA==}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"size: 0", "size: 1", "size: 1, clientAuthSecret: absent, " + TLS})
    void showsAlarmsAndLostMembersUnderAWrongSpec(String wrong) {
        String member = running(SPEC + "size: 1, " + TLS).get(0);
        cluster.apply(SPEC + wrong);
        cluster.etcd.alarms.add(new Alarm(1, "NOSPACE"));
        cluster.settle();
        assertThat(cluster.status().alarms()).containsExactly(new ClusterStatus.Alarm("NOSPACE", member));
        assertFollowsThePods();
    }

    @Test
    void followsTheProbesWithoutTheOperatorsSecret() {
        running(SPEC + "size: 1, " + TLS);
        deleteAll(Secret.class);
        cluster.settle();
        assertFollowsThePods();
    }

    private void assertFollowsThePods() {
        assertThat(cluster.conditions()).contains(AVAILABLE);
        assertThat(cluster.status().readyMembers()).isOne();
        deleteAll(Pod.class);
        cluster.settle();
        assertThat(cluster.conditions()).anyMatch(it -> it.startsWith("Available=False"));
        assertThat(cluster.ready().reason()).isEqualTo("InvalidSpec");
        assertThat(cluster.metrics.text())
                .containsPattern("ready_members\\{.*} 0")
                .containsPattern("invalid_spec\\{.*} 1");
        assertThat(cluster.etcd.calls).isEmpty();
    }

    @Test
    void aMemberThatLacksItsFilterIsNotReady() {
        List<String> members = running(SPEC + "size: 1");
        cluster.etcd.checks = name -> new MemberChecks(Map.of("request_filters", "the filter is missing"), Map.of());
        cluster.settle();
        assertThat(cluster.status().members().unready()).isEqualTo(members);
        assertThat(cluster.status().reason()).contains("the filter is missing");
        assertThat(cluster.ready().status()).isEqualTo("False");
    }

    @ParameterizedTest
    @ValueSource(strings = {"db", "db-client"})
    void namesAServiceOfOtherPodsButAcceptsOneForTheMembers(String name) {
        create(Service.class, name, "spec: {selector: {app: web}}");
        cluster.apply(SPEC + "size: 1");
        cluster.settle();
        assertThat(cluster.status().reason()).contains("Service " + name + " already exists");

        deleteAll(Service.class);
        create(Service.class, name, "spec: {selector: {etcd_cluster: db}}");
        running(SPEC + "size: 1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "serviceAccountName: default",
                "volumes: [{name: t, projected: {sources: [{serviceAccountToken: {path: t}}]}}]"
            })
    void refusesATokenOfTheOperatorsServiceAccount(String policy) {
        create(Pod.class, "operator", "spec: {serviceAccountName: default, containers: [{image: quoin}]}");
        cluster.apply(SPEC + "size: 1, pod: {" + policy + "}");
        cluster.settle();
        assertThat(cluster.status().reason()).contains("the operator's own service account");
        assertThat(cluster.names(Pod.class)).containsExactly("operator");
        running(SPEC + "size: 1, pod: {serviceAccountName: members}");
    }

    @Test
    void reachesMembersThatHaveSeparateAuthoritiesAndNoKeyOfTheOperatorUnderAWrongSpec() {
        create(Secret.class, "leaf", "data: {tls.crt: AA==, tls.key: AA==}");
        create(Secret.class, "operator", "data: {tls.crt: AA==, tls.key: AA==}");
        String spec = SPEC
                + "size: 1, TLS: {static: {member: {peerSecret: leaf, serverSecret: leaf}, operatorSecret: operator,"
                + " mountOperatorSecret: false, peerCASecret: tls, clientCASecret: ";
        cluster.apply(spec + "leaf}}");
        cluster.settle();
        assertThat(cluster.status().reason()).contains("clientCASecret: Secret leaf has no key ca.crt");

        Pod pod = cluster.pod(running(spec + "tls}}").get(0));
        assertThat(pod.getSpec().getVolumes().toString()).doesNotContain("operator");
        assertThat(pod.getSpec().getContainers().get(0).getCommand())
                .filteredOn(it -> it.endsWith("/ca-bundle.crt"))
                .hasSize(2);
        assertThat(MemberVolumes.secretsOf(pod))
                .isEqualTo(new ClusterSpec.Tls("leaf", "leaf", "operator", "tls", "tls", true, false));
        assertThat(cluster.metrics.text()).containsPattern("desired_members\\{.*} 1");

        cluster.apply(SPEC + "size: 0");
        cluster.etcd.alarms.add(new Alarm(1, "NOSPACE"));
        cluster.settle();
        assertThat(cluster.status().alarms()).hasSize(1);
    }
}
