package dev.quoin.itests.hosts;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the tutorial's commands in one shell, with only the tarball and a JDK, and compares the output that the page shows. */
@Tag("long")
final class TutorialTest {
    private static final String MARK = "= = = step";
    private static final Pattern CLUSTER_PORT = Pattern.compile("\\b([123])23(79|80)\\b");
    private static final String PREPARATION = """
            trap 'jobs -p >jobs.txt; kill -9 $(cat jobs.txt) 2>/dev/null || :' EXIT
            export PATH="$JAVA_HOME/bin:$PATH" QUOIN_SHARE_CLASSES=use no_proxy='*'
            export ETCDCTL_COMMAND_TIMEOUT=60s ETCDCTL_DIAL_TIMEOUT=60s
            """;

    /** {@link Shell} sets these variables for the single member. They would conflict with the flags of the cluster's members. */
    private static final String UNSET_ADDRESSES = "unset ETCD_LISTEN_CLIENT_URLS ETCD_ADVERTISE_CLIENT_URLS"
            + " ETCD_LISTEN_PEER_URLS ETCD_INITIAL_ADVERTISE_PEER_URLS ETCD_INITIAL_CLUSTER\n";

    @Test
    void theCommandsPrintWhatThePageShows(@TempDir Path folder) throws Exception {
        String tarball = "quoin-" + HostProject.quoinVersion() + ".tar.gz";
        Files.createSymbolicLink(
                folder.resolve(tarball),
                Distribution.HOME.resolveSibling(tarball).toAbsolutePath());
        List<Guide.Step> steps =
                Guide.read(Path.of("../../distribution/docs/tutorial.md")).steps();
        assertThat(steps).anyMatch(step -> step.printed() != null);
        String script = steps.stream()
                .map(step -> step.commands() + "echo '" + MARK + "'\n")
                .collect(joining())
                .replace("member() {", UNSET_ADDRESSES + "member() {");

        String[] printed =
                new Shell(folder).run(PREPARATION + onFreePorts(script)).split(MARK + "\n", -1);

        for (int i = 0; i < steps.size(); i++) {
            String shown = steps.get(i).printed();
            if (shown != null) {
                assertThat(printed[i].strip()).as(steps.get(i).commands()).matches(pattern(shown));
            }
        }
    }

    /**
     * A member's client port stays the one below its peer port. Each port is quoted, so that {@link Shell} does not take one that begins
     * with 2379 for the default port.
     */
    private static String onFreePorts(String script) {
        Map<String, Integer> peerPorts = new HashMap<>();
        return CLUSTER_PORT.matcher(script).replaceAll(port -> {
            int peer = peerPorts.computeIfAbsent(port.group(1), unused -> Ports.freeWithPortBelow());
            return "'" + (port.group(2).equals("80") ? peer : peer - 1) + "'";
        });
    }

    /** Three dots in the shown output match any text. */
    private static Pattern pattern(String shown) {
        return Pattern.compile(
                Arrays.stream(shown.strip().split("\\.\\.\\.", -1))
                        .map(Pattern::quote)
                        .collect(joining(".*")),
                Pattern.DOTALL);
    }
}
