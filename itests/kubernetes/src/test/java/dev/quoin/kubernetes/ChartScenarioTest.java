package dev.quoin.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What helm makes of the chart, and what promtool says of its queries. It needs no node. */
@Tag("long")
final class ChartScenarioTest {
    private static final ObjectMapper YAML = new YAMLMapper();

    @TempDir
    Path directory;

    @BeforeEach
    void needPrograms() {
        assumeTrue(Programs.installed("helm") && Programs.installed("promtool"), "install helm and promtool");
    }

    @Test
    void rendersForAllNamespacesAndWithExtraVolumes() throws IOException {
        run("helm", "lint", "--strict", Programs.CHART);
        assertThat(render("monitoring: null")).containsOnlyKeys("ServiceAccount", "Role", "RoleBinding", "Deployment");
        Map<String, JsonNode> objects = render("""
                clusterWide: true
                monitoring: {serviceMonitor: true, labels: {release: prometheus}}
                securityContext: {readOnlyRootFilesystem: true}
                extraVolumes: [{name: trust, secret: {secretName: ca}}]
                extraVolumeMounts: [{name: trust, mountPath: /trust}]""");
        assertThat(objects).containsKeys("ClusterRoleBinding", "Service");
        JsonNode pod = objects.get("Deployment").at("/spec/template/spec");
        assertThat(pod.at("/containers/0/command").toString()).contains("-cluster-wide=true");
        assertThat(pod.at("/containers/0/volumeMounts").findValuesAsText("mountPath"))
                .containsExactly("/tmp", "/trust");
        assertThat(pod.path("volumes").findValuesAsText("name")).containsExactly("tmp", "trust");
        assertThat(objects.get("ServiceMonitor").at("/metadata/labels/release").asText())
                .isEqualTo("prometheus");
        assertThat(objects.get("PodMonitor").at("/spec/namespaceSelector/any").asBoolean())
                .isTrue();
    }

    /** Argo CD renders the chart in this way, and deletes hooks. */
    @Test
    void crdsThatAreRenderedWithoutAClusterAreNoHooks() throws IOException {
        assertThat(template("--include-crds"))
                .filteredOn(ChartScenarioTest::isCrd)
                .hasSize(3)
                .allSatisfy(crd -> assertThat(crd.at("/metadata/annotations").toString())
                        .doesNotContain("helm.sh/hook")
                        .contains("Prune=false,Delete=false"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"alerts-test.yaml", "silence-test.yaml"})
    void alertsFireOnFaultsOnly(String tests) throws IOException {
        JsonNode rules =
                render("monitoring: {alerts: true}").get("PrometheusRule").path("spec");
        Path file = Files.writeString(directory.resolve("alerts.yaml"), YAML.writeValueAsString(rules));
        assertThat(run("promtool", "check", "rules", file.toString())).contains("SUCCESS");
        Path cases = Files.copy(Path.of("src/test/resources", tests), directory.resolve("cases.yaml"));
        assertThat(run("promtool", "test", "rules", cases.toString())).contains("SUCCESS");
    }

    @Test
    void dashboardQueriesParse() throws IOException {
        JsonNode map = render("monitoring: {dashboard: true}").get("ConfigMap");
        assertThat(map.at("/metadata/labels/grafana_dashboard").asText()).isEqualTo("1");
        List<String> queries =
                new ObjectMapper().readTree(map.at("/data/quoin.json").asText()).findValuesAsText("expr");
        ObjectNode file = YAML.createObjectNode();
        ArrayNode rules =
                file.putArray("groups").addObject().put("name", "dashboard").putArray("rules");
        for (String query : queries) {
            rules.addObject()
                    .put("record", "panel" + rules.size())
                    .put("expr", query.replace("$__rate_interval", "5m"));
        }
        Path path = Files.writeString(directory.resolve("queries.yaml"), YAML.writeValueAsString(file));
        assertThat(queries).isNotEmpty();
        assertThat(run("promtool", "check", "rules", path.toString())).contains(queries.size() + " rules found");
    }

    /** The objects by kind. */
    private Map<String, JsonNode> render(String values) throws IOException {
        Path file = Files.writeString(directory.resolve("values.yaml"), values);
        return template("--values=" + file).stream()
                .filter(object -> !isCrd(object))
                .collect(Collectors.toMap(object -> object.path("kind").asText(), object -> object));
    }

    private static List<JsonNode> template(String option) throws IOException {
        String all = run("helm", "template", "test", Programs.CHART, "--namespace=good", option);
        return YAML.readerFor(JsonNode.class).<JsonNode>readValues(all).readAll();
    }

    private static boolean isCrd(JsonNode object) {
        return object.path("kind").asText().equals("CustomResourceDefinition");
    }

    private static String run(String... command) {
        return Programs.output(List.of(command), Map.of(), "");
    }
}
