package dev.quoin.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Starts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of three pages with the distribution's own tools, on loopback and free ports. */
class ManualTest {
    /** Sets the ports of a member that is started without flags. */
    private static final String FREE_PORTS =
            "ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:2379 ETCD_ADVERTISE_CLIENT_URLS=http://127.0.0.1:2379"
                    + " ETCD_LISTEN_PEER_URLS=http://127.0.0.1:2380 ETCD_INITIAL_ADVERTISE_PEER_URLS=http://127.0.0.1:2380"
                    + " ETCD_INITIAL_CLUSTER=default=http://127.0.0.1:2380 ";

    private static final String AWAIT_HEALTH =
            "until curl -sf http://127.0.0.1:2379/health; do kill -0 $!; sleep 0.2; done";
    private static final String STOP = "kill $!; wait $! || :";

    @TempDir
    Path directory;

    @Test
    void gettingStarted() throws Exception {
        Page page = new Page("README.md");
        page.take("export PATH");
        String output = run(
                FREE_PORTS + page.take("bin/etcd") + " &",
                AWAIT_HEALTH,
                page.take("etcdctl put"),
                "curl -sf http://127.0.0.1:2379/console/");
        assertThat(output).contains("greeting\nhello\n", "serving", "<script");
        assertThat(page.unused()).isEmpty();
    }

    @Test
    @Tag("long")
    void clustering() throws Exception {
        clustering(false);
    }

    @Test
    @Tag("long")
    void clusteringByOneList() throws Exception {
        clustering(true);
    }

    private void clustering(boolean byList) throws Exception {
        Page page = new Page("clustering.md");
        String listed = page.take("for n in");
        String bootstrapped = page.take("for n in");
        String output = run(
                // With the check, "member add" is refused for five seconds, and each retry is another process.
                "export ETCD_STRICT_RECONFIG_CHECK=false",
                byList ? listed : bootstrapped,
                "until " + page.take("etcdctl member add") + " >added; do sleep 1; done",
                "id=$(awk '$1 == \"Member\" {print $2}' added); eval \"$(grep ^ETCD_INITIAL_CLUSTER= added)\"",
                "bin/etcd --name m4 --initial-cluster $ETCD_INITIAL_CLUSTER --initial-cluster-state existing"
                        + " --listen-peer-urls http://127.0.0.4:2380 --initial-advertise-peer-urls http://127.0.0.4:2380"
                        + " --listen-client-urls http://127.0.0.4:2379 --advertise-client-urls http://127.0.0.4:2379 &",
                "until curl -sf http://127.0.0.4:2379/health; do kill -0 $!; sleep 0.2; done",
                "until " + page.take("etcdctl member promote").replace("<id>", "$id") + "; do sleep 1; done",
                page.take("etcdctl member list").replace("<id>", "$id"),
                "wait $!");
        assertThat(output).contains("promoted in cluster", "removed from cluster");
        assertThat(page.unused()).isEmpty();
    }

    @Test
    void backupAndRestore() throws Exception {
        Page page = new Page("backup-and-restore.md");
        String restore = page.take("etcdutl snapshot restore backup.db");
        // Those of deletedPrefix.
        List.of(
                        "quoin archive run",
                        "quoin archive log",
                        "TIME",
                        "quoin archive restore-prefix",
                        "quoin archive export")
                .forEach(page::take);
        String[] v2 = page.take("etcdutl backup").split("\n", -1);
        String output = run(
                FREE_PORTS + "etcd --data-dir=/var/lib/etcd --enable-v2 &",
                AWAIT_HEALTH,
                "etcdctl put fruit plum; curl -sf -XPUT http://127.0.0.1:2379/v2/keys/fruit -d value=pear >/dev/null",
                page.take("etcdctl --endpoints"),
                STOP,
                restore + " " + page.take("--bump-revision="),
                "rm -r /var/lib/etcd-restored",
                page.take("etcdutl snapshot restore /var/lib/etcd"),
                page.take("etcdutl hashkv"),
                v2[0],
                FREE_PORTS + v2[1] + " &",
                AWAIT_HEALTH,
                "etcdctl get fruit; curl -sf http://127.0.0.1:2379/v2/keys/fruit");
        assertThat(output).contains("fruit\nplum\n", "\"value\":\"pear\"");
        assertThat(page.unused()).isEmpty();
    }

    @Test
    @Tag("long")
    void deletedPrefix() throws Exception {
        Page page = new Page("backup-and-restore.md");
        String archived =
                "until grep -qs '\"revision\":%d,' /var/lib/etcd-archive/archive.json; do kill -0 $archiver; sleep 0.2; done";
        String output = run(
                FREE_PORTS + "etcd --data-dir=/var/lib/etcd & member=$!",
                AWAIT_HEALTH,
                "started=$(date -Iseconds)",
                page.take("quoin archive run") + " & archiver=$!",
                archived.formatted(1),
                "etcdctl put /app/a 1; etcdctl put /app/b 2; before=$(date +%FT%T.%3N)",
                "etcdctl del --prefix /app/; etcdctl put /later 3",
                archived.formatted(5),
                page.take("quoin archive log").replace("14:00", "$started"),
                page.take("quoin archive restore-prefix").replace("4710", "3"),
                "echo prefix: $(etcdctl get --prefix /)",
                "kill $archiver $member; wait",
                page.take("quoin archive export").replace("14:02:06", "$before"),
                FREE_PORTS + "etcd --data-dir=/var/lib/etcd-restored &",
                AWAIT_HEALTH,
                "echo cluster: $(etcdctl get --prefix /)");

        assertThat(output)
                .containsPattern(" 4 +- +delete +/app/b\n")
                .contains("prefix: /app/a 1 /app/b 2 /later 3\n", "cluster: /app/a 1 /app/b 2\n");
    }

    /** Runs the lines in one shell with the manual's PATH. It ends at the first failure. Returns what it printed. */
    private String run(String... lines) throws Exception {
        Path bin = Distribution.program("etcd").getParent().toAbsolutePath();
        Files.createSymbolicLink(directory.resolve("bin"), bin);
        // With --members, the client port is the one below the peer port.
        int peerPort = Ports.freeWithPortBelow();
        String script = ("trap 'kill -9 $(jobs -p) 2>/dev/null || :; wait' EXIT\n"
                        + "export ETCDCTL_ENDPOINTS=127.0.0.1:2379 ETCDCTL_COMMAND_TIMEOUT=60s ETCDCTL_DIAL_TIMEOUT=60s\n"
                        + new Page("README.md").take("export PATH") + "\n"
                        + String.join("\n", lines))
                .replace("etcdctl --endpoints", "env -u ETCDCTL_ENDPOINTS etcdctl --endpoints")
                .replace("10.0.0.", "127.0.0.")
                .replace("localhost", "127.0.0.1")
                .replace(":2379", ":" + (peerPort - 1))
                .replace(":2380", ":" + peerPort)
                .replace("/var/lib/", "./")
                .replace("=/backup/", "=./backup-");
        Path log = directory.resolve("output");
        ProcessBuilder builder = new ProcessBuilder("bash", "-eu", "-c", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().putAll(Map.of("ETCD_LOG_LEVEL", "error", "QUOIN_SHARE_CLASSES", "use", "no_proxy", "*"));
        Process shell = Starts.counted(builder).start();
        try {
            boolean succeeded = shell.waitFor(5, TimeUnit.MINUTES) && shell.exitValue() == 0;
            String output = Files.readString(log);
            assertThat(succeeded).as(output).isTrue();
            return output;
        } finally {
            shell.descendants().forEach(ProcessHandle::destroyForcibly);
            shell.destroyForcibly();
        }
    }
}
