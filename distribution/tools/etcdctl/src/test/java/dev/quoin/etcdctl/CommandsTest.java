package dev.quoin.etcdctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.GoText;
import dev.quoin.etcdctl.cli.Utf8;
import dev.quoin.itests.support.EtcdLevel;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import dev.quoin.itests.support.TcpRelay;
import java.io.IOException;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.naming.Context;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands that run until interrupted, and what our etcdctl adds, against two real etcds. */
@Timeout(120)
@Tag("ci")
class CommandsTest {
    private static Server source;
    private static Server destination;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        source = SystemEtcd.start(
                directory.resolve("source"), EtcdLevel.from3(6) ? new String[0] : new String[] {"--enable-v2"});
        destination = SystemEtcd.start(directory.resolve("destination"));
    }

    @AfterAll
    static void stop() throws IOException {
        source.close();
        destination.close();
    }

    @Test
    void aLockPassesToTheNextWhenItsHolderIsInterrupted() {
        Run first = run("lock mutex");
        eventually(() -> assertThat(first.out()).startsWith("mutex/"));
        Run second = run("lock mutex");
        eventually(() -> assertThat(
                        run("get mutex/ --prefix --count-only -w fields").result())
                .contains("\"Count\" : 2"));
        assertThat(second.out()).isEmpty();
        assertThat(first.interrupt()).isZero();
        eventually(() -> assertThat(second.out()).startsWith("mutex/"));
        assertThat(second.interrupt()).isZero();
        assertThat(run("get mutex/ --prefix").result()).isEmpty();
    }

    @Test
    void aHolderIsToldThatItsKeyWasDeleted() {
        Run holder = run("lock deleted");
        eventually(() -> assertThat(holder.out()).startsWith("deleted/"));
        run("del deleted/ --prefix").result();
        eventually(() -> assertThat(holder.err()).contains("Error: session expired"));
    }

    @Test
    void aProgramAndItsChildrenAreStoppedWhenTheKeyIsDeleted(@TempDir Path directory) throws IOException {
        Run holder = lockWithStubbornChild(source.endpoint(), "taken", directory);
        run("del taken/ --prefix").result();
        assertThat(holder.code()).isEqualTo(Exit.ERROR);
        assertThat(holder.err()).contains("the program was stopped");
        assertThat(run("lock taken -- " + stillBeating(directory)).code()).isZero();
    }

    @Test
    void aProgramIsStoppedBeforeItsLeaseCanExpire(@TempDir Path directory) throws IOException {
        try (TcpRelay relay = new TcpRelay(source.clientPort())) {
            Run holder = lockWithStubbornChild(relay.url(), "cut", directory);
            relay.cut();
            assertThat(run("lock cut -- " + stillBeating(directory)).code()).isZero();
            assertThat(holder.code()).isEqualTo(Exit.ERROR);
            assertThat(holder.err())
                    .contains("the program was stopped, because the lease could not be renewed in time and may expire")
                    .doesNotContain("lost");
        }
    }

    @Test
    void aHolderThatIsCutOffDoesNotClaimThatItsSessionHasExpired() throws IOException {
        try (TcpRelay relay = new TcpRelay(source.clientPort())) {
            Run holder = Run.of(relay.url(), "lock --ttl 4 unsure");
            eventually(() -> assertThat(holder.out()).startsWith("unsure/"));
            relay.cut();
            assertThat(holder.code()).isEqualTo(Exit.ERROR);
            assertThat(holder.err()).contains("gave up, because").doesNotContain("expired");
        }
    }

    /** The child ignores SIGTERM, and keeps creating the file {@code beat}. */
    private static Run lockWithStubbornChild(String endpoint, String name, Path directory) throws IOException {
        Path script = Files.writeString(
                directory.resolve("program"),
                "(trap '' TERM; while [ -d %1$s ]; do : >%1$s/beat; sleep 0.05; done) & wait\n".formatted(directory));
        Run holder = Run.of(endpoint, "lock --ttl 4 " + name + " sh " + script);
        eventually(() -> assertThat(directory.resolve("beat")).exists());
        return holder;
    }

    /** A program that fails if that child still runs. */
    private static String stillBeating(Path directory) throws IOException {
        return "sh "
                + Files.writeString(
                        directory.resolve("check"), "cd %s; rm beat; sleep 0.3; [ ! -e beat ]\n".formatted(directory));
    }

    @Test
    void warnsOfAUserWhereAuthenticationIsOff() {
        Run get = run("get absent --user root:secret");
        assertThat(get.result()).isEmpty();
        assertThat(get.err()).contains("--user is ignored", "authentication is not enabled");
    }

    @Test
    void anObserverSeesEachLeader() {
        Run observer = run("elect vote -l");
        Run first = run("elect vote one");
        eventually(() -> assertThat(observer.out()).endsWith("\none\n"));
        eventually(() -> assertThat(first.out()).endsWith("\none\n"));
        Run second = run("elect vote two");
        assertThat(first.interrupt()).isZero();
        eventually(() -> assertThat(observer.out()).endsWith("\ntwo\n"));
        eventually(() -> assertThat(second.out()).endsWith("\ntwo\n"));
        assertThat(second.interrupt() + observer.interrupt()).isZero();
    }

    @Test
    void anInteractiveWatchReportsEventsAndProgress() throws IOException {
        String revision = put("watched");
        PipedOutputStream typed = new PipedOutputStream();
        Run watch = new Run(
                Map.of("ETCDCTL_ENDPOINTS", source.endpoint()), new PipedInputStream(typed), List.of("watch", "-i"));
        Utf8.bytes("watch watched --rev " + revision + "\n").writeTo(typed);
        eventually(() -> assertThat(watch.out()).isEqualTo("PUT\nwatched\n1\n"));
        Utf8.bytes("progress\n").writeTo(typed);
        eventually(() -> assertThat(watch.out()).contains("progress notify: "));
        typed.close();
        assertThat(watch.code()).isEqualTo(Exit.INVALID_INPUT);
    }

    @Test
    void aMirrorResumesWithDeletesAlsoAfterACompaction() {
        String command = "make-mirror --prefix from/ --dest-prefix to/ --resume-key position --max-txn-ops 7 "
                + destination.endpoint();
        IntStream.range(0, 60).forEach(i -> run("put from/" + i + " v").result());
        Run.of(destination.endpoint(), "put unrelated kept").result();
        Run mirror = run(command);
        awaitMirrored();
        run("put from/live 1").result();
        awaitMirrored();
        mirror.interrupt();

        run("del from/1 --prefix").result();
        mirror = run(command);
        awaitMirrored();
        mirror.interrupt();
        assertThat(mirror.err()).doesNotContain("copying");

        run("del from/2 --prefix").result();
        run("compaction " + put("from/last")).result();
        mirror = run(command);
        awaitMirrored();
        mirror.interrupt();
        assertThat(mirror.err()).contains("copying again");
        assertThat(Run.of(destination.endpoint(), "get unrelated").result()).isEqualTo("unrelated\nkept\n");
    }

    @Test
    void aMirrorDeletesOnlyWhatItWrote() {
        String command = "make-mirror --prefix shared/ --resume-key at --max-txn-ops 3 " + destination.endpoint();
        Run.of(destination.endpoint(), "put shared/before 1").result();
        List.of("shared/gone", "shared/taken-over", "shared/z").forEach(CommandsTest::put);
        Run mirror = run(command);
        eventually(() -> assertThat(keysAtDestination("at")).contains("at"));
        mirror.interrupt();

        Run.of(destination.endpoint(), "put shared/between 1").result();
        Run.of(destination.endpoint(), "put shared/taken-over 2").result();
        run("del shared/ --prefix").result();
        run("compaction " + put("shared/new")).result();
        mirror = run(command);
        eventually(() -> assertThat(keysAtDestination("at.written/")).containsExactly("at.written/shared/new"));
        mirror.interrupt();
        assertThat(keysAtDestination("shared/"))
                .containsExactly("shared/before", "shared/between", "shared/new", "shared/taken-over");

        String position = Run.of(destination.endpoint(), "get at --print-value-only")
                .result()
                .strip();
        for (String later : List.of(position + "000", "abc:1000000")) {
            Run.of(destination.endpoint(), "put at " + later).result();
            Run ahead = run(command);
            assertThat(ahead.code()).isEqualTo(Exit.ERROR);
            assertThat(ahead.err()).contains("behind the mirror's position");
        }
    }

    private static List<String> keysAtDestination(String prefix) {
        return Run.of(destination.endpoint(), "get --prefix --keys-only " + prefix)
                .result()
                .lines()
                .filter(line -> !line.isEmpty())
                .toList();
    }

    @Test
    void aMirrorOutlivesAnOutageOfEitherSide() throws IOException {
        try (TcpRelay from = new TcpRelay(source.clientPort());
                TcpRelay to = new TcpRelay(destination.clientPort())) {
            put("outage/1");
            from.cut();
            Run mirror = new Run(
                    Map.of("ETCDCTL_ENDPOINTS", from.url()),
                    InputStream.nullInputStream(),
                    GoText.words(
                            "make-mirror --prefix outage/ --command-timeout 200ms --dial-timeout 200ms " + to.url()));
            eventually(() -> assertThat(mirror.err()).contains("waiting for the source"));
            from.restore();
            eventually(() -> assertThat(
                            Run.of(destination.endpoint(), "get outage/1").result())
                    .isNotEmpty());
            to.cut();
            put("outage/2");
            eventually(() -> assertThat(mirror.err()).contains("waiting for the destination"));
            to.restore();
            eventually(() -> assertThat(
                            Run.of(destination.endpoint(), "get outage/2").result())
                    .isNotEmpty());
            assertThat(mirror.interrupt()).isEqualTo(Exit.SIGNALED);
        }
    }

    /** Returns the revision. */
    private static String put(String key) {
        return run("put " + key + " 1 -w fields").result().replaceAll("(?s).*\"Revision\" : (\\d+).*", "$1");
    }

    private static void awaitMirrored() {
        String expected = run("get from/ --prefix").result().replace("from/", "to/");
        eventually(() -> assertThat(
                        Run.of(destination.endpoint(), "get to/ --prefix").result())
                .isEqualTo(expected));
    }

    @Test
    void aSnapshotIsWholeOrAbsent(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("snapshot.db");
        assertThat(run("snapshot save " + file).result()).isEqualTo("Snapshot saved at " + file + "\n");
        assertThat(dev.quoin.itests.support.Etcdctl.run(
                                "", "snapshot", "restore", file.toString(), "--data-dir=" + directory.resolve("data"))
                        .status())
                .isZero();
        byte[] saved = Files.readAllBytes(file);
        assertThat(unreachable("snapshot", "save", file.toString()).code()).isEqualTo(Exit.INTERRUPTED);
        assertThat(file).hasBinaryContent(saved);
        assertThat(directory).isDirectoryNotContaining("glob:**.part");
    }

    @Test
    void checksWriteTheirLoadAndRemoveIt() {
        Run perf = run("check perf --duration 500ms --prefix load/");
        perf.code();
        assertThat(perf.out())
                .containsPattern("Throughput .* writes/s\n.*Slowest request.*\n.*Stddev.*\n(PASS|FAIL)\n");
        assertThat(Run.of(destination.endpoint(), "check datascale --prefix load/ --auto-defrag")
                        .result())
                .contains("Defragmented", "PASS: Approximate system memory used");
        assertThat(run("get load/ --prefix").result()
                        + Run.of(destination.endpoint(), "get load/ --prefix").result())
                .isEmpty();
    }

    @Test
    void completesCommandsOptionsAndKeys() {
        List.of("tree/a/1", "tree/a/2", "tree/b")
                .forEach(key -> run("put " + key + " v").result());
        assertThat(run("__complete le").result()).isEqualTo("lease\n");
        assertThat(run("__complete -w json lease k").result()).isEqualTo("keep-alive\n");
        assertThat(run("__complete get --pre").result()).isEqualTo("--prefix\n");
        assertThat(run("__complete get tree/").result()).isEqualTo("tree/a/\ntree/b\n");
        assertThat(run("completion bash").result()).contains("__complete");
        assertThat(run("lease grant --help").result()).contains("lease grant TTL", "--endpoints");
    }

    @Test
    void completesV2Keys() {
        assumeFalse(EtcdLevel.from3(6), "etcd has no v2 API");
        List.of("/tree/a/1", "/tree/ab", "/tree/c").forEach(key -> v2("set", key, "v"));
        assertThat(v2("__complete", "get", "/tree/a")).isEqualTo("/tree/a/\n/tree/ab\n");
        assertThat(v2("__complete", "ls", "tr")).isEqualTo("tree/\n");
        assertThat(v2("__complete", "rm", "-r", "")).isEqualTo("/tree/\n");
        assertThat(v2("completion", "bash")).contains("__complete");
    }

    private static String v2(String... arguments) {
        List<String> line = new ArrayList<>(List.of(arguments));
        line.addAll(line.get(0).equals("__complete") ? 1 : 0, List.of("--timeout=60s", "--total-timeout=60s"));
        return new Run(
                        Map.of("ETCDCTL_API", "2", "ETCDCTL_ENDPOINTS", source.endpoint()),
                        InputStream.nullInputStream(),
                        line)
                .result();
    }

    @Test
    void theV2CommandsDialAUnixSocket(@TempDir Path directory) throws IOException {
        assumeFalse(EtcdLevel.from3(6), "no v2 API");
        int port = Ports.free();
        String socket = "unix://v2-test:" + port;
        List<String> flags = List.of(
                "--enable-v2",
                "--advertise-client-urls=" + socket,
                "--listen-client-urls=" + socket + ",http://127.0.0.1:" + port);
        try (Server etcd =
                Server.of(Server.Kind.ETCD, directory).clientPort(port).launch(flags.toArray(String[]::new))) {
            etcd.awaitAnswer("/v2/members", socket);
            assertThat(v2("--endpoints=" + socket, "set", "k", "pear")).isEqualTo("pear\n");
            assertThat(v2("--endpoints=unix://absent:1," + socket, "get", "k")).isEqualTo("pear\n");
        } finally {
            Files.deleteIfExists(Path.of("v2-test:" + port));
        }
    }

    @Test
    void hintsAtCommonMistakesOnATerminalOnly() {
        Run wrongApi = run("ls /");
        assertThat(wrongApi.code()).isOne();
        assertThat(wrongApi.err()).contains("Hint: that is a command of the v2 API");
        Run tls = new Run(
                Map.of("QUOIN_TERMINAL", "1"),
                InputStream.nullInputStream(),
                List.of(
                        "get",
                        "a",
                        "--dial-timeout=3s",
                        "--endpoints=" + source.endpoint().replace("http:", "https:")));
        assertThat(tls.code()).isOne();
        assertThat(tls.err()).contains("Hint: ").contains("TLS");
        Run script = unreachable("get", "a");
        assertThat(script.code()).isOne();
        assertThat(script.err())
                .contains("Connection refused")
                .doesNotContain("Hint")
                .endsWith("\nError: context deadline exceeded\n");
    }

    @Test
    void refusesAVariableBesideItsOption() {
        Run both = run("get a --endpoints " + source.endpoint());
        assertThat(both.code()).isOne();
        assertThat(both.err()).contains("conflicting environment variable \"ETCDCTL_ENDPOINTS\"");
    }

    @Test
    void takesWhatEtcdctlTakesOfVariables() {
        assertThat(run("version --endpoints " + source.endpoint()).result()).startsWith("etcdctl version: ");
        Run sloppy = new Run(
                Map.of(
                        "ETCDCTL_ENDPOINTS",
                        '"' + source.endpoint() + '"',
                        "ETCDCTL_DIAL_TIMEOUT",
                        "3",
                        "ETCDCTL_HEX",
                        "yes"),
                InputStream.nullInputStream(),
                List.of("put", "sloppy", "1", "--command-timeout=1m"));
        assertThat(sloppy.result()).isEqualTo("OK\n");
        assertThat(sloppy.err()).contains("ETCDCTL_DIAL_TIMEOUT", "ETCDCTL_HEX");
    }

    @Test
    void theVersionFlagPrintsAVersionOrFails() {
        Run v3 = run("--version");
        assertThat(v3.code()).isOne();
        assertThat(v3.err()).contains("unknown flag: --version");
        assertThat(new Run(Map.of("ETCDCTL_API", "2"), InputStream.nullInputStream(), List.of("--no-sync", "--version"))
                        .result())
                .startsWith("etcdctl version: ");
    }

    @Test
    void findsEndpointsInSrvRecords() throws Exception {
        try (DatagramSocket dns = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            System.setProperty(Context.PROVIDER_URL, "dns://127.0.0.1:" + dns.getLocalPort());
            Run run = new Run(
                    Map.of(), InputStream.nullInputStream(), List.of("-d", "cluster.test", "endpoint", "health"));
            for (int question = 0; question < 2; question++) {
                DatagramPacket query = new DatagramPacket(new byte[512], 512);
                dns.receive(query);
                boolean secure = question == 0;
                ByteBuffer answer = ByteBuffer.allocate(512).put(query.getData(), 0, query.getLength());
                answer.putShort(2, (short) (secure ? 0x8183 : 0x8180)).putShort(6, (short) (secure ? 0 : 1));
                if (!secure) {
                    answer.put(HexFormat.of().parseHex("c00c002100010000003c001100000000"));
                    answer.putShort((short) source.clientPort())
                            .put(Utf8.bytes("\tlocalhost\0").toByteArray());
                }
                dns.send(new DatagramPacket(answer.array(), answer.position(), query.getSocketAddress()));
            }
            assertThat(run.result()).startsWith("http://localhost:" + source.clientPort() + " is healthy");
        } finally {
            System.clearProperty(Context.PROVIDER_URL);
        }
    }

    private static Run unreachable(String... arguments) {
        return new Run(
                Map.of(
                        "ETCDCTL_ENDPOINTS",
                        "127.0.0.1:" + Ports.free(),
                        "ETCDCTL_COMMAND_TIMEOUT",
                        "200ms",
                        "ETCDCTL_DIAL_TIMEOUT",
                        "200ms"),
                InputStream.nullInputStream(),
                List.of(arguments));
    }

    private static Run run(String line) {
        return Run.of(source.endpoint(), line);
    }

    private static void eventually(org.awaitility.core.ThrowingRunnable assertion) {
        await().atMost(Duration.ofMinutes(1)).pollDelay(Duration.ZERO).untilAsserted(assertion);
    }
}
