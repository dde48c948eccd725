package dev.quoin.compat.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.compat.Distribution;
import dev.quoin.env.fixture.EtcdProcess;
import dev.quoin.env.fixture.Etcdctl;
import dev.quoin.env.fixture.Ports;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/**
 * What the releases wrote and built works with this version. Each directory has a snapshot and a compaction, and its member
 * was killed.
 */
class ReleasedDataTest {
    private static final Path RELEASED = Path.of("src/test/resources/released").toAbsolutePath();

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvFileSource(resources = "/released/expected.txt", delimiter = ' ')
    void opensADirectoryOfFormat1(String engine, long hash, int keys, String lease) throws Exception {
        run("tar", "-xzf", RELEASED.resolve("data-" + engine + ".tar.gz").toString());
        try (EtcdProcess member = start(Distribution.program("etcd"), Map.of())) {
            assertThat(etcdctl(member, "endpoint", "hashkv")).contains(", " + hash);
            assertThat(etcdctl(member, "get", "", "--prefix", "--keys-only", "-w", "json"))
                    .contains("\"count\":" + keys + "}");
            assertThat(etcdctl(member, "lease", "timetolive", lease, "--keys")).contains("attached keys([/leased])");
            assertThat(etcdctl(member, "put", "new", "value")).isEqualTo("OK\n");
        }
    }

    @ParameterizedTest
    @CsvFileSource(resources = "/released/format2-expected.txt", delimiter = ' ')
    void opensADirectoryOfFormat2(String engine, long hash) throws Exception {
        String root = "--user=root:plum";
        run("tar", "-xzf", RELEASED.resolve("format2-" + engine + ".tar.gz").toString());
        try (EtcdProcess member = start(Distribution.program("etcd"), Map.of("ETCD_ENABLE_V2", "true"))) {
            assertThat(etcdctl(member, root, "endpoint", "hashkv")).contains(", " + hash);
            assertThat(etcdctl(member, root, "get", "/large", "--print-value-only")
                            .length())
                    .isGreaterThan(8_000_000);
            assertThat(etcdctl(member, "--user=reader:fig", "get", "/k", "--prefix", "--keys-only"))
                    .startsWith("/k");
            member.awaitAnswer("/v2/keys/dir/pear", "\"key\":\"/dir/pear\"");
            assertThat(etcdctl(member, root, "put", "new", "value")).isEqualTo("OK\n");
        }
    }

    @Test
    void servesOnAnEngineBundleOfTheRelease() throws Exception {
        run("cp", "-r", Distribution.program("etcd").getParent().getParent().toString(), "home");
        run("rm", "-rf", "home/shared");
        try (Stream<Path> files = Files.walk(directory.resolve("home/system/dev/quoin/backend.memory"))) {
            Path jar = files.filter(file -> file.toString().endsWith(".jar"))
                    .findFirst()
                    .orElseThrow();
            Files.copy(RELEASED.resolve("backend.memory.jar"), jar, StandardCopyOption.REPLACE_EXISTING);
        }
        try (EtcdProcess member =
                start(directory.resolve("home/bin/etcd"), Map.of("QUOIN_FEATURES", "api-v3,storage-memory"))) {
            assertThat(etcdctl(member, "put", "a", "b")).isEqualTo("OK\n");
            assertThat(etcdctl(member, "get", "a")).isEqualTo("a\nb\n");
        }
    }

    private EtcdProcess start(Path program, Map<String, String> variables) throws IOException {
        EtcdProcess member = EtcdProcess.launch(program, directory.resolve("m"), Ports.free(), variables, List.of());
        try {
            member.awaitAnswer("/health", "\"health\":\"true\"");
            return member;
        } catch (IOException e) {
            member.close();
            throw e;
        }
    }

    private static String etcdctl(EtcdProcess member, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("--endpoints=" + member.url()));
        command.addAll(List.of(arguments));
        return Etcdctl.print(command.toArray(String[]::new));
    }

    private void run(String... command) throws Exception {
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
