package dev.quoin.compat.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.compat.Distribution;
import dev.quoin.compat.Server;
import dev.quoin.env.fixture.EtcdLevel;
import dev.quoin.env.fixture.EtcdProcess;
import dev.quoin.env.fixture.Etcdctl;
import dev.quoin.env.fixture.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** An {@code etcd} process with any command line: a proxy, or a member without {@code --initial-cluster}. */
public final class Program implements AutoCloseable {
    private static final long WAIT_SECONDS = 120;

    private final int port = Ports.free();
    private final Process process;
    private final Path log;

    /** {@code PORT} in an argument stands for the program's own free port. */
    public Program(Server.Kind kind, Path directory, String javaOptions, List<String> arguments) throws IOException {
        this(kind, EtcdLevel.NAME, directory, javaOptions, arguments);
    }

    private Program(Server.Kind kind, String level, Path directory, String javaOptions, List<String> arguments)
            throws IOException {
        List<String> command = new ArrayList<>();
        command.add((kind == Server.Kind.ETCD ? EtcdProcess.SERVER : Distribution.program("etcd")).toString());
        arguments.forEach(argument -> command.add(argument.replace("PORT", Integer.toString(port))));
        log = Files.createTempFile(Files.createDirectories(directory), "program-", ".log");
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
        builder.environment().put("QUOIN_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC " + javaOptions);
        if (kind == Server.Kind.QUOIN) {
            builder.environment().put("ETCD_COMPATIBILITY_LEVEL", level);
        }
        process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    }

    public static Program start(Server.Kind kind, Path directory, String... arguments) throws IOException {
        return new Program(kind, directory, "", List.of(arguments));
    }

    static Program atLevel(String level, Path directory, List<String> arguments) throws IOException {
        return new Program(Server.Kind.QUOIN, level, directory, "", arguments);
    }

    public static Program grpcProxy(Server.Kind kind, Path directory, String endpoint, String... more)
            throws IOException {
        List<String> arguments = new ArrayList<>(
                List.of("grpc-proxy", "start", "--listen-addr=127.0.0.1:PORT", "--endpoints=" + endpoint));
        // etcd's proxy dials its advertised address, whose default is not this test's.
        arguments.add("--advertise-client-url=");
        arguments.addAll(List.of(more));
        return new Program(kind, directory, "", arguments);
    }

    /** The flags of a member that listens on the program's port and on the given peer port. */
    static List<String> member(String name, int peerPort, String... more) {
        String client = "http://127.0.0.1:PORT";
        String peer = "http://127.0.0.1:" + peerPort;
        List<String> flags = new ArrayList<>(List.of(
                "--name=" + name,
                "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer));
        flags.addAll(List.of(more));
        return flags;
    }

    /** Waits until the program has printed a text. */
    public void awaitLine(String text) throws IOException, InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS);
        while (!log().contains(text)) {
            if ((process.waitFor(20, TimeUnit.MILLISECONDS) || System.nanoTime() - end > 0) && !log().contains(text)) {
                throw new AssertionError("no line with \"" + text + "\" in:\n" + log());
            }
        }
    }

    int awaitExit() throws IOException, InterruptedException {
        assertThat(process.waitFor(WAIT_SECONDS, TimeUnit.SECONDS)).as(log()).isTrue();
        return process.exitValue();
    }

    int stop() throws IOException, InterruptedException {
        process.destroy();
        return awaitExit();
    }

    public int port() {
        return port;
    }

    public String url() {
        return "http://127.0.0.1:" + port;
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public String log() throws IOException {
        return Files.readString(log);
    }

    String etcdctl(String... arguments) throws IOException {
        return Etcdctl.print(Stream.concat(
                        Stream.of("--endpoints=" + url(), "--command-timeout=60s", "--dial-timeout=60s"),
                        Stream.of(arguments))
                .toArray(String[]::new));
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
