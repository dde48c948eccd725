package dev.quoin.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.runtime.Scope;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The life of a cluster under its reconciler. */
final class ClusterReconcilerTest extends ClusterFixture {
    @Test
    void createsAClusterThroughLearners() {
        cluster.apply(SPEC + "size: 3");
        cluster.pass();
        assertThat(cluster.status().phase()).isEqualTo("Creating");
        cluster.pass();
        assertThat(cluster.conditions())
                .containsExactly(
                        "Available=False Cluster creating",
                        "Scaling=True Scaling up: Current cluster size: 1, desired cluster size: 3");
        cluster.settle();

        assertThat(verbs()).containsExactly("learner", "promote", "learner", "promote");
        List<String> pods = cluster.names(Pod.class);
        assertThat(cluster.status())
                .matches(it -> it.phase().equals("Running")
                        && it.size() == 3
                        && it.members().ready().equals(pods))
                .matches(it -> it.serviceName().equals("db-client")
                        && it.currentVersion().equals("3.5.33"));
        assertThat(cluster.conditions()).containsExactly(AVAILABLE);
        assertThat(cluster.names(Service.class)).containsExactly("db", "db-client");
        assertThat(cluster.all(PodDisruptionBudget.class)
                        .get(0)
                        .getSpec()
                        .getMinAvailable()
                        .getIntVal())
                .isEqualTo(2);
        assertThat(pods).hasSize(3).allSatisfy(name -> {
            Pod pod = cluster.pod(name);
            assertThat(cluster.events()).contains("New Member Added: New member " + name + " added to cluster");
            assertThat(pod.getMetadata().getLabels())
                    .containsOnlyKeys("app", "etcd_cluster", "etcd_node", "etcd_build")
                    .containsAllEntriesOf(Map.of("app", "etcd", "etcd_cluster", "db", "etcd_node", name));
            assertThat(pod.getMetadata().getAnnotations())
                    .containsEntry("etcd.version", "3.5.33")
                    .doesNotContainValue("new");
            assertThat(pod.getStatus().getConditions())
                    .hasSameSizeAs(pod.getSpec().getReadinessGates());
        });
        assertThat(cluster.metrics.text()).contains("\netcd_operator_controller_clusters_created 1\n");
        String version = cluster.resource().getMetadata().getResourceVersion();
        cluster.clockOffset = Duration.ofHours(1);
        cluster.pass();
        assertThat(cluster.resource().getMetadata().getResourceVersion()).isEqualTo(version);
    }

    @Test
    void addsVotersBeforeEtcd34() {
        cluster.etcd.version = "3.3.18";
        cluster.apply("size: 2, version: v3.3.18");
        cluster.settle();
        assertThat(verbs()).containsExactly("voter");
        assertThat(cluster.status().readyMembers()).isEqualTo(2);
    }

    @Test
    void upgradesTheLeaderLast() {
        List<String> old = running(SPEC + "size: 2, " + CLAIMS);
        String leader = cluster.etcd.leader;
        cluster.apply("repository: quoin, version: 3.6.14, size: 2, " + CLAIMS);
        cluster.pass();
        assertThat(cluster.conditions()).contains("Upgrading=True Cluster upgrading: upgrading to 3.6.14");
        assertThat(cluster.status().targetVersion()).isEqualTo("3.6.14");
        cluster.settle();

        assertThat(verbs()).containsExactly("learner", "promote", "remove", "learner", "promote", "move", "remove");
        assertThat(cluster.etcd.calls).endsWith("move " + leader, "remove " + leader);
        assertThat(cluster.names(PersistentVolumeClaim.class))
                .isEqualTo(cluster.names(Pod.class))
                .doesNotContainAnyElementsOf(old);
        assertThat(cluster.events()).contains("Member Upgraded: Member " + leader + " upgraded from 3.5.33 to 3.6.14");
        assertThat(cluster.status()).matches(it -> it.currentVersion().equals("3.6.14") && it.targetVersion() == null);
    }

    @Test
    void replacesAMemberAfterTheTimeoutAndScalesDown() {
        String dead = running(SPEC + "size: 3, unhealthyTimeoutInSecond: 3600").get(0);
        cluster.restarts = false;
        cluster.etcd.down.add(dead);
        cluster.settle();
        assertThat(cluster.etcd.calls).isEmpty();
        assertThat(cluster.status().members().unready()).containsExactly(dead);

        cluster.clockOffset = Duration.ofHours(2);
        cluster.settle();
        assertThat(verbs()).containsExactly("remove", "learner", "promote");
        assertThat(cluster.events()).contains("Replacing Dead Member: The dead member " + dead + " is being replaced");

        String leader = cluster.etcd.leader;
        assertThat(running(SPEC + "size: 1, disruptionBudget: false")).containsExactly(leader);
        assertThat(cluster.all(PodDisruptionBudget.class)).isEmpty();
    }

    @Test
    void givesALateMemberTheWholeTimeoutAndKeepsItsClaimForItsSuccessor() {
        List<String> members = running(SPEC + "size: 3, unhealthyTimeoutInSecond: 3600, " + CLAIMS);
        String late = members.get(0);
        for (PersistentVolumeClaim claim : cluster.all(PersistentVolumeClaim.class)) {
            claim.getSpec().setVolumeName("volume");
            client.resource(claim).update();
        }
        cluster.restarts = false;
        cluster.etcd.down.addAll(members);
        cluster.settle();
        cluster.clockOffset = Duration.ofHours(2);
        cluster.etcd.down.retainAll(List.of(late));
        cluster.settle();
        assertThat(cluster.etcd.calls).isEmpty();

        cluster.clockOffset = Duration.ofHours(4);
        cluster.etcd.refusal = "etcdserver: unhealthy cluster";
        cluster.settle();
        assertThat(cluster.etcd.calls).containsExactly("remove " + late);
        assertThat(cluster.names(PersistentVolumeClaim.class)).isEqualTo(members);
        assertThat(cluster.status().reason()).contains(cluster.etcd.refusal, "are kept", late);

        cluster.etcd.refusal = "";
        cluster.settle();
        assertThat(cluster.names(PersistentVolumeClaim.class)).hasSize(3).doesNotContain(late);
    }

    @Test
    void keepsAClaimWhoseMemberItDidNotRemove() {
        running(SPEC + "size: 1, " + CLAIMS);
        String yaml = """
                metadata: {name: db-old, labels: {app: etcd, etcd_cluster: db, etcd_node: db-old}}
                spec: {volumeName: volume}""";
        PersistentVolumeClaim old = client.getKubernetesSerialization().unmarshal(yaml, PersistentVolumeClaim.class);
        old.getMetadata().setNamespace(cluster.namespace);
        client.resource(old).create();
        cluster.settle();
        old = client.resource(old).require();
        assertThat(old.getMetadata().getOwnerReferences()).isNullOrEmpty();
        assertThat(old.getMetadata().getLabels())
                .containsEntry(Labels.RETAINED_FROM, "db")
                .doesNotContainEntry(Labels.CLUSTER, "db");
        assertThat(cluster.etcd.calls).isEmpty();
    }

    @Test
    void restartsOnAClaimWithTheImageThatWroteIt() {
        String name = running(SPEC + "size: 1, " + CLAIMS).get(0);
        deleteAll(Pod.class);
        cluster.apply("repository: etcd, version: 3.5.33, size: 1, " + CLAIMS);
        cluster.pass();
        Container etcd = cluster.pod(name).getSpec().getContainers().get(0);
        assertThat(etcd.getImage()).isEqualTo("quoin:v3.5.33");
        assertThat(etcd.getCommand()).contains("--initial-cluster-state=existing");
        assertThat(cluster.conditions()).anyMatch(condition -> condition.startsWith("Recovering=True"));
    }

    @Test
    void neverStartsEmptyAfterLosingAllMembers() {
        running(SPEC + "size: 1");
        deleteAll(Pod.class);
        cluster.settle();
        cluster.settle();
        assertThat(cluster.all(Pod.class)).isEmpty();
        assertThat(cluster.status().phase()).isEqualTo("Failed");
        assertThat(cluster.events())
                .filteredOn(event -> event.startsWith("Quorum Lost"))
                .hasSize(1);
        assertThat(cluster.metrics.text())
                .contains("clusters_failed 1\n", "reconcile_failed{Reason=\"lost quorum\"} 2");
    }

    @Test
    void adoptsOrphansButNotThePodsOfAnotherCluster() {
        List<String> pods = running(SPEC + "size: 1, " + CLAIMS);
        deleteAll(EtcdCluster.class);
        assertThat(cluster.pass()).isEmpty();
        cluster.apply(SPEC + "size: 1, " + CLAIMS);
        cluster.settle();
        assertThat(cluster.status().reason()).contains("previous cluster");

        deleteAll(Pod.class);
        assertThat(running(SPEC + "size: 1, " + CLAIMS)).isEqualTo(pods);
    }

    @ParameterizedTest
    @ValueSource(classes = {PersistentVolumeClaim.class, Pod.class, Service.class, PodDisruptionBudget.class})
    void adoptsNothingWhileItIsDeletedWithoutItsDependents(Class<? extends HasMetadata> type) {
        running(SPEC + "size: 1, " + CLAIMS);
        cluster.edit(it -> it.getMetadata().setFinalizers(List.of("orphan")));
        cluster.afterRead = () -> {
            deleteAll(EtcdCluster.class);
            for (HasMetadata object : cluster.all(type)) {
                object.getMetadata().setOwnerReferences(List.of());
                client.resource(object).update();
            }
        };
        cluster.pass();
        assertThat(cluster.all(type))
                .isNotEmpty()
                .allSatisfy(
                        it -> assertThat(it.getMetadata().getOwnerReferences()).isEmpty());
        assertThat(cluster.etcd.calls).isEmpty();
    }

    @Test
    void changesNothingWhilePausedOrRestoring() {
        running(SPEC + "size: 1");
        cluster.apply(SPEC + "size: 2, paused: true");
        cluster.settle();
        assertThat(cluster.status().controlPaused()).isTrue();

        cluster.apply(SPEC + "size: 2");
        cluster.edit(it -> it.getMetadata().setAnnotations(Map.of(EtcdCluster.RESTORE_ANNOTATION, "r1")));
        cluster.settle();
        assertThat(cluster.status().restore()).isEqualTo("r1");
        assertThat(cluster.status().reason()).isEqualTo("waiting for the restore");
        assertThat(cluster.etcd.calls).isEmpty();

        cluster.etcd.clusterId = 0xb;
        cluster.edit(it -> it.getMetadata().setAnnotations(Map.of()));
        assertThat(running(SPEC + "size: 2")).hasSize(2);
        assertThat(cluster.status().clusterIDs()).containsExactly("a", "b");
        assertThat(cluster.status()).matches(it -> it.restore() == null && !it.controlPaused());
    }

    @Test
    void reportsAnInvalidSpecOnceAndGoesOnWhenItIsFixed() {
        cluster.apply("size: 0");
        cluster.settle();
        cluster.settle();
        String message = "spec.size: must be between 1 and 9, not 0";
        assertThat(cluster.status().phase()).isEqualTo("Failed");
        assertThat(cluster.conditions()).containsExactly("InvalidSpec=True Invalid spec: " + message);
        assertThat(cluster.events()).containsExactly("Invalid Spec: " + message);
        assertThat(running(SPEC + "size: 1")).hasSize(1);
    }

    @Test
    void membersAreReplacedForAnotherLevelButNotForAnotherWayToNameTheSameOne() {
        List<String> before = running(SPEC + "size: 1, " + CLAIMS);
        // As an earlier release created it.
        client.resource(cluster.all(Pod.class).get(0)).edit(pod -> {
            pod.getMetadata().getAnnotations().remove(Labels.LEVEL);
            return pod;
        });
        String image = "size: 1, image: 'quoin:v3.5.33', " + CLAIMS;
        assertThat(running(image + ", compatibilityLevel: '3.5'")).isEqualTo(before);

        assertThat(running(image + ", compatibilityLevel: '3.6'")).doesNotContainAnyElementsOf(before);
        deleteAll(Pod.class);
        cluster.apply("size: 1, image: 'quoin:v2', compatibilityLevel: '3.7', " + CLAIMS);
        cluster.settle();
        // The member restarts on its claim with what wrote the data.
        var etcd = cluster.all(Pod.class).get(0).getSpec().getContainers().get(0);
        assertThat(etcd.getImage()).isEqualTo("quoin:v3.5.33");
        assertThat(etcd.getEnv())
                .filteredOn(variable -> variable.getName().equals("ETCD_COMPATIBILITY_LEVEL"))
                .singleElement()
                .matches(variable -> variable.getValue().equals("3.6"));
    }

    @Test
    void refusesChangesThatCannotWork() {
        running(SPEC + "size: 1");
        Map.of(
                        "version: 3.4.23",
                        "spec.version: cannot downgrade",
                        "image: 'quoin:v1.0.0', compatibilityLevel: '3.4'",
                        "spec.compatibilityLevel: cannot downgrade",
                        SPEC + "compatibilityLevel: '3.7'",
                        "spec.compatibilityLevel: cannot skip",
                        "version: 3.7.1",
                        "spec.version: cannot skip",
                        SPEC + "TLS: {static: {member: {serverSecret: s}, operatorSecret: o}}",
                        "spec.TLS: cannot be turned on",
                        SPEC + "pod: {priorityClassName: invalid}",
                        "spec.pod: priorityClassName")
                .forEach((fields, reason) -> {
                    cluster.apply("size: 1, " + fields);
                    cluster.settle();
                    assertThat(cluster.status().reason()).startsWith(reason);
                    assertThat(cluster.status().phase()).isEqualTo("Running");
                });
        assertThat(cluster.etcd.calls).isEmpty();
    }

    @Test
    void showsWhatEtcdRefuses() {
        cluster.etcd.refusal = "etcdserver: unhealthy cluster";
        cluster.apply(SPEC + "size: 2");
        cluster.settle();
        assertThat(cluster.status().reason()).isEqualTo(cluster.etcd.refusal);
    }

    @Test
    void appliesThePodPolicyOnceTheSecretExists() {
        String fields = SPEC + """
                size: 1, TLS: {static: {member: {peerSecret: peer}}},
                pod: {labels: {team: a}, annotations: {note: b}, nodeSelector: {disk: ssd}, antiAffinity: true,
                  etcdEnv: [{name: ETCD_SNAPSHOT_COUNT, value: "5"}], resources: {limits: {memory: 1Gi}},
                  tolerations: [{key: k}], busyboxImage: "box:1", securityContext: {runAsUser: 7}}""";
        cluster.apply(fields);
        cluster.settle();
        assertThat(cluster.status().reason())
                .isEqualTo("spec.TLS.static.member.peerSecret: Secret peer does not exist");
        client.resource(new SecretBuilder()
                        .withNewMetadata()
                        .withName("peer")
                        .withNamespace(cluster.namespace)
                        .endMetadata()
                        .withData(Map.of("peer.crt", "AA==", "peer.key", "AA==", "peer-ca.crt", "AA=="))
                        .build())
                .create();

        Pod pod = cluster.pod(running(fields).get(0));
        assertThat(client.getKubernetesSerialization().asJson(pod))
                .contains("\"team\":\"a\"", "\"note\":\"b\"", "\"disk\":\"ssd\"", "kubernetes.io/hostname", "box:1")
                .contains("ETCD_SNAPSHOT_COUNT", "\"memory\":\"1Gi\"", "\"key\":\"k\"", "\"runAsUser\":7")
                .contains("--listen-peer-urls=https://0.0.0.0:2380", "--listen-client-urls=http://0.0.0.0:2379")
                .contains("--peer-trusted-ca-file=/etc/etcdtls/member/peer-tls/peer-ca.crt");
    }

    @Test
    void defragmentsEachMemberOnceAndNeverAsLeader() {
        List<String> pods = running(SPEC + "size: 2");
        cluster.apply(SPEC + "size: 2, defragmentation: {schedule: '0 0 1 1 *'}");
        cluster.clockOffset = Duration.ofDays(400);
        cluster.settle();
        assertThat(verbs()).containsExactly("defragment", "move", "defragment");
        assertThat(cluster.etcd.calls).contains("defragment " + pods.get(0), "defragment " + pods.get(1));
    }

    @Test
    void logsInWithTheUserOfItsSecret() {
        String fields = SPEC + "size: 1, clientAuthSecret: root";
        cluster.apply(fields);
        cluster.settle();
        assertThat(cluster.status().reason()).isEqualTo("spec.clientAuthSecret: Secret root does not exist");
        client.resource(new SecretBuilder()
                        .withNewMetadata()
                        .withName("root")
                        .withNamespace(cluster.namespace)
                        .endMetadata()
                        .withData(Map.of("username", "cm9vdA==", "password", "cHcK"))
                        .build())
                .create();
        running(fields);
        assertThat(cluster.etcd.login).isEqualTo(new EtcdAdmin.Login("root", "pw"));
    }

    @Test
    void managesOnlyItsScope() {
        cluster.apply("size: 1");
        cluster.clusterWide = true;
        assertThat(cluster.pass()).isEmpty();
        cluster.edit(it -> it.getMetadata().setAnnotations(Map.of(Scope.ANNOTATION, "clusterwide")));
        cluster.clusterWide = false;
        assertThat(cluster.pass()).isEmpty();
        assertThat(cluster.all(Service.class)).isEmpty();
        cluster.clusterWide = true;
        assertThat(cluster.pass()).isPresent();
    }
}
