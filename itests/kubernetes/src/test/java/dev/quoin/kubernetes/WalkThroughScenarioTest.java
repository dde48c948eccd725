package dev.quoin.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The {@code sh} blocks of the manual's three pages, as they are, in one shell. */
@Tag("long")
final class WalkThroughScenarioTest {
    @RegisterExtension
    static final Kubernetes KUBERNETES = new Kubernetes();

    private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

    @Test
    void installsBacksUpRestoresAndUninstalls() throws IOException {
        StringBuilder script = new StringBuilder("cd \"$0\"\n");
        for (String page : List.of("kubernetes.md", "kubernetes-backup.md", "kubernetes-uninstall.md")) {
            BLOCK.matcher(Files.readString(Path.of("../../distribution/docs", page)))
                    .results()
                    .forEach(block -> script.append(block.group(1)));
        }
        String output = KUBERNETES.run("bash", "-euo", "pipefail", "-c", script.toString(), Programs.QUOIN.toString());
        assertThat(output).containsPattern("example +3 +3 .* Running").contains("\ngreeting\nhello\n");
        assertThat(KUBERNETES.kubectl("get", "crds,pods,pvc,clusterroles,namespaces", "--all-namespaces", "-o", "name"))
                .doesNotContain("etcd");
    }
}
