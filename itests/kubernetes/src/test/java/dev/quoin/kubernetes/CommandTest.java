package dev.quoin.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kubernetes.Programs.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the distribution ships for Kubernetes, without a cluster. */
@Tag("ci")
final class CommandTest {
    private static final String CREATE_ROLE =
            Programs.MANIFESTS.resolve("rbac/create_role.sh").toString();

    @Test
    void roleScriptFillsInTheTemplates() {
        assertThat(run("bash", CREATE_ROLE, "--print", "--namespace=123", "--role-name=r")
                        .output())
                .contains("kind: ClusterRole\nmetadata:\n  name: \"r\"", "namespace: \"123\"")
                .doesNotContain("<");
    }

    @Test
    void roleScriptRefusesAnInvalidName() {
        assertThat(run("bash", CREATE_ROLE, "--print", "--namespace=a/b"))
                .isEqualTo(new Result(1, "\"a/b\" is not a valid name\n"));
    }

    @Test
    void manifestsNameTheVersionAndTheChartIsComplete() throws IOException {
        for (String file : List.of("deployment.yaml", "example-etcd-cluster.yaml", "helm/etcd-operator/Chart.yaml")) {
            assertThat(Files.readString(Programs.MANIFESTS.resolve(file))).doesNotContain("${");
        }
        Path chart = Programs.MANIFESTS.resolve("helm/etcd-operator");
        assertThat(chart.resolve("definitions/etcdclusters.yaml")).isRegularFile();
        assertThat(chart.resolve("cluster-role-template.yaml")).isRegularFile();
    }

    private static Result run(String... command) {
        return Programs.run(List.of(command), Map.of(), "");
    }
}
