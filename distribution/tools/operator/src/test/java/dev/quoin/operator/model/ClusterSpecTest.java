package dev.quoin.operator.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import java.io.IOException;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClusterSpecTest {
    private static final YAMLMapper YAML = new YAMLMapper();

    private static ClusterSpec parse(String fields) throws InvalidSpecException, JsonProcessingException {
        return ClusterSpec.parse(YAML.readTree("{size: 3, " + fields + "}"), Defaults.COREOS);
    }

    @Test
    void fillsInTheDefaultsOfCoreosOperator() throws Exception {
        assertThat(parse("unknown: 1, TLS: {}").image()).isEqualTo("quay.io/coreos/etcd:v3.2.13");
        assertThat(parse("version: v3.3.18, repository: 'host.example:5000/a/etcd'")
                        .image())
                .isEqualTo("host.example:5000/a/etcd:v3.3.18");
        assertThat(parse("version: 0.1.0-SNAPSHOT, repository: quoin").image()).isEqualTo("quoin:v0.1.0-SNAPSHOT");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            repository: q, version: 3.4.23                             | q:v3.4.23         | 3.4.23              | 3.4
            repository: q, version: 1.0.0                              | q:v1.0.0          | 1.0.0               | none
            repository: q, version: 1.0.0, compatibilityLevel: '3.6'   | q:v1.0.0          | 1.0.0               | 3.6
            image: 'h:5000/q:v3.4.1'                                   | h:5000/q:v3.4.1   | 3.4.1               | none
            image: 'q:v1.0.0', repository: r, version: 3.4.23          | q:v1.0.0          | 3.4.23              | 3.4
            image: 'q:v1.0.0', version: 0.1.0-SNAPSHOT                 | q:v1.0.0          | 1.0.0               | none
            image: 'q@DIGEST', compatibilityLevel: '3.7'               | q@DIGEST          | sha256:aaaaaaaaaaaa | 3.7
            image: 'q:stable@DIGEST'                                   | q:stable@DIGEST   | stable              | none
            """)
    void imageAndLevelAreNamedApart(String fields, String image, String version, String level) throws Exception {
        String digest = "sha256:" + "a".repeat(64);
        assertThat(parse(fields.replace("DIGEST", digest)).members())
                .isEqualTo(new MemberImage(image.replace("DIGEST", digest), version, level));
    }

    @Test
    void readsPublicKeysInAnyOrderAndLayout() throws Exception {
        String first = "MCowBQYDK2VwAyEA" + "A".repeat(43) + "=";
        String second = first.replace("AA=", "BA=");
        String fields = "deployments: {clusterName: c, publicKeys: [\"-----BEGIN PUBLIC KEY-----\\r\\n" + second
                + "\\r\\n\", " + first + "]}";
        assertThat(parse(fields).deployVariables()).extracting("value").containsExactly(first + "," + second, "c");
        assertThatExceptionOfType(InvalidSpecException.class)
                .isThrownBy(() -> parse(fields + ", pod: {etcdEnv: [{name: ETCD_DEPLOY_PUBLIC_KEYS}]}"));
    }

    @Test
    void schedulesAreInUtc() throws Exception {
        Instant noon = Instant.parse("2026-03-01T12:00:10Z");
        assertThat(parse("defragmentation: {schedule: '30 3 * * *'}")
                        .defragmentation()
                        .next(noon))
                .isEqualTo("2026-03-02T03:30:00Z");
        assertThat(parse("defragmentation: {intervalInSecond: 3600}")
                        .defragmentation()
                        .next(noon))
                .isEqualTo("2026-03-01T13:00:00Z");
    }

    @Seeded
    void aDamagedSpecIsReadOrNamed(long seed) throws Exception {
        byte[] valid = """
                {"size": 3, "version": "3.5.33", "repository": "r.example/etcd", "unhealthyTimeoutInSecond": 60,
                 "TLS": {"static": {"member": {"peerSecret": "p", "serverSecret": "s"}, "operatorSecret": "o"}},
                 "defragmentation": {"schedule": "*/5 1-3 * * 0,6"},
                 "pod": {"labels": {"a": "b"}, "etcdEnv": [{"name": "A", "value": "1"}],
                  "persistentVolumeClaimSpec": {"resources": {"requests": {"storage": "1Gi"}}}}}""".getBytes(UTF_8);
        assertThat(ClusterSpec.parse(YAML.readTree(valid), Defaults.COREOS).image())
                .isEqualTo("r.example/etcd:v3.5.33");
        ObjectMapper json = new ObjectMapper();
        Random random = new Random(seed);
        for (int round = 0; round < 100; round++) {
            Fuzz.accepts(Fuzz.mutate(random, valid), InvalidSpecException.class, input -> {
                JsonNode spec;
                try {
                    spec = json.readTree(input);
                } catch (IOException refusedByTheApiServer) {
                    return;
                }
                assertThat(ClusterSpec.parse(spec, Defaults.COREOS).size()).isBetween(1, 9);
            });
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            spec.size                           | size: 0
            spec.image                          | image: 'host:5000/quoin'
            spec.image                          | image: 'quoin@sha256:abc'
            spec.compatibilityLevel             | compatibilityLevel: 1.0.0
            spec.compatibilityLevel             | compatibilityLevel: '3.5', pod: {etcdEnv: [{name: ETCD_COMPATIBILITY_LEVEL}]}
            spec.pod.volumes[0].hostPath        | pod: {volumes: [{name: a, hostPath: {path: /srv}}]}
            spec.pod.volumes[0].name            | pod: {volumes: [{name: etcd-data}]}
            spec.pod.volumes[0].name            | pod: {volumes: [null]}
            spec.pod.volumeMounts[0].name       | pod: {volumeMounts: [{name: a, mountPath: /a}]}
            spec.pod.volumeMounts[0].mountPath  | pod: {volumes: [{name: a}], volumeMounts: [{name: a, mountPath: /var//etcd/data}]}
            spec.pod.volumeMounts[0].mountPath  | pod: {volumes: [{name: a}], volumeMounts: [{name: a}]}
            spec.deployments.publicKeys         | deployments: {}
            spec.deployments.publicKeys[0]      | deployments: {publicKeys: [deploy.pub]}
            spec.size                           | size: 10
            spec.size                           | size: 2.5
            spec.size                           | size: 99999999999
            spec.version                        | version: latest
            spec.version                        | version: 3.5
            spec.repository                     | repository: "etcd:v3.5.0"
            spec.unhealthyTimeoutInSecond       | unhealthyTimeoutInSecond: 0
            spec.startupTimeoutInSecond         | startupTimeoutInSecond: 0
            spec.TLS.static.operatorSecret      | TLS: {static: {member: {serverSecret: s}}}
            spec.TLS.static.member.serverSecret | TLS: {static: {operatorSecret: s}}
            spec.TLS.static.member.serverSecret | TLS: {static: {clientCASecret: s}}
            spec.TLS.static.member.peerSecret   | TLS: {static: {peerCASecret: s}}
            spec.TLS.static.member.peerSecret   | TLS: {static: {member: {peerSecret: ../x}}}
            spec.pod.labels                     | pod: {labels: {app: x}}
            spec.pod.labels                     | pod: {labels: {etcd_node: x}}
            spec.pod.etcdEnv[1].name            | pod: {etcdEnv: [{name: A}, {name: ETCD_NAME}]}
            spec.pod.etcdEnv[0].name            | pod: {etcdEnv: [{value: A}]}
            spec.pod.tolerations[0].key         | pod: {tolerations: [{key: [a]}]}
            spec.pod.DNSTimeoutInSecond         | pod: {DNSTimeoutInSecond: -1}
            spec.pod.persistentVolumeClaimSpec.resources.requests.storage | pod: {persistentVolumeClaimSpec: {}}
            spec.defragmentation                | defragmentation: {}
            spec.defragmentation                | defragmentation: {schedule: "* * * * *", intervalInSecond: 1}
            spec.defragmentation.schedule       | defragmentation: {schedule: nightly}
            spec.defragmentation.schedule       | defragmentation: {schedule: "0 0 31 2 *"}
            """)
    void namesTheInvalidField(String field, String fields) {
        assertThatExceptionOfType(InvalidSpecException.class)
                .isThrownBy(() -> parse(fields))
                .withMessageStartingWith(field + ": ");
    }
}
