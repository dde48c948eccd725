package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIfEnvironmentVariable;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The {@code .cmd} scripts of the distribution in {@code quoin.home}. */
@EnabledOnOs(OS.WINDOWS)
@Timeout(900)
class ScriptsTest {
    private static final String VALUE = "日本 a&b!";

    private final Loopback urls;

    @TempDir
    Path directory;

    ScriptsTest() throws IOException {
        urls = Loopback.free();
    }

    @Test
    void aMemberIsBackedUpAndRestored() throws Exception {
        // A full log, which the first line rotates.
        Files.writeString(directory.resolve("member.log"), "\n".repeat(1 << 20));
        startMember("--data-dir=first", "--log-outputs=stderr,member.log", "--enable-log-rotation");
        assertEquals(1, directory.toFile().list((parent, name) -> name.startsWith("member-")).length);
        expect(0, "OK", "etcdctl", "put", "*", VALUE);
        expect(0, "Snapshot saved", "etcdctl", "snapshot", "save", "a backup.db");
        expect(1, "in use by a running member", "etcdutl", "defrag", "--data-dir=first");
        killMember();

        expect(0, "*", "quoin", "usage", "--data-dir=first");
        expect(0, "", "etcdctl", "snapshot", "restore", "a backup.db", "--data-dir=second");
        expect(0, "finished defragmenting", "etcdutl", "defrag", "--data-dir=second");
        startMember("--data-dir=second");
        expect(0, "*\n" + VALUE + "\n", "etcdctl", "get", "", "--prefix");
    }

    @Test
    @EnabledIf(value = "hasUnixSockets", disabledReason = "Wine has no Unix sockets")
    void quoinReachesAMemberAlsoAfterAKill() throws Exception {
        startMember("--data-dir=data");
        expect(0, "mvstore", "quoin", "--data-dir=data", "backend", "switch", "mvstore");
        killMember();
        startMember("--data-dir=data");
        expect(0, "mvstore", "quoin", "--data-dir=data", "status");
    }

    @Test
    @DisabledIfEnvironmentVariable(named = "WINEPREFIX", matches = ".+", disabledReason = "Wine's cmd.exe expands variables in loops differently")
    void aToolLeavesOutTheAgentsOfAMember() throws Exception {
        ProcessBuilder command = script("etcdctl", "version");
        command.environment().put("JAVA_TOOL_OPTIONS", "-javaagent:absent.jar=port=1 -Dkept=yes");
        command.environment().put("QUOIN_JAVA_OPTS", "-agentlib:absent");
        expect(0, "Picked up JAVA_TOOL_OPTIONS: -Dkept=yes", command);
    }

    static boolean hasUnixSockets() {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            return channel.isOpen();
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    /** The member is a child of the {@code cmd.exe} that runs the script. */
    @AfterEach
    void killMember() {
        List<ProcessHandle> started = ProcessHandle.current().descendants().toList();
        started.forEach(ProcessHandle::destroyForcibly);
        started.forEach(process -> process.onExit().join());
    }

    private void startMember(String... flags) throws Exception {
        Path output = Files.createTempFile(directory, "output", "");
        ProcessBuilder command = script("etcd", flags).redirectOutput(output.toFile());
        command.environment().put("ETCD_LISTEN_CLIENT_URLS", urls.clientUrl());
        command.environment().put("ETCD_ADVERTISE_CLIENT_URLS", urls.clientUrl());
        command.environment().put("ETCD_LISTEN_PEER_URLS", urls.peerUrl());
        command.environment().put("ETCD_LOG_ROTATION_CONFIG_JSON", "{\"maxsize\": 1}");
        command.environment().put("QUOIN_HEAP", "256m");
        command.environment().put("QUOIN_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        Process member = command.start();
        while (!Files.readString(output).contains("published local member")) {
            assertTrue(member.isAlive(), Files.readString(output));
            Thread.sleep(500);
        }
    }

    private void expect(int status, String text, String name, String... arguments) throws Exception {
        ProcessBuilder command = script(name, arguments);
        if (name.equals("etcdctl")) {
            command.environment().put("ETCDCTL_ENDPOINTS", urls.clientUrl());
            command.environment().put("ETCDCTL_DIAL_TIMEOUT", "60s");
            command.environment().put("ETCDCTL_COMMAND_TIMEOUT", "60s");
        }
        expect(status, text, command);
    }

    private static void expect(int status, String text, ProcessBuilder command) throws Exception {
        Process process = command.start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(status, process.waitFor(), output);
        assertTrue(output.contains(text), output);
    }

    /** With {@code call} in front, {@code cmd.exe} keeps the quotation marks around the script's path. */
    private ProcessBuilder script(String name, String... arguments) {
        Path script = Path.of(System.getProperty("quoin.home"), "bin", name + ".cmd");
        List<String> words = new ArrayList<>(List.of("cmd.exe", "/c", "call", script.toString()));
        words.addAll(List.of(arguments));
        ProcessBuilder command =
                new ProcessBuilder(words).directory(directory.toFile()).redirectErrorStream(true);
        command.environment().put("JAVA_HOME", System.getProperty("java.home"));
        return command;
    }
}
