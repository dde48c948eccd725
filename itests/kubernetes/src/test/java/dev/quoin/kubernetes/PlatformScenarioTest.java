package dev.quoin.kubernetes;

import static dev.quoin.kubernetes.Kubernetes.eventually;
import static dev.quoin.kubernetes.ManagedCluster.names;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.itests.support.Http;
import dev.quoin.operator.runtime.EtcdConnection;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** One cluster with Secrets as cert-manager writes them, the pod of oidc.md, and a deployment. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class PlatformScenarioTest extends OperatorFixture {
    private static final ManagedCluster CLUSTER = KUBERNETES.cluster(NAMESPACE, "db");
    private static final String REFUSAL = "must be JSON";

    @BeforeAll
    static void createCluster() throws IOException {
        Files.createDirectory(Node.file("platform"));
        issueCertificates("first");
        String key = shell("""
                kubectl create serviceaccount -n etcd etcd-member >/dev/null
                kubectl create configmap -n etcd notes --from-literal=note=mounted >/dev/null
                openssl genpkey -algorithm ed25519 -out deploy.key
                openssl pkey -in deploy.key -pubout""");
        Matcher recipe = Pattern.compile("(?s)```yaml\nspec:\n(.*?)```")
                .matcher(Files.readString(Path.of("../../distribution/docs/oidc.md")));
        assertThat(recipe.find()).isTrue();
        CLUSTER.create(recipe.group(1).indent(-2) + """
                  volumes: [{name: notes, configMap: {name: notes}}]
                  volumeMounts: [{name: notes, mountPath: /etc/notes}]
                  resources: {limits: {memory: 512Mi}}
                image: registry.example/quoin:v3.5.0
                size: 2
                TLS: {static: {member: {peerSecret: peer, serverSecret: server}, operatorSecret: client}}
                deployments:
                  publicKeys:
                  - |
                """ + key.indent(4));
        CLUSTER.awaitReady();
    }

    @Test
    @Order(1)
    void renewedSecretsReachEveryPortWithoutARestart() throws IOException {
        List<String> containers = containers();
        issueCertificates("second");
        for (Pod pod : CLUSTER.pods()) {
            for (int port : List.of(2379, 2380)) {
                String handshake = "openssl s_client -cert client.crt -key client.key -connect "
                        + pod.getStatus().getPodIP() + ":" + port + " || :";
                eventually("the new certificate")
                        .untilAsserted(() -> assertThat(shell(handshake)).containsPattern("subject=O ?= ?second"));
            }
        }
        // A new generation shows that the operator reaches the members with its own new certificate.
        CLUSTER.patch("{\"unhealthyTimeoutInSecond\":121}");
        CLUSTER.awaitReady();
        try (Writer writer = new Writer(CLUSTER)) {
            writer.assertNothingLost();
        }
        assertThat(containers()).isEqualTo(containers);
    }

    @Test
    @Order(2)
    void peersAcceptTheirSecondReverseNameAndAreDefragmented() throws IOException {
        CLUSTER.awaitSteady(2);
        String member = CLUSTER.pods().get(0).getStatus().getPodIP();
        assertThat(Http.succeeds("http://" + member + ":2379/version")).isFalse();
        assertThat(CLUSTER.status().tls()).isEqualTo("peer,client");
        try (Writer writer = new Writer(CLUSTER)) {
            listServiceNamesFirst();
            restartContainers();
            writer.assertNothingLost();
            CLUSTER.patch("{\"defragmentation\":{\"intervalInSecond\":20}}");
            List<String> expected = names(CLUSTER.pods()).stream()
                    .map(name -> "Member Defragmented: Member " + name + " defragmented")
                    .toList();
            eventually("defragmentation")
                    .untilAsserted(() -> assertThat(CLUSTER.events()).containsAll(expected));
            CLUSTER.patch("{\"defragmentation\":null}");
            CLUSTER.awaitSteady(2);
            writer.assertNothingLost();
        } finally {
            Node.overrideNames(List.of());
        }
    }

    /** A ready pod has a name in each of the two Services, and only one of them is in the peer certificate. */
    private static void listServiceNamesFirst() throws IOException {
        List<String> lines = new ArrayList<>();
        String domain = "." + NAMESPACE + ".svc.cluster.local";
        for (Pod pod : CLUSTER.pods()) {
            String address = pod.getStatus().getPodIP();
            String own = pod.getMetadata().getName() + "." + CLUSTER.name() + domain;
            String service = address.replace('.', '-') + "." + CLUSTER.name() + "-client" + domain;
            lines.add(String.join(" ", address, service, own));
        }
        Node.overrideNames(lines);
        for (String line : lines) {
            String[] words = line.split(" ", -1);
            eventually("the names")
                    .untilAsserted(
                            () -> assertThat(Node.reverseNames(words[0])).containsSubsequence(words[1], words[2]));
        }
    }

    /** Kills all members at once. Their pods keep their addresses. */
    private static void restartContainers() {
        List<Pod> before = CLUSTER.pods();
        before.forEach(pod -> Node.signal(pod, "KILL"));
        for (Pod pod : before) {
            eventually("the restart").until(() -> {
                ContainerStatus now = CLUSTER.pod(pod.getMetadata().getName())
                        .getStatus()
                        .getContainerStatuses()
                        .get(0);
                return now.getReady()
                        && now.getRestartCount()
                                > pod.getStatus().getContainerStatuses().get(0).getRestartCount();
            });
        }
        CLUSTER.awaitSteady(before.size());
        assertThat(names(CLUSTER.pods())).isEqualTo(names(before));
    }

    @Test
    @Order(3)
    void aDeployedFilterAndEngineHoldWhileEveryMemberIsReplaced() throws IOException {
        buildFilter();
        shell("""
                echo '{bundles: [filter.jar], required-filters: [com.example.jsonfilter], engine: mvstore}' >cluster.yaml
                "$1/bin/quoin" deploy apply cluster.yaml --signing-key deploy.key""");
        CLUSTER.awaitSteady(2);
        List<String> old = names(CLUSTER.pods());
        Set<String> refusing = new TreeSet<>();
        try (EtcdConnection etcd = CLUSTER.connect()) {
            putInvalidValues(etcd.client(), refusing);
            CLUSTER.patch("{\"pod\":{\"labels\":{\"rollout\":\"second\"}}}");
            for (int left : List.of(1, 0)) {
                eventually("a replacement").until(() -> {
                    putInvalidValues(etcd.client(), refusing);
                    return names(CLUSTER.pods()).stream().filter(old::contains).count() <= left;
                });
            }
            CLUSTER.awaitSteady(2);
            putInvalidValues(etcd.client(), refusing);
            etcd.client().setEndpoints(CLUSTER.endpoints());
            etcd.client().put("/config/valid", "{}").join();
            RangeRequest invalid =
                    RangeRequest.newBuilder().setKey(Keys.of("/config/invalid")).build();
            assertThat(etcd.client().range(invalid).join().getKvsList()).isEmpty();
        }
        assertThat(refusing).containsAll(old).containsAll(names(CLUSTER.pods()));
        assertThat(shell("\"$1/bin/quoin\" deploy status --check"))
                .contains(names(CLUSTER.pods()))
                .contains("mvstore");
    }

    /** Tries every pod, ready or not, and notes those whose filter refuses. */
    private static void putInvalidValues(Client client, Set<String> refusing) {
        for (String name : names(CLUSTER.pods())) {
            try (Client member = client.forEndpoint("https://" + name + ".db.etcd.svc:2379")) {
                String outcome = member.put("/config/invalid", "{")
                        .handle((response, failure) -> String.valueOf(failure))
                        .completeOnTimeout("waiting", 5, TimeUnit.SECONDS)
                        .join();
                if (outcome.contains(REFUSAL)) {
                    refusing.add(name);
                }
            }
        }
    }

    @Test
    @Order(4)
    void aServiceAccountLogsInAtEveryMember() {
        shell("""
                kubectl create serviceaccount -n etcd web
                etcdctl user add root --no-password
                etcdctl user add system:serviceaccount:etcd:web --no-password
                etcdctl role add web
                etcdctl role grant-permission web --prefix readwrite /web/
                etcdctl user grant-role system:serviceaccount:etcd:web web
                etcdctl auth enable""");
        assertThat(CLUSTER.endpoints()).hasSize(2).allSatisfy(endpoint -> {
            assertThat(putAsWeb(endpoint, "etcd", "/web/k")).contains("OK");
            assertThat(putAsWeb(endpoint, "etcd", "/other")).contains("permission denied");
            assertThat(putAsWeb(endpoint, "other", "/web/k")).contains("authentication failed");
        });
        assertThat(shell("kubectl exec -n etcd service/db-client -- cat /etc/notes/note"))
                .isEqualTo("mounted");
        CLUSTER.patch("{\"unhealthyTimeoutInSecond\":122}");
        CLUSTER.awaitReady();
    }

    private static String putAsWeb(String endpoint, String audience, String key) {
        return shell("ETCDCTL_ENDPOINTS=" + endpoint
                + " etcdctl --user web:$(kubectl create token -n etcd web --audience " + audience + ") put " + key
                + " v || :");
    }

    private static List<String> containers() {
        return CLUSTER.pods().stream()
                .map(pod -> pod.getStatus().getContainerStatuses().get(0).getContainerID())
                .toList();
    }

    /** Writes the three Secrets with new PKCS #1 keys. At first they have the keys of coreos's operator, which count before the others. */
    private static void issueCertificates(String organization) {
        shell("organization=" + organization + "\n" + """
                [ -f ca.crt ] || openssl req -x509 -noenc -newkey rsa:2048 -subj /CN=ca -keyout ca.key -out ca.crt
                for kind in peer server client; do
                  case $kind in client) name=root key=etcd-client ;; *) name=$kind key=$kind ;; esac
                  openssl genrsa -traditional -out $kind.key 2048
                  openssl req -x509 -key $kind.key -out $kind.crt -subj /O=$organization/CN=$name -CA ca.crt -CAkey ca.key \\
                    -addext basicConstraints=CA:FALSE -addext 'subjectAltName=DNS:*.db.etcd.svc,DNS:*.db.etcd.svc.cluster.local'
                  files=tls.crt=$kind.crt,tls.key=$kind.key,ca.crt
                  [ $organization != first ] || files=tls.crt=ca.crt,tls.key=ca.key,$key.crt=$kind.crt,$key.key=$kind.key,$key-ca.crt=ca.crt
                  kubectl create secret generic $kind --type=kubernetes.io/tls --from-file=$files --dry-run=client -o yaml |
                    kubectl apply -n etcd -f -
                done""");
    }

    /** Builds the distribution's example of a filter. */
    private static void buildFilter() throws IOException {
        Files.copy(
                Path.of(
                        "../../distribution/examples/own-bundles/jsonfilter/src/main/java/com/example/jsonfilter/JsonFilter.java"),
                Node.file("platform/Annotated.java"));
        shell("""
                grep -v Component Annotated.java >JsonFilter.java
                "$JAVA_HOME/bin/javac" -proc:none -d classes -cp "$(find "$1/system" -name '*.jar' | tr '\\n' :)" JsonFilter.java
                cat >classes/filter.xml <<END
                <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="json">
                  <service><provide interface="dev.quoin.api.filter.RequestFilter"/></service>
                  <implementation class="com.example.jsonfilter.JsonFilter"/>
                </scr:component>
                END
                cat >manifest <<END
                Bundle-ManifestVersion: 2
                Bundle-SymbolicName: com.example.jsonfilter
                Bundle-Version: 1.0.0
                Service-Component: filter.xml
                Import-Package: dev.quoin.api.filter,dev.quoin.api.server,
                 dev.quoin.rpc.etcdserverpb,com.google.gson,com.google.protobuf
                END
                "$JAVA_HOME/bin/jar" -c -f filter.jar -m manifest -C classes .""");
    }

    /** Runs a script beside the certificates, with etcdctl's variables for the cluster and the distribution in {@code $1}. */
    private static String shell(String script) {
        String member = names(CLUSTER.pods()).stream().findFirst().orElse("");
        String prelude = """
                cd "$0"
                export ETCDCTL_CACERT=ca.crt ETCDCTL_CERT=client.crt ETCDCTL_KEY=client.key
                export ETCDCTL_ENDPOINTS=https://$2.db.etcd.svc:2379 ETCDCTL_DIAL_TIMEOUT=60s ETCDCTL_COMMAND_TIMEOUT=60s
                """;
        return KUBERNETES.run(
                "sh", "-ec", prelude + script, Node.file("platform").toString(), Programs.QUOIN.toString(), member);
    }
}
