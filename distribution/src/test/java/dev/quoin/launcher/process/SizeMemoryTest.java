package dev.quoin.launcher.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The sizing of {@code bin/etcd}, on copies of what the kernel shows. */
class SizeMemoryTest {
    private static final Path SCRIPT = Path.of("src/main/distribution/lib/size-memory.sh");
    private static final long MIB = 1 << 20;

    @TempDir
    Path root;

    @BeforeEach
    void machineOf64GiB() throws IOException {
        write("proc/meminfo", "MemTotal:       67108864 kB\nMemFree:         1000 kB");
    }

    @ParameterizedTest
    @CsvSource({"256, 64 48", "512, 229 85", "1024, 512 170", "2048, 1024 341", "8192, 4096 1365", "99999, 16384 4096"})
    void followsTheLimitOfACgroupV2(long limit, String sizes) throws Exception {
        write("proc/self/cgroup", "0::/");
        write("sys/fs/cgroup/memory.max", Long.toString(limit * MIB));
        assertThat(sizes(Map.of())).isEqualTo(sizes);
    }

    @ParameterizedTest
    @ValueSource(longs = {512, 768, 769, 1024, 2048})
    void leavesRoomForTheNativeMemoryOfRocksDb(long limit) throws Exception {
        write("proc/self/cgroup", "0::/");
        write("sys/fs/cgroup/memory.max", Long.toString(limit * MIB));
        String[] sizes = sizes(Map.of()).split(" ", -1);
        long heap = Long.parseLong(sizes[0]);
        long jvm = 140 + (limit > 768 ? heap / 10 : 0);
        long engine = heap / 8 + 3 * 8;
        assertThat(heap + Long.parseLong(sizes[1]) + jvm + engine).isLessThanOrEqualTo(limit);
    }

    @Test
    void takesTheLowestLimitOfTheCgroupAndItsParents() throws Exception {
        write("proc/self/cgroup", "0::/system.slice/etcd.service");
        write("sys/fs/cgroup/system.slice/etcd.service/memory.max", "max");
        write("sys/fs/cgroup/system.slice/memory.max", Long.toString(2048 * MIB));
        assertThat(sizes(Map.of())).isEqualTo("1024 341");
    }

    @Test
    void findsTheLimitOfACgroupV1AtTheMountPointOfAContainer() throws Exception {
        write("proc/self/cgroup", "5:cpu,cpuacct:/docker/abc\n4:memory:/docker/abc\n0::/");
        write("sys/fs/cgroup/memory/memory.limit_in_bytes", Long.toString(512 * MIB));
        assertThat(sizes(Map.of())).isEqualTo("229 85");
        write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712");
        assertThat(sizes(Map.of())).isEqualTo("16384 4096");
    }

    @Test
    void letsTheEnvironmentDecideAndRefusesWhatIsNoSize() throws Exception {
        assertThat(sizes(Map.of("QUOIN_HEAP", "3G", "QUOIN_DIRECT", "134217728")))
                .isEqualTo("3072 128");
        assertThat(sizes(Map.of("QUOIN_HEAP", "1.5g"))).startsWith("etcd: QUOIN_HEAP is \"1.5g\": give a size");
    }

    @ParameterizedTest
    @CsvSource({
        "memory.max, anon, 128, 100, false",
        "memory/memory.limit_in_bytes, total_rss, 128, 100, false",
        "memory.max, anon, 128, 65, false",
        "memory.max, anon, 128, 64, true",
        "memory.max, anon, 256, 150, true",
        "memory.max, anon, 48, 2, true"
    })
    void aToolWarnsAndStartsIfAnotherProcessFillsItsSmallContainer(
            String file, String kind, long limit, long used, boolean quiet) throws IOException {
        write("sys/fs/cgroup/" + file, Long.toString(limit * MIB));
        write("sys/fs/cgroup/" + file.replaceFirst("[.].*", ".stat"), kind + " " + used * MIB + "\nfile 99999999");
        String tool = "warn_of_tool_memory \"$1\"; echo started";
        assertThat(run(tool, Map.of())).matches(quiet ? "started" : ".*warning: .*set QUOIN_MEMORY_CHECK=off\nstarted");
        assertThat(run(tool, Map.of("QUOIN_MEMORY_CHECK", "off"))).isEqualTo("started");
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text + "\n");
    }

    private String sizes(Map<String, String> environment) throws IOException {
        return run("size_memory \"$1\"; echo $heap $direct", environment);
    }

    private String run(String commands, Map<String, String> environment) throws IOException {
        ProcessBuilder shell = new ProcessBuilder(
                        "sh", "-c", ". \"$0\"; " + commands, SCRIPT.toString(), root.toString())
                .redirectErrorStream(true);
        shell.environment().keySet().removeIf(name -> name.startsWith("QUOIN_"));
        shell.environment().putAll(environment);
        return new String(shell.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }
}
