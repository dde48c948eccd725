package dev.quoin.operator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.quoin.itests.support.http.LoopbackServer;
import dev.quoin.operator.backup.EtcdBackup;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.restore.EtcdRestore;
import dev.quoin.operator.runtime.Metrics;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The check against an OpenAPI document that is made of the operator's own CRDs, and then changed. */
final class CrdCheckTest {
    private static final String PREFIX = "com.coreos.database.etcd.v1beta2.";

    private final ObjectNode document = JsonNodeFactory.instance.objectNode();
    private final ObjectNode schemas = document.putObject("components").putObject("schemas");
    private final ObjectNode backupTable = JsonNodeFactory.instance.objectNode();
    private volatile int code = 200;
    private final LoopbackServer server = new LoopbackServer() {
        @Override
        protected void handle(Request request) throws IOException {
            if (request.path.equals("/apis/etcd.database.coreos.com/v1beta2/namespaces/team/etcdbackups")) {
                boolean table = String.valueOf(request.header("Accept")).contains("as=Table");
                request.reply(code, table ? backupTable.toString() : "{\"items\":[]}");
            } else {
                request.reply(request.path.equals(CrdCheck.DOCUMENT) ? code : 404, document.toString());
            }
        }
    };
    private final KubernetesClient client = new KubernetesClientBuilder()
            .withConfig(new ConfigBuilder(Config.empty())
                    .withMasterUrl(server.url())
                    .withHttp2Disable(true)
                    .withRequestRetryBackoffLimit(0)
                    .build())
            .build();
    private final Metrics metrics = new Metrics();
    private final List<String> warnings = new ArrayList<>();
    private final CrdCheck check = new CrdCheck(client, "team", metrics, warnings::add);

    @BeforeEach
    void installCrds() throws IOException {
        for (var type : List.<Class<? extends HasMetadata>>of(EtcdCluster.class, EtcdBackup.class, EtcdRestore.class)) {
            schemas.set(
                    PREFIX + HasMetadata.getKind(type),
                    new YAMLMapper().readTree(Crds.open(type)).at("/spec/versions/0/schema/openAPIV3Schema"));
        }
        backupTable.set(
                "columnDefinitions",
                new YAMLMapper().readTree(Crds.open(EtcdBackup.class)).at("/spec/versions/0/additionalPrinterColumns"));
    }

    @Test
    void aMissingCrdIsNamedWithItsRemedy() {
        assertThatThrownBy(() -> Crds.require(client, EtcdCluster.class, "team"))
                .hasMessageContainingAll("etcdclusters.etcd.database.coreos.com is not installed", "kubectl apply");
        Crds.require(client, EtcdBackup.class, "team");
    }

    @Test
    void theOperatorLeavesOnlyTheCrdOfALaterReleaseAsItIs() throws IOException {
        String yaml = new String(Crds.open(EtcdBackup.class).readAllBytes(), UTF_8);
        CustomResourceDefinition own = definition(yaml);
        CustomResourceDefinition older = definition(yaml);
        older.getSpec()
                .getVersions()
                .get(0)
                .getSchema()
                .getOpenAPIV3Schema()
                .getProperties()
                .remove("status");

        assertThat(Crds.isNewer(own, older)).isTrue();
        assertThat(Crds.isNewer(older, own)).isFalse();
        assertThat(Crds.isNewer(own, own)).isFalse();
        assertThat(Crds.isNewer(definition(yaml.replace(" held:", " other:")), own))
                .isFalse();
    }

    private CustomResourceDefinition definition(String yaml) {
        return client.getKubernetesSerialization().unmarshal(yaml, CustomResourceDefinition.class);
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    @Test
    void saysNothingOfItsOwnCrdsOrNewerOnes() {
        fields("EtcdRestore/properties/spec").putObject("future");
        check.run(Instant.EPOCH);
        assertThat(warnings).isEmpty();
        assertThat(values()).containsExactly("0", "0", "0");
    }

    @Test
    void namesTheMissingFieldsAndTheCommandUntilTheCrdsAreUpdated() throws IOException {
        fields("EtcdRestore/properties/spec").remove("id");
        fields("EtcdCluster/properties/status/properties/conditions/items").remove("reason");
        check.run(Instant.EPOCH);
        check.run(Instant.EPOCH.plusSeconds(60));
        assertThat(warnings)
                .singleElement()
                .asString()
                .contains("lack EtcdCluster.status.conditions.reason, EtcdRestore.spec.id;")
                .contains("kubectl apply -f kubernetes/crds/");
        assertThat(values()).containsExactly("0", "1", "1");
        check.run(Instant.EPOCH.plusSeconds(3000));
        assertThat(warnings).hasSize(2);

        installCrds();
        check.run(Instant.EPOCH.plusSeconds(9000));
        assertThat(warnings).hasSize(2);
        assertThat(values()).containsExactly("0", "0", "0");
    }

    @Test
    void namesAMissingColumn() {
        ArrayNode columns = backupTable.withArrayProperty("columnDefinitions");
        columns.remove(columns.findValuesAsText("name").indexOf("Held"));
        check.run(Instant.EPOCH);
        assertThat(warnings).singleElement().asString().contains("lack EtcdBackup's column Held;");
        assertThat(values()).containsExactly("1", "0", "0");
    }

    @Test
    void schemaThatCannotBeReadIsNotOutdated() {
        schemas.removeAll();
        for (int answer : new int[] {200, 403, 404, 503}) {
            code = answer;
            check.run(Instant.EPOCH);
        }
        assertThat(warnings).isEmpty();
        assertThat(values()).isEmpty();
    }

    private ObjectNode fields(String path) {
        return (ObjectNode) schemas.at("/" + PREFIX + path + "/properties");
    }

    /** Of backups, clusters and restores. */
    private List<String> values() {
        return metrics.text()
                .lines()
                .filter(line -> line.startsWith("etcd_operator_crd_outdated{"))
                .map(line -> line.replaceFirst(".* ", ""))
                .toList();
    }
}
