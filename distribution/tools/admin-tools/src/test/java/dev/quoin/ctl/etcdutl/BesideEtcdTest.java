package dev.quoin.ctl.etcdutl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.ctl.offline.OfflineMember;
import dev.quoin.env.LocalDisk;
import dev.quoin.env.fixture.FaultyDisk;
import dev.quoin.itests.support.EtcdLevel;
import dev.quoin.itests.support.Etcdctl;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import dev.quoin.server.offline.NewCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands on files that the real etcd wrote, checked by the real etcd and etcdctl. */
@Tag("ci")
class BesideEtcdTest {
    private static final String PEER = "http://127.0.0.1:1";

    @TempDir
    static Path shared;

    private static Path data = Path.of("");
    private static Path snapshot = Path.of("");
    private static String keys = "";
    private static final List<String> HASHES = new ArrayList<>();

    @TempDir
    Path directory;

    @BeforeAll
    static void runEtcd() throws IOException {
        SystemEtcd.assumeInstalled();
        assumeFalse(EtcdLevel.from3(6), "etcdctl has no snapshot status and restore");
        data = shared.resolve("data");
        snapshot = shared.resolve("snapshot.db");
        try (Server etcd = start(data, "--snapshot-count=5")) {
            for (String line :
                    List.of("put a 1", "put b 2", "put a 3", "del b", "put c 4", "put a 5", "del c", "put d 6")) {
                ctl(etcd, line);
            }
            ctl(etcd, "compaction 5 --physical");
            ctl(etcd, "role add readers");
            for (int revision : List.of(0, 6, 7)) {
                HASHES.add(ctl(etcd, "endpoint hashkv --rev=" + revision)
                        .split(", ", -1)[1]
                        .strip());
            }
            keys = ctl(etcd, "get a z");
            ctl(etcd, "snapshot save " + snapshot);
            assertThat(utl("defrag --data-dir=" + data).text()).contains("in use");
            assertThat(utl("defrag --data-dir=" + data + " --wal-dir=" + shared).text())
                    .contains("in use");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"simple", "json", "table", "fields"})
    void statusIsEtcdctls(String format) throws IOException {
        for (Path file : List.of(snapshot, data.resolve("member/snap/db"))) {
            String line = "snapshot status --write-out=" + format + " -- " + file;
            assertThat(done(line)).isNotBlank().isSubstringOf(Etcdctl.print(line.split(" ", -1)));
        }
    }

    @Test
    void hashKvIsTheServers() {
        assertThat(done("hashkv " + snapshot)).isEqualTo(HASHES.get(0) + ", 9, 5\n");
        assertThat(done("hashkv --rev=6 " + data)).isEqualTo(HASHES.get(1) + ", 6, 5\n");
        assertThat(done("hashkv --rev=7 " + data)).isEqualTo(HASHES.get(2) + ", 7, 5\n");
        assertThat(utl("hashkv --rev=4 " + data).text()).contains("compacted");
        assertThat(utl("hashkv --rev=10 " + data).text()).contains("future");
    }

    @Test
    void restoresWithEtcdctlsIdsAndARaisedRevision() throws IOException {
        Path ours = directory.resolve("ours");
        Path wal = directory.resolve("wal");
        String flags = " --initial-cluster-token=t --name=m --initial-cluster=m=" + PEER
                + " --initial-advertise-peer-urls=" + PEER + " " + snapshot;
        Etcdctl.print(("snapshot restore --data-dir=" + directory.resolve("theirs") + flags).split(" ", -1));
        done("snapshot restore --bump-revision=1000 --mark-compacted --data-dir=" + ours + " --wal-dir=" + wal + flags);
        assertThat(OfflineMember.at(ours, wal).identity())
                .isPresent()
                .isEqualTo(OfflineMember.at(directory.resolve("theirs"), null).identity());
        assertThat(utl("snapshot restore --data-dir=" + ours + flags).text()).contains("not empty");
        try (Server etcd = start(ours, "--wal-dir=" + wal)) {
            assertThat(ctl(etcd, "get a z")).isEqualTo(keys);
            assertThat(ctl(etcd, "role list")).isEqualTo("readers\n");
            assertThat(ctl(etcd, "member list").lines())
                    .singleElement()
                    .asString()
                    .contains(PEER);
            assertThat(ctl(etcd, "put e 7 -w fields")).contains("\"Revision\" : 1010");
            assertThat(Etcdctl.run("", "--endpoints=" + etcd.endpoint(), "get", "a", "--rev=9")
                            .text())
                    .contains("compacted");
        }
    }

    @ParameterizedTest
    @CsvSource({"--bump-revision=0, 9, 5", "--mark-compacted=false, 9, 5", "--bump-revision=7 --mark-compacted, 16, 16"
    })
    void raisesTheRevisionUnlessAnOptionSaysOtherwise(String options, long revision, long compacted) {
        done("snapshot restore " + options + " --data-dir=" + directory + " " + snapshot);
        assertThat(done("hashkv " + directory)).endsWith(", " + revision + ", " + compacted + "\n");
    }

    @Test
    void eachRestoreOfOneMemberHasItsOwnIdAndAHigherRevision() throws IOException {
        long first = revisionAfterRestore("first", snapshot.toString());
        assertThat(first).isBetween(1_000_000_009L, 1L << 53);
        assertThat(revisionAfterRestore("second", snapshot.toString())).isGreaterThan(first);
        assertThat(clusterId("second")).isNotEqualTo(clusterId("first"));
    }

    @Test
    void membersThatAreRestoredSeparatelyAgreeAndShareNoIdWithAnotherCluster() throws IOException {
        String cluster = " --initial-cluster=default=http://localhost:2380,m=" + PEER + " ";
        String second = "--name=m --initial-advertise-peer-urls=" + PEER;
        assertThat(revisionAfterRestore("a", cluster.substring(1) + snapshot))
                .isEqualTo(revisionAfterRestore("b", second + cluster + snapshot))
                .isEqualTo(1_000_000_009);
        assertThat(clusterId("a")).isEqualTo(clusterId("b"));
        revisionAfterRestore("other", "--skip-hash-check" + cluster + directory.resolve("a/member/snap/db"));
        assertThat(clusterId("other")).isNotEqualTo(clusterId("a"));
        revisionAfterRestore("higher", "--bump-revision=2000000000 --mark-compacted " + second + cluster + snapshot);
        assertThat(clusterId("higher")).as("with another revision").isNotEqualTo(clusterId("a"));
    }

    private long revisionAfterRestore(String name, String arguments) {
        done("snapshot restore --data-dir=" + directory.resolve(name) + " " + arguments);
        String[] fields = done("hashkv " + directory.resolve(name)).strip().split(", ", -1);
        assertThat(fields[2]).as("the compacted revision").isEqualTo(fields[1]);
        return Long.parseLong(fields[1]);
    }

    private long clusterId(String name) throws IOException {
        return OfflineMember.at(directory.resolve(name), null)
                .identity()
                .orElseThrow()
                .getClusterID();
    }

    @Test
    void restoresTheWritesThatAreOnlyInEtcdsLog() throws IOException {
        Path source = directory.resolve("source");
        Path file = source.resolve("member/snap/db");
        Path early = directory.resolve("early.db");
        try (Server etcd = start(source)) {
            ctl(etcd, "put early 1");
            ctl(etcd, "snapshot save " + early);
            ctl(etcd, "put late 2");
        }
        Files.copy(early, file, StandardCopyOption.REPLACE_EXISTING);
        String restore = "snapshot restore --skip-hash-check=true " + file + " --data-dir=" + directory;
        assertThat(utl(restore + "/two --initial-cluster=default=http://localhost:2380,b=" + PEER)
                        .text())
                .contains("lacks writes that are in the WAL");
        done(restore + "/one");
        try (Server etcd = start(directory.resolve("one"))) {
            assertThat(ctl(etcd, "get a z")).isEqualTo("early\n1\nlate\n2\n");
        }
    }

    @Test
    void refusesADamagedOrUnhashedSnapshotAndLeavesNothing() throws IOException {
        byte[] bytes = Files.readAllBytes(snapshot);
        bytes[bytes.length - 1] ^= 1;
        Path damaged = Files.write(directory.resolve("damaged.db"), bytes);
        String restore = "snapshot restore --data-dir=" + directory.resolve("new") + " ";
        assertThat(utl(restore + damaged).text()).contains("Error: expected sha256 ");
        assertThat(utl(restore + "--skip-hash-check=false " + data.resolve("member/snap/db"))
                        .text())
                .contains("missing hash");
        assertThat(directory.resolve("new")).doesNotExist();
        done(restore + "--skip-hash-check=true -- " + damaged);
    }

    @Test
    void aRestoreThatDiesAnywhereLeavesAWholeMemberOrNoneAndCanBeRepeated() throws Exception {
        NewCluster cluster = OfflineMember.newCluster("m", "m=" + PEER, PEER, "token");
        for (int operation = 0; ; operation++) {
            Path target = directory.resolve("data-" + operation);
            FaultyDisk disk = FaultyDisk.failingFrom(new LocalDisk(), operation);
            try (BackendSnapshot image = OfflineMember.at(target, null).images().read(snapshot)) {
                RestoredDirectory.write(
                        new EditedDatabase(image),
                        cluster,
                        new OfflineMember(disk, target, null),
                        DigestCheck.SKIPPED,
                        Progress.hidden());
            } catch (IOException e) {
                assertThat(e).hasStackTraceContaining("injected fault");
            }
            if (!Files.exists(target.resolve("member"))) {
                done("snapshot restore --bump-revision=0 --data-dir=" + target + " " + snapshot);
            }
            assertThat(done("hashkv " + target)).startsWith(HASHES.get(0));
            assertThat(OfflineMember.at(target, null).identity()).isPresent();
            new LocalDisk().delete(target);
            if (!disk.failed()) {
                assertThat(operation).isGreaterThan(10);
                return;
            }
        }
    }

    @Test
    void aDefragmentationThatDiesAnywhereKeepsTheData() throws Exception {
        Path target = directory.resolve("data");
        done("snapshot restore --bump-revision=0 --data-dir=" + target + " " + snapshot);
        for (int operation = 0; ; operation++) {
            FaultyDisk disk = FaultyDisk.failingFrom(new LocalDisk(), operation);
            try {
                DefragCommand.defragment(new OfflineMember(disk, target, null), Progress.hidden(), note -> {});
            } catch (IOException e) {
                assertThat(e).hasStackTraceContaining("injected fault");
            }
            assertThat(done("hashkv " + target)).startsWith(HASHES.get(0));
            if (!disk.failed()) {
                assertThat(operation).isGreaterThan(3);
                return;
            }
        }
    }

    @Test
    void etcdStartsOnADefragmentedBackup() throws IOException {
        Path backup = directory.resolve("backup");
        done("backup --data-dir=" + data + " --backup-dir=" + backup + " --with-v3=true --");
        assertThat(done("defrag --data-dir=" + backup + " --")).contains("finished defragmenting directory");
        try (Server etcd = start(backup, "--force-new-cluster")) {
            assertThat(ctl(etcd, "get a z")).isEqualTo(keys);
            assertThat(ctl(etcd, "member list").lines()).hasSize(1);
        }
    }

    @Test
    void migrateSetsAndClearsTheStorageVersion() throws IOException {
        Path target = directory.resolve("data");
        Map<String, String> recent = Map.of("QUOIN_ETCDCTL_LEVEL", "3.6");
        done("snapshot restore --bump-revision=0 --data-dir=" + target + " " + snapshot);
        String migrate = "migrate --data-dir=" + target + " --target-version=";
        done(migrate + "3.6");
        assertThat(utl(recent, "snapshot status " + target).text())
                .contains(", 9, 2, ")
                .endsWith(", 3.6.0\n");
        assertThat(utl(migrate + "3.9").text()).contains("not supported");
        done(migrate + "3.5");
        assertThat(utl(recent, "snapshot status " + target).text()).endsWith("kB, \n");
    }

    @Test
    void migrateRefusesADatabaseOf34AsEtcdDoes() {
        assumeFalse(EtcdLevel.from3(5), "the database has a term");
        Output refused = utl("migrate --force --target-version=3.6 --data-dir=" + data);
        assertThat(refused.status()).isOne();
        assertThat(refused.text()).startsWith("Error: missing term information");
    }

    @Test
    void helpDescribesACommand() {
        assertThat(done("help")).contains("hashkv");
        assertThat(done("help snapshot restore")).contains("--bump-revision");
        assertThat(utl("help nothing").text()).contains("unknown command");
    }

    @Test
    void showsProgressOnATerminalOnly() {
        String restore = "snapshot restore " + snapshot + " --data-dir=" + directory;
        assertThat(utl(Map.of("QUOIN_TERMINAL", "1"), restore + "/a").text()).contains("Writing the database [");
        assertThat(done(restore + "/b")).doesNotContain("\r").startsWith("added member ");
    }

    @Test
    void backsUpARunningMembersV2KeysAndMigratesThem() throws IOException {
        Path source = directory.resolve("source");
        Path backup = directory.resolve("backup");
        try (Server etcd = start(source, "--enable-v2")) {
            v2(etcd, "set /dir/kept value");
            v2(etcd, "set /brief value --ttl 1000");
            ctl(etcd, "put v3 only");
            done("backup --data-dir=" + source + " --backup-dir=" + backup + " --with-v3=false");
        }
        assertThat(utl("check v2store --data-dir=" + source))
                .isEqualTo(new Output(1, "Error: detected custom v2 content in WAL records\n"));
        assertThat(done("check v2store --data-dir=" + data)).startsWith("No custom content found");
        String migrate = "migrate-v2 --no-ttl=true --data-dir=" + backup;
        assertThat(utl(migrate + " --transformer=false").text()).contains("failed to transform keys", "exit status 1");
        assertThat(utl(migrate + " --transformer=cat").text()).contains("must write KeyValue messages");
        assertThat(done(migrate)).isEqualTo("using default transformer\nfinished transforming keys\n");
        try (Server etcd = start(backup, "--enable-v2", "--force-new-cluster")) {
            assertThat(ctl(etcd, "get / z")).isEqualTo("/dir/kept\nvalue\n");
            assertThat(v2(etcd, "get /brief")).isEqualTo("value\n");
        }
    }

    private static Server start(Path dataDirectory, String... flags) throws IOException {
        List<String> all = new ArrayList<>(List.of("--heartbeat-interval=10", "--election-timeout=100"));
        all.addAll(List.of(flags));
        return SystemEtcd.start(dataDirectory, all.toArray(String[]::new));
    }

    private static String ctl(Server etcd, String line) throws IOException {
        return Etcdctl.print(("--command-timeout=60s --endpoints=" + etcd.endpoint() + " " + line).split(" ", -1));
    }

    private static String v2(Server etcd, String line) throws IOException {
        ProcessBuilder builder =
                Etcdctl.process(("--total-timeout=60s --endpoints=" + etcd.endpoint() + " " + line).split(" ", -1));
        builder.environment().put("ETCDCTL_API", "2");
        return new String(builder.start().getInputStream().readAllBytes(), UTF_8);
    }

    private static String done(String line) {
        Output output = utl(line);
        assertThat(output.status()).as(output.text()).isZero();
        assertThat(output.text()).doesNotContain("Error");
        return output.text();
    }

    private static Output utl(String line) {
        return utl(Map.of("QUOIN_ETCDCTL_LEVEL", "3.5"), line);
    }

    private static Output utl(Map<String, String> environment, String line) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int status =
                Etcdutl.execute(Etcdutl.commandLine(environment).setOut(writer).setErr(writer), line.split(" ", -1));
        return new Output(status, output.toString());
    }
}
