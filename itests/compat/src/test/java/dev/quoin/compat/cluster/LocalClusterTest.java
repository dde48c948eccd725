package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Commands;
import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One command for a person: three members, their state, and an end to all of them. */
@Tag("long")
class LocalClusterTest {

    private static final Pattern ENDPOINTS = Pattern.compile("ETCDCTL_ENDPOINTS=(\\S+)");
    private static final int PORTS = 22;

    @TempDir
    private Path directory;

    @Test
    void startsThreeMembersShowsThemAndEndsThem() throws IOException, InterruptedException {
        int port = freeRun();
        Path output = directory.resolve("output");
        // As a script's background job, which starts with SIGINT ignored.
        ProcessBuilder command = new ProcessBuilder(List.of(
                        "sh",
                        "-c",
                        "trap '' INT; exec \"$0\" \"$@\"",
                        Distribution.program("etcd-local-cluster").toString(),
                        "--data-dir=" + directory.resolve("data"),
                        "--client-port=" + port,
                        "--peer-port=" + (port + 1)))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        command.environment().put("QUOIN_HEAP", "400m");
        Process cluster = command.start();
        List<ProcessHandle> members;
        String endpoints;
        try {
            Await.until("the cluster's state", () -> Files.readString(output).contains("Ctrl-C"));
            String text = Files.readString(output);
            assertThat(text.lines().filter(line -> line.contains("serving"))).hasSize(3);
            members = cluster.descendants().toList();
            assertThat(members).hasSizeGreaterThanOrEqualTo(3);
            Matcher printed = ENDPOINTS.matcher(text);
            assertThat(printed.find()).as(text).isTrue();
            endpoints = printed.group(1);
            Commands commands = new Commands();
            commands.print(endpoints, "put", "key", "value");
            assertThat(commands.print(endpoints, "get", "key")).isEqualTo("key\nvalue\n");
            Program.output("kill", "-INT", cluster.pid());
            Await.until("its end", () -> !cluster.isAlive());
        } finally {
            cluster.destroy();
            cluster.waitFor();
        }
        assertThat(members).noneMatch(ProcessHandle::isAlive);
    }

    /** The first of a run of ports that nobody else gets: the members' ports are ten apart. */
    private static int freeRun() {
        int first = Ports.free();
        int last = first;
        while (last - first < PORTS - 1) {
            int next = Ports.free();
            first = next == last + 1 ? first : next;
            last = next;
        }
        return first;
    }
}
