package dev.quoin.kubernetes;

import static dev.quoin.kubernetes.Kubernetes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The operator as the chart installs it, with a volume for backups. Subclasses that follow each other share it. */
abstract class OperatorFixture {
    @RegisterExtension
    static final Kubernetes KUBERNETES = new Kubernetes();

    /** That of the manual and the examples. */
    static final String NAMESPACE = "etcd";

    static final String CLAIM = "{accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}";

    /** A member with little memory needs less time to start. One without a request would get no processor beside the others. */
    private static final String LIMITS = """
            apiVersion: v1
            kind: LimitRange
            metadata: {name: small}
            spec: {limits: [{type: Container, default: {memory: 512Mi}, defaultRequest: {cpu: 100m}}]}
            """;

    private static final ObjectMapper JSON = new ObjectMapper();

    @BeforeAll
    static void installOperator() {
        if (KUBERNETES.isEmpty()) {
            KUBERNETES.createNamespace(NAMESPACE);
            KUBERNETES.apply(NAMESPACE, LIMITS);
            KUBERNETES.apply(
                    NAMESPACE, "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: files}\nspec: " + CLAIM);
            KUBERNETES.installChart(NAMESPACE, "--set=backupVolume.existingClaim=files");
        } else {
            kubectl("delete", "etcdbackups,etcdrestores,etcdclusters,quota", "--all");
            kubectl("delete", "pods,services,pvc,secrets", "-l", "etcd_cluster");
        }
        KUBERNETES.awaitOperator(NAMESPACE);
    }

    static void create(String kind, String name, String... spec) {
        KUBERNETES.apply(NAMESPACE, """
                apiVersion: etcd.database.coreos.com/v1beta2
                kind: %s
                metadata: {name: %s}
                spec: {%s}
                """.formatted(kind, name, String.join(", ", spec)));
    }

    static void awaitPhase(String resource, String phase) {
        eventually(resource + " to be " + phase)
                .failFast(() ->
                        assertThat(read(resource).path("status").toString()).doesNotContain("\"phase\":\"Failed\""))
                .untilAsserted(() ->
                        assertThat(read(resource).path("status").toString()).contains("\"phase\":\"" + phase + "\""));
    }

    /** Takes a field such as {@code plan.member}. One that is missing is empty. */
    static String status(String resource, String field) {
        return read(resource).at("/status/" + field.replace('.', '/')).asText();
    }

    /** Takes one of the operator's resources, such as {@code etcdbackup/NAME}. Polling with kubectl would take much of a processor. */
    static JsonNode read(String resource) {
        int slash = resource.indexOf('/');
        ResourceDefinitionContext type = new ResourceDefinitionContext.Builder()
                .withGroup("etcd.database.coreos.com")
                .withVersion("v1beta2")
                .withPlural(resource.substring(0, slash) + "s")
                .withNamespaced(true)
                .build();
        GenericKubernetesResource object = KUBERNETES
                .client()
                .genericKubernetesResources(type)
                .inNamespace(NAMESPACE)
                .withName(resource.substring(slash + 1))
                .require();
        return JSON.valueToTree(object);
    }

    static String kubectl(String... arguments) {
        String[] all = Arrays.copyOf(arguments, arguments.length + 1);
        all[arguments.length] = "--namespace=" + NAMESPACE;
        return KUBERNETES.kubectl(all);
    }
}
