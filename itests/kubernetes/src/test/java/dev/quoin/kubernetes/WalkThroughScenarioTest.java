package dev.quoin.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The {@code sh} blocks of the manual's two pages, as they are, in one shell. */
@Tag("long")
final class WalkThroughScenarioTest {
    @RegisterExtension
    static final Kubernetes KUBERNETES = new Kubernetes();

    private static final Path MANUAL = Path.of("../../distribution/docs");
    private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

    @Test
    void installsBacksUpRestoresAndUninstalls() throws IOException {
        String output = KUBERNETES.run("bash", "-euo", "pipefail", "-c", script(), Programs.QUOIN.toString());
        assertThat(output).containsPattern("example +3 +3 .* Running").contains("\ngreeting\nhello\n");
        assertThat(KUBERNETES.kubectl("get", "crds,pods,pvc,clusterroles,namespaces", "--all-namespaces", "-o", "name"))
                .doesNotContain("etcd");
    }

    /** The backups need the cluster, so their blocks run before those that uninstall it. */
    private static String script() throws IOException {
        String operator = Files.readString(MANUAL.resolve("kubernetes.md"));
        String backups = Files.readString(MANUAL.resolve("kubernetes-backup.md"));
        int uninstall = operator.indexOf("\n## Uninstall\n");
        assertThat(uninstall).as("the position of the section Uninstall").isPositive();
        return BLOCK.matcher(operator.substring(0, uninstall) + backups + operator.substring(uninstall))
                .results()
                .map(block -> block.group(1))
                .collect(Collectors.joining("", "cd \"$0\"\n", ""));
    }
}
