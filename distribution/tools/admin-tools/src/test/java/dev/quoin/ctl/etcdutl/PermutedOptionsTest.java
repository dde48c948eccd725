package dev.quoin.ctl.etcdutl;

import static dev.quoin.itests.support.RandomCommandLine.pick;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.ctl.offline.OfflineMember;
import dev.quoin.itests.support.EtcdLevel;
import dev.quoin.itests.support.Etcdctl;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.RandomCommandLine;
import dev.quoin.itests.support.RandomCommandLine.Option;
import dev.quoin.itests.support.Seeds;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The commands of the real {@code etcdutl}, with the options that its help lists in random forms and places, have the same
 * effect here. Beside etcd 3.4, which has no such tool, those of {@code etcdctl snapshot} are compared.
 */
@Tag("ci")
class PermutedOptionsTest {
    private static final Path REAL = SystemEtcd.CLIENT.resolveSibling(EtcdLevel.from3(5) ? "etcdutl" : "etcdctl");
    private static final String PEER = "http://127.0.0.1:1";

    @TempDir
    static Path shared;

    @TempDir
    Path directory;

    @BeforeAll
    static void saveSnapshot() throws IOException {
        SystemEtcd.assumeInstalled();
        assumeTrue(Files.isExecutable(REAL), "no etcdutl beside etcdctl");
        try (Server etcd = SystemEtcd.start(shared.resolve("data"))) {
            Etcdctl.print("--endpoints=" + etcd.endpoint(), "put", "a", "1");
            Etcdctl.print("--endpoints=" + etcd.endpoint(), "snapshot", "save", shared + "/snapshot");
        }
    }

    static Iterable<Long> seeds() {
        return Seeds.timed(10).fixedByDefault();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void meansTheSame(long seed) throws Exception {
        Random random = new Random(seed);
        List<String> commands = new ArrayList<>(List.of("snapshot restore", "snapshot status", "snapshot restore"));
        if (EtcdLevel.NAME.equals("3.5")) {
            commands.addAll(List.of("defrag", "backup", "check v2store", "version"));
        }
        String name = commands.get(Math.floorMod(seed, commands.size()));
        List<String> command = List.of(name.split(" ", -1));
        RandomCommandLine line = new RandomCommandLine(
                random, command, name.startsWith("snapshot") ? List.of(shared + "/snapshot") : List.of());
        String member = pick(random, "m", "--name", "-h", "status");
        String help = real(List.of((name + " --help").split(" ", -1))).text();
        for (Option option : RandomCommandLine.options(help.replaceFirst("(?s)GLOBAL OPTIONS.*", ""))) {
            String value =
                    switch (option.name()) {
                        case "data-dir" -> name.endsWith("restore") ? "OUT/data" : shared + "/data";
                        case "wal-dir" -> name.endsWith("restore") ? pick(random, "OUT/wal", "") : "";
                        case "backup-dir" -> "OUT/backup";
                        case "backup-wal-dir" -> pick(random, "OUT/wal", "");
                        case "name" -> member;
                        case "initial-cluster" -> member + "=" + PEER;
                        case "initial-advertise-peer-urls" -> PEER;
                        case "mark-compacted" -> "true";
                        case "write-out" -> pick(random, "simple", "json", "table");
                        default -> RandomCommandLine.value(random, option);
                    };
            line.add(option, value);
        }
        if (!EtcdLevel.from3(5)) {
            line.add(new Option(List.of("--write-out", "-w"), "text"), pick(random, "simple", "json", "table"));
        }
        Path theirs = Files.createDirectory(directory.resolve("theirs"));
        Path ours = Files.createDirectory(directory.resolve("ours"));
        Output expected = real(into(theirs, line));
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int status = Etcdutl.execute(
                Etcdutl.commandLine(Map.of("QUOIN_ETCDCTL_LEVEL", EtcdLevel.NAME))
                        .setOut(new PrintWriter(out, true))
                        .setErr(new PrintWriter(err, true)),
                into(ours, line).toArray(new String[0]));
        assertThat(List.of(expected.status(), status))
                .as("%s: %s %s", line.words(), expected.text(), err)
                .containsOnly(0);
        assertThat(created(ours)).as("%s", line.words()).isEqualTo(created(theirs));
        if (name.endsWith("status")) {
            assertThat(out.toString()).isNotBlank().isSubstringOf(expected.text());
        }
    }

    private static List<String> into(Path output, RandomCommandLine line) {
        return line.words().stream()
                .map(word -> word.replace("OUT", output.toString()))
                .toList();
    }

    /** The directories, and the ids of a restored member, which come of its name's URL and the token. */
    private static String created(Path output) throws IOException {
        Path wal = Files.exists(output.resolve("wal")) ? output.resolve("wal") : null;
        try (Stream<Path> made = Files.list(output)) {
            return made.map(output::relativize).sorted().toList() + " "
                    + (Files.exists(output.resolve("data"))
                            ? OfflineMember.at(output.resolve("data"), wal).identity()
                            : "");
        }
    }

    private static Output real(List<String> words) throws IOException, InterruptedException {
        ProcessBuilder builder = Etcdctl.process(words.toArray(new String[0]));
        builder.command().set(0, REAL.toString());
        Process process = builder.start();
        String text = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Output(process.waitFor(), text);
    }
}
