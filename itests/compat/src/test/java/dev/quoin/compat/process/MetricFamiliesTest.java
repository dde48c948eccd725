package dev.quoin.compat.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.compat.Embedded;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The names and types of what {@code /metrics} tells. */
class MetricFamiliesTest {

    /** What {@code differences.md}, section Metrics, leaves out. */
    private static final Pattern LEFT_OUT = Pattern.compile(
            "etcd_debugging_disk_backend_commit_(rebalance|spill|write)_duration_seconds|etcd_mvcc_db_open_read_transactions"
                    + "|etcd_snap_db_.*"
                    + "|etcd_grpc_proxy_.*|etcd_server_go_version|go_.*");

    /** What it names as Quoin's own. */
    private static final Pattern OWN = Pattern.compile("jvm_.*|quoin_.*");

    /** What etcd 3.5 to 3.7 added. Quoin has these at every level. */
    private static final Set<String> NEWER = Set.of(
            "etcd_debugging_mvcc_db_compaction_last",
            "etcd_debugging_server_watch_send_loop_control_stream_duration_seconds",
            "etcd_debugging_server_watch_send_loop_progress_duration_seconds",
            "etcd_debugging_server_watch_send_loop_watch_stream_duration_per_event_seconds",
            "etcd_debugging_server_watch_send_loop_watch_stream_duration_seconds",
            "etcd_disk_wal_write_duration_seconds",
            "etcd_network_known_peers",
            "etcd_server_apply_duration_seconds",
            "etcd_server_healthcheck",
            "etcd_server_healthchecks_total",
            "etcd_server_range_duration_seconds",
            "etcd_server_request_duration_seconds",
            "process_network_receive_bytes_total",
            "process_network_transmit_bytes_total");

    @TempDir
    Path directory;

    @ParameterizedTest
    @MethodSource("dev.quoin.itests.support.Release#tested")
    void haveEtcdsNamesAndTypesAndAllAreExplained(Release release) throws Exception {
        Map<String, String> etcd = families(Kind.ETCD, release);
        Map<String, String> quoin = families(Kind.QUOIN, release);
        assertThat(quoin.keySet()).containsAll(NEWER);
        Map<String, String> expected = new TreeMap<>(etcd);
        expected.keySet().removeIf(name -> LEFT_OUT.matcher(name).matches());
        Map<String, String> found = new TreeMap<>(quoin);
        found.keySet()
                .removeIf(name ->
                        OWN.matcher(name).matches() || LEFT_OUT.matcher(name).matches());
        // Quoin also keeps the families that later releases have dropped.
        found.keySet().removeIf(name -> !etcd.containsKey(name) && (NEWER.contains(name) || release.minor() > 4));
        assertThat(found).isEqualTo(expected);
    }

    /** Each family's type, after a put; a family without a line of help fails. */
    private Map<String, String> families(Kind kind, Release release) throws IOException, InterruptedException {
        try (Server server = Embedded.start(kind, release, directory.resolve(kind.name()))) {
            server.etcdctl("put", "k", "v");
            server.etcdctl("get", "k");
            server.awaitAnswer("/readyz", "");

            // The handler of the page counts its answers from the second on.
            server.page("/metrics");
            String page = server.page("/metrics");
            Map<String, String> types = page.lines()
                    .filter(line -> line.startsWith("# TYPE "))
                    .map(line -> line.split(" "))
                    .collect(Collectors.toMap(words -> words[2], words -> words[3], (a, b) -> a, TreeMap::new));
            Set<String> helped = page.lines()
                    .filter(line -> line.startsWith("# HELP "))
                    .map(line -> line.split(" ", 4))
                    .filter(words -> words.length == 4 && !words[3].isBlank())
                    .map(words -> words[2])
                    .collect(Collectors.toSet());
            assertThat(helped).as("families with help").isEqualTo(types.keySet());
            return types;
        }
    }
}
