package dev.quoin.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.operator.model.EtcdCluster;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.dsl.base.CustomResourceDefinitionContext;
import io.fabric8.kubernetes.client.server.mock.KubernetesCrudDispatcher;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.mockwebserver.Context;
import io.fabric8.mockwebserver.MockWebServer;
import io.fabric8.mockwebserver.http.MockResponse;
import io.fabric8.mockwebserver.http.RecordedRequest;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;

/** A mock API server and a fake etcd, with a namespace for each test. */
abstract class ClusterFixture {
    static final String SPEC = "repository: quoin, version: 3.5.33, ";
    static final String CLAIMS = "pod: {persistentVolumeClaimSpec: {resources: {requests: {storage: 1Gi}}}}";
    static final String AVAILABLE = "Available=True Cluster available";

    private static KubernetesMockServer server;
    static KubernetesClient client;
    private static int namespaces;
    static volatile boolean hasDefaultClass;
    static volatile boolean refusesClaims;
    MockCluster cluster;

    /** Adds dry runs, which refuse the priority class "invalid", may refuse claims, and fill in the default storage class. */
    private static final class Dispatcher extends KubernetesCrudDispatcher {
        Dispatcher() {
            super(List.of(context(EtcdCluster.class), context(Pod.class)));
        }

        private static CustomResourceDefinitionContext context(Class<?> type) {
            return new CustomResourceDefinitionContext.Builder()
                    .withGroup(HasMetadata.getGroup(type))
                    .withVersion(HasMetadata.getVersion(type))
                    .withKind(HasMetadata.getKind(type))
                    .withPlural(HasMetadata.getPlural(type))
                    .withScope("Namespaced")
                    .withStatusSubresource(true)
                    .build();
        }

        @Override
        public MockResponse dispatch(RecordedRequest request) {
            if (!request.getPath().contains("dryRun")) {
                return super.dispatch(request);
            }
            if (refusesClaims && request.getPath().contains("persistentvolumeclaims")) {
                return new MockResponse()
                        .setResponseCode(403)
                        .setBody("{\"kind\":\"Status\",\"code\":403,\"message\":\"exceeded quota\"}");
            }
            String body = request.getUtf8Body();
            if (hasDefaultClass) {
                body = body.replace("\"accessModes\"", "\"storageClassName\":\"standard\",\"accessModes\"");
            }
            return body.contains("\"priorityClassName\":\"invalid\"")
                    ? new MockResponse()
                            .setResponseCode(422)
                            .setBody("{\"kind\":\"Status\",\"code\":422,\"message\":\"priorityClassName: Invalid\"}")
                    : new MockResponse().setResponseCode(201).setBody(body);
        }
    }

    @BeforeAll
    static void startServer() {
        server = new KubernetesMockServer(new Context(), new MockWebServer(), new HashMap<>(), new Dispatcher(), false);
        server.init(InetAddress.getLoopbackAddress(), 0);
        client = new KubernetesClientBuilder()
                .withConfig(new ConfigBuilder(Config.empty())
                        .withMasterUrl(server.url("/"))
                        .withHttp2Disable(true)
                        .withRequestTimeout(60_000)
                        .build())
                .build();
    }

    @AfterAll
    static void stopServer() {
        client.close();
        server.destroy();
    }

    @BeforeEach
    void createNamespace() {
        hasDefaultClass = false;
        refusesClaims = false;
        cluster = new MockCluster(client, "test-" + ++namespaces);
    }

    List<String> running(String fields) {
        cluster.apply(fields);
        cluster.settle();
        assertThat(cluster.conditions()).containsExactly(AVAILABLE);
        cluster.etcd.calls.clear();
        return cluster.names(Pod.class);
    }

    void deleteAll(Class<? extends HasMetadata> type) {
        cluster.all(type).forEach(object -> client.resource(object).delete());
    }

    List<String> verbs() {
        return cluster.etcd.calls.stream()
                .map(call -> call.replaceFirst(" .*", ""))
                .toList();
    }

    /** Creates an object in the test's namespace from the fields of a YAML flow mapping. */
    void create(Class<? extends HasMetadata> type, String name, String fields) {
        String yaml = "---\n{metadata: {name: " + name + ", namespace: " + cluster.namespace + "}, " + fields + "}";
        client.resource(client.getKubernetesSerialization().unmarshal(yaml, type))
                .create();
    }
}
