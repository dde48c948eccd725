package dev.quoin.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.operator.model.Defaults;
import dev.quoin.operator.model.EtcdCluster;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a cluster gets where its spec says nothing, and what outlives its resource. */
final class ClusterDefaultsTest extends ClusterFixture {
    private static final String OWN = "registry.example/tools:stable";
    private static final String PEER_FLAG = "--peer-ca-key-file=";
    private static final String CERTIFICATE = "db-peer-certificate";
    private static final String TLS = "size: 1, TLS: {static: {member: {serverSecret: tls}, operatorSecret: tls";

    @BeforeEach
    void startOperator() {
        runOperator(OWN);
    }

    @Test
    void theShortestManifestIsFitForProduction() {
        List<String> members = running("size: 2");

        assertThat(cluster.names(PersistentVolumeClaim.class)).isEqualTo(members);
        assertThat(members)
                .map(this::json)
                .allSatisfy(pod -> assertThat(pod)
                        .contains(
                                "\"image\":\"" + OWN,
                                "\"name\":\"pull\"",
                                "claimName",
                                "ETCD_AUTO_COMPACTION_RETENTION")
                        .contains(PEER_FLAG, "--listen-peer-urls=https://", "\"secretName\":\"db-peer-ca-key\"")
                        .contains("preferredDuringScheduling", "\"cpu\":\"200m\"")
                        .doesNotContain("requiredDuringScheduling", "emptyDir"));
        assertThat(cluster.all(Secret.class)).singleElement().satisfies(ClusterDefaultsTest::assertUnowned);
        assertThat(cluster.all(PersistentVolumeClaim.class)).allSatisfy(ClusterDefaultsTest::assertUnowned);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aManifestOfCoreosKeepsItsImageAndGetsClaimsOnlyFromADefaultClass(boolean defaultClass) {
        hasDefaultClass = defaultClass;
        String member = running("size: 1, version: v3.3.18, repository: host.example/etcd")
                .get(0);

        assertThat(json(member))
                .contains("host.example/etcd:v3.3.18", defaultClass ? "claimName" : "emptyDir")
                .doesNotContain(PEER_FLAG, "\"pull\"");
        assertThat(cluster.events())
                .filteredOn(event -> event.startsWith("No Volume Claim"))
                .hasSize(defaultClass ? 0 : 1);

        hasDefaultClass = !defaultClass;
        assertThat(running("size: 1, version: v3.3.18, repository: host.example/etcd"))
                .containsExactly(member);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            version: 3.5.33                                                      | quay.io/coreos/etcd | --peer-ca-key-file=
            pod: {etcdEnv: [{name: ETCD_AUTO_COMPACTION_RETENTION, value: '0'}]} | "value":"0"         | "value":"1"
            pod: {etcdEnv: [{name: ETCD_PEER_CA_KEY_FILE, value: /file}]}        | claimName           | --peer-ca-key-file=
            pod: {resources: {limits: {memory: 1Gi}}}                            | "memory":"1Gi"      | 200m
            pod: {antiAffinity: true}                                            | requiredDuring      | preferredDuring
            pod: {antiAffinity: false}                                           | claimName           | DuringScheduling
            """)
    void whatAManifestNamesKeepsItsMeaning(String fields, String present, String absent) {
        assertThat(json(running("size: 1, " + fields).get(0))).contains(present).doesNotContain(absent);
    }

    @ParameterizedTest
    @ValueSource(strings = {"image: 'other.example/quoin:v2.1.0'", "image: 'shop/store:7'", "version: 3.5.33"})
    void everyNamedImageGetsAClosedPeerPortAndTheSameDefaults(String image) {
        assertThat(running("size: 2, " + image))
                .map(this::json)
                .allSatisfy(pod -> assertThat(pod)
                        .contains("--listen-peer-urls=https://", "--peer-client-cert-auth=true", CERTIFICATE)
                        .contains("ETCD_AUTO_COMPACTION_RETENTION", "\"cpu\":\"200m\"")
                        .doesNotContain(PEER_FLAG));
        assertThat(cluster.all(Secret.class)).singleElement().satisfies(secret -> {
            assertUnowned(secret);
            assertThat(secret.getData()).containsOnlyKeys("peer.crt", "peer.key", "peer-ca.crt");
        });
    }

    @Test
    void theCertificateServesAMigrationInBothDirectionsAndMayBeNamed() {
        String etcd = "size: 1, version: 3.5.33";
        running(etcd);
        List<Secret> secrets = cluster.all(Secret.class);

        assertThat(json(running(etcd + ", image: '" + OWN + "'").get(0))).contains(OWN, CERTIFICATE);
        List<String> members = running(etcd);
        assertThat(json(members.get(0))).contains("coreos/etcd", CERTIFICATE);
        assertThat(running(etcd + ", TLS: {static: {member: {peerSecret: " + CERTIFICATE + "}}}"))
                .isEqualTo(members);
        assertThat(cluster.all(Secret.class)).isEqualTo(secrets);
    }

    @Test
    void aVariableThatLeavesThePeerPortOpenIsRefused() {
        cluster.apply("size: 1, pod: {etcdEnv: [{name: ETCD_PEER_AUTO_TLS, value: 'true'}]}");
        cluster.settle();

        assertThat(cluster.status().reason()).contains("ETCD_PEER_AUTO_TLS would leave the peer port open");
        assertThat(cluster.all(Pod.class)).isEmpty();
    }

    @Test
    void aRefusedClaimMakesTheClusterWaitButNotOneThatHasItsClaim() {
        hasDefaultClass = true;
        refusesClaims = true;
        cluster.apply(SPEC + "size: 1");
        cluster.settle();
        assertThat(cluster.status().reason()).contains("spec.pod.persistentVolumeClaimSpec", "exceeded quota");
        assertThat(cluster.all(Pod.class)).isEmpty();

        refusesClaims = false;
        cluster.pass();
        // The first claim has used up the quota.
        refusesClaims = true;
        keepPending();
        cluster.pass();
        assertThat(String.valueOf(cluster.status().reason())).doesNotContain("exceeded quota");
        assertThat(cluster.names(Pod.class))
                .map(this::json)
                .singleElement()
                .asString()
                .contains("claimName");
    }

    @Test
    void membersGetTheOperatorsKeyOnlyOnRequest() {
        create(Secret.class, "tls", "data: {tls.crt: AA==, tls.key: AA==, ca.crt: AA==}");

        assertThat(json(running(TLS + "}}").get(0))).contains(PEER_FLAG).doesNotContain("etcd-client-tls");
        assertThat(json(running(TLS + ", mountOperatorSecret: true}}").get(0))).contains("etcd-client-tls");
    }

    @Test
    void theDefaultsAndTheDataOutliveTheManifestAndTheOperator() {
        List<String> members = running("size: 2");
        Secret key = cluster.all(Secret.class).get(0);
        runOperator("registry.example/tools:newer");
        cluster.edit(it -> it.getMetadata().setAnnotations(Map.of()));
        assertThat(running("size: 2")).isEqualTo(members);
        assertThat(Labels.annotation(cluster.resource(), Defaults.ANNOTATION)).contains(OWN);

        deleteResource();

        assertThat(running("size: 2")).isEqualTo(members);
        assertThat(json(members.get(0))).contains(OWN, PEER_FLAG, "--initial-cluster-state=existing");
        assertThat(cluster.all(Secret.class)).containsExactly(key);
    }

    @Test
    void aClusterOfAnEarlierOperatorKeepsItsMembersAndDefaultsButOwnsNoClaims() {
        create(Secret.class, "tls", "data: {tls.crt: AA==, tls.key: AA==, ca.crt: AA==}");
        String fields = TLS + "}}, " + CLAIMS;
        cluster.apply(fields);
        cluster.edit(it -> it.getMetadata().setAnnotations(Map.of(Defaults.ANNOTATION, "{}")));
        String member = running(fields).get(0);
        PersistentVolumeClaim claim = cluster.all(PersistentVolumeClaim.class).get(0);
        OwnerReference other = new OwnerReferenceBuilder()
                .withKind("ConfigMap")
                .withName("other")
                .build();
        claim.getMetadata().setOwnerReferences(List.of(Labels.owner(cluster.resource()), other));
        claim.getMetadata().getLabels().remove(Labels.NODE);
        for (HasMetadata object : List.of(claim, cluster.pod(member), cluster.resource())) {
            object.getMetadata().getAnnotations().remove(Defaults.ANNOTATION);
            client.resource(object).update();
        }

        cluster.apply("size: 0");
        cluster.pass();
        assertThat(client.resource(claim).require().getMetadata().getOwnerReferences())
                .containsExactly(other);
        assertThat(running(fields)).containsExactly(member);
        deleteResource();

        assertThat(running(fields)).containsExactly(member);
        assertThat(json(member))
                .contains("quay.io/coreos/etcd:v3.2.13", "etcd-client-tls", "--listen-peer-urls=http://")
                .doesNotContain("DuringScheduling", "ETCD_AUTO_COMPACTION");
    }

    @Test
    void aClusterOnClaimsStaysOnClaimsWhenItsManifestDropsThem() {
        cluster.apply(SPEC + "size: 1, " + CLAIMS);
        cluster.edit(it -> it.getMetadata().setAnnotations(Map.of(Defaults.ANNOTATION, "{}")));
        cluster.settle();

        assertThat(running(SPEC + "size: 1")).isEqualTo(cluster.names(PersistentVolumeClaim.class));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClusterThatNeverStartedFollowsItsCorrectedManifest(boolean createdAgain) {
        cluster.apply("size: 1");
        cluster.pass();
        keepPending();
        if (createdAgain) {
            deleteResource();
        }

        String member = running("size: 1, version: 3.5.33").get(0);

        assertThat(json(member)).contains("quay.io/coreos/etcd:v3.5.33").doesNotContain(PEER_FLAG);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            size: 1                  | db-peer-ca-key
            size: 1, version: 3.5.33 | db-peer-certificate
            """)
    void aLostPeerSecretIsMadeAgainOnlyWhileNoMemberRuns(String fields, String secret) {
        hasDefaultClass = true;
        List<String> members = running(fields);
        deleteAll(Secret.class);
        cluster.settle();
        assertThat(cluster.status().reason()).contains("Secret " + secret + " does not exist");
        assertThat(cluster.all(Secret.class)).isEmpty();

        deleteAll(Pod.class);

        assertThat(running(fields)).isEqualTo(members);
        assertThat(cluster.names(Secret.class)).containsExactly(secret);
    }

    private void keepPending() {
        Pod first = cluster.pod(cluster.names(PersistentVolumeClaim.class).get(0));
        client.resource(first.edit()
                        .withNewStatus()
                        .withPhase("Pending")
                        .endStatus()
                        .build())
                .updateStatus();
    }

    private void runOperator(String image) {
        cluster.operatorPod("{containers: [{image: '" + image + "'}], imagePullSecrets: [{name: pull}]}");
    }

    /** With the pods, as Kubernetes deletes them. */
    private void deleteResource() {
        deleteAll(EtcdCluster.class);
        deleteAll(Pod.class);
    }

    private String json(String member) {
        return client.getKubernetesSerialization().asJson(cluster.pod(member).getSpec());
    }

    private static void assertUnowned(HasMetadata object) {
        assertThat(object.getMetadata().getOwnerReferences()).isEmpty();
    }
}
