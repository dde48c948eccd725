package dev.quoin.kubernetes;

import static dev.quoin.kubernetes.Kubernetes.eventually;
import static dev.quoin.kubernetes.ManagedCluster.names;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Client;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Writers;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A person edits a cluster's manifest, and leaves its CRDs behind. The operator reports the CRDs, and no client suffers. */
@Tag("long")
final class ManifestScenarioTest extends OperatorFixture {
    private static final Duration PAUSE = Duration.ofMillis(50);

    /** The long election timeout keeps a busy machine from failing requests by elections. */
    private static final String MANIFEST = """
            apiVersion: etcd.database.coreos.com/v1beta2
            kind: EtcdCluster
            metadata: {name: db}
            spec:
              size: 1
              image: %s:v3.5.0
              pod:
                persistentVolumeClaimSpec: %s
                resources: {limits: {memory: 512Mi}}
                etcdEnv: [{name: ETCD_ELECTION_TIMEOUT, value: "5000"}]
            """.formatted(Kubernetes.IMAGE, CLAIM);

    private final ManagedCluster cluster = KUBERNETES.cluster(NAMESPACE, "db");

    /** The chart's role has no right to read CRDs. The operator checks them twice a minute, so the rollouts run meanwhile. */
    @Test
    void aRolloutFailsNoRequestAndOldCrdsAreReported() {
        KUBERNETES.apply(NAMESPACE, MANIFEST);
        cluster.awaitSteady(1);
        String metrics =
                "http://" + KUBERNETES.awaitOperator(NAMESPACE).getStatus().getPodIP() + ":8080/metrics";
        assertThat(KUBERNETES.events(NAMESPACE, "etcd-operator")).noneMatch(event -> event.startsWith("OutdatedCRDs"));
        removeFromCrd("etcdbackups", "status", "held");
        removeFromCrd("etcdrestores", "spec", "id");
        try {
            // A single member is removed while it runs. One of two is shut down first.
            rollOut(1);
            eventually("the event")
                    .untilAsserted(() -> assertThat(KUBERNETES.events(NAMESPACE, "etcd-operator"))
                            .anySatisfy(event -> assertThat(event)
                                    .contains("OutdatedCRDs", "EtcdBackup.status.held", "EtcdRestore.spec.id")
                                    .contains("kubectl apply -f kubernetes/crds/")));
            assertThat(KUBERNETES.log(KUBERNETES.awaitOperator(NAMESPACE), "etcd-operator"))
                    .contains("OutdatedCRDs");
            eventually("the metric").until(() -> Http.get(metrics), page -> outdated(page) == 2);
        } finally {
            kubectl("apply", "-f", Programs.MANIFESTS.resolve("crds").toString());
        }
        cluster.patch("{\"size\":2}");
        cluster.awaitSteady(2);
        rollOut(2);
        eventually("the metric's end").until(() -> Http.get(metrics), page -> outdated(page) == 0);
    }

    private static void removeFromCrd(String plural, String section, String field) {
        String path = "/spec/versions/0/schema/openAPIV3Schema/properties/" + section + "/properties/" + field;
        kubectl(
                "patch",
                "crd/" + plural + ".etcd.database.coreos.com",
                "--type=json",
                "--patch=[{\"op\":\"remove\",\"path\":\"" + path + "\"}]");
    }

    private static long outdated(String page) {
        return page.lines()
                .filter(line -> line.matches("etcd_operator_crd_outdated\\{.*} 1"))
                .count();
    }

    /** One client keeps its connection, and one opens another for each put. */
    private void rollOut(int size) {
        List<String> old = names(cluster.pods());
        List<String> kept = new CopyOnWriteArrayList<>();
        List<String> fresh = new CopyOnWriteArrayList<>();
        try (Client client = Client.builder()
                        .endpoints(List.of("http://" + address() + ":2379"))
                        .build();
                Writers<Boolean> keeping =
                        writer(kept, (writer, key) -> client.put(key, "").join().hasHeader());
                Writers<Boolean> connecting = writer(fresh, (writer, key) -> putByNewConnection())) {
            keeping.awaitMore(10);
            connecting.awaitMore(10);
            cluster.patch("{\"pod\":{\"labels\":{\"rollout\":\"" + size + "\"}}}");
            for (String member : old) {
                eventually("the end of " + member)
                        .until(() -> !names(cluster.pods()).contains(member));
            }
            cluster.awaitSteady(size);
            keeping.awaitMore(10);
            connecting.awaitMore(10);
            System.out.printf(
                    "Kept connection: %d puts, failed: %s%nNew connections: %d puts, failed: %s%n",
                    keeping.acknowledged().size(),
                    kept,
                    connecting.acknowledged().size(),
                    fresh);
        }
        // The only member is removed while it runs, so it never learns the outcome of a put that is in flight then.
        String inFlight = "leader|proposal dropped|timed out" + (size == 1 ? "|server stopped" : "");
        assertThat(List.of(kept, fresh))
                .as("the failed puts, of which one may be in flight when the leader changes or its member is removed")
                .allSatisfy(failures -> assertThat(failures)
                        .hasSizeLessThan(2)
                        .allMatch(failure -> failure.matches("(?s).*(" + inFlight + ").*")));
    }

    private static Writers<Boolean> writer(List<String> failures, Writers.Put<Boolean> put) {
        return new Writers<>("rollout/", 1, PAUSE, (writer, key) -> {
            try {
                return put.put(writer, key);
            } catch (IOException | CompletionException e) {
                failures.add(e.toString());
                throw new IOException(e);
            }
        });
    }

    private static String address() {
        return "db-client." + NAMESPACE + ".svc";
    }

    /** Puts the key "pear". A plain socket repeats nothing, not even a refused connection. */
    private static boolean putByNewConnection() throws IOException {
        try (Socket socket = new Socket(address(), 2379)) {
            socket.setSoTimeout(60_000);
            String body = "{\"key\":\"cGVhcg==\"}";
            String head =
                    "POST /v3/kv/put HTTP/1.1\r\nHost: " + address() + "\r\nConnection: close\r\nContent-Length: ";
            socket.getOutputStream().write((head + body.length() + "\r\n\r\n" + body).getBytes(UTF_8));
            String answer = new String(socket.getInputStream().readAllBytes(), UTF_8);
            if (!answer.startsWith("HTTP/1.1 200")) {
                throw new IOException(answer);
            }
            return true;
        }
    }
}
