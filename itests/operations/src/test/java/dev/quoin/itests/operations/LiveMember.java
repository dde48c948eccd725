package dev.quoin.itests.operations;

import dev.quoin.api.operations.AdminSocketLink;
import dev.quoin.env.fixture.EtcdProcess;
import dev.quoin.env.fixture.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A member in a process of its own, and the commands that are run beside it. */
public final class LiveMember implements AutoCloseable {
    public static final Path HOME = Path.of(System.getProperty("quoin.home")).normalize();

    private static final String SERVES = "ready to serve client requests";

    /** What a command printed, and how it ended. */
    public record Output(int status, String text) {}

    private final Path data;
    private final int clientPort = Ports.free();
    private final int peerPort;
    private final List<String> options;
    private EtcdProcess process;

    private LiveMember(Path data, int peerPort, List<String> options, Map<String, String> environment)
            throws IOException {
        this.data = data;
        this.peerPort = peerPort;
        this.options = options;
        this.process = launch(environment);
    }

    /** One member alone; it serves when this returns. */
    static LiveMember start(Path data, String... options) throws IOException {
        LiveMember member = launched(data, Ports.free(), List.of(options));
        try {
            member.awaitReady();
        } catch (IOException | RuntimeException | Error e) {
            member.close();
            throw e;
        }
        return member;
    }

    /** A member that may have to wait for others. */
    static LiveMember launched(Path data, int peerPort, List<String> options) throws IOException {
        return launched(data, peerPort, options, Map.of());
    }

    /** The same, with further environment variables. */
    static LiveMember launched(Path data, int peerPort, List<String> options, Map<String, String> environment)
            throws IOException {
        return new LiveMember(data, peerPort, options, environment);
    }

    private EtcdProcess launch(Map<String, String> environment) throws IOException {
        Map<String, String> all = new HashMap<>(Extent.environment());
        all.putAll(environment);
        return EtcdProcess.launch(HOME.resolve("bin/etcd"), data, clientPort, peerPort, all, options);
    }

    /** Waits until it serves clients, says so, and takes commands: it does so one after the other. */
    public void awaitReady() throws IOException {
        process.awaitAnswer("/health", "\"health\":\"true\"");
        Patience.await("the member says that it serves, and takes commands")
                .until(() -> log().contains(SERVES) && takesCommands());
    }

    private boolean takesCommands() {
        try (SocketChannel channel = SocketChannel.open(
                UnixDomainSocketAddress.of(AdminSocketLink.resolve(data).orElse(data)))) {
            return channel.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    void awaitAnswer(String path, String text) throws IOException {
        process.awaitAnswer(path, text);
    }

    /** Ends the process with SIGTERM; its exit status. */
    public int stop() throws IOException {
        return process.stop();
    }

    /** Ends the process with SIGKILL. */
    public void kill() throws IOException {
        process.kill();
    }

    /** Stops the process and starts it again on the same directory. */
    void restart() throws IOException {
        relaunch(Map.of());
        awaitReady();
    }

    /** Starts a new process on the same directory and ports, with a new log, and does not wait for it. */
    public void relaunch(Map<String, String> environment) throws IOException {
        process.close();
        process = launch(environment);
    }

    /** Runs a command of {@code bin/quoin} in this process, which saves a JVM's start; both outputs together. */
    public Output quoin(String... arguments) {
        List<String> words = new ArrayList<>(List.of("--data-dir=" + data));
        words.addAll(List.of(arguments));
        return QuoinCommands.run(words);
    }

    /** Runs {@code bin/quoin} itself against it; standard output and error together. */
    Output script(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(HOME.resolve("bin/quoin").toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("ETCD_DATA_DIR", data.toString());
        return run(builder);
    }

    /** As {@link #quoin}; fails where the command does. */
    String done(String... arguments) throws IOException {
        Output output = quoin(arguments);
        if (output.status() != 0) {
            throw new AssertionError("quoin " + String.join(" ", arguments) + " ended with " + output.status() + ": "
                    + output.text() + "\n" + log());
        }
        return output.text();
    }

    /** How many class loaders of bundles the process has, after a collection. */
    long bundleLoaders() throws IOException {
        long pid = process.process().pid();
        run(new ProcessBuilder("jcmd", Long.toString(pid), "GC.run"));
        Output loaders = run(new ProcessBuilder("jcmd", Long.toString(pid), "VM.classloader_stats"));
        return loaders.text()
                .lines()
                .filter(line -> line.contains("BundleClassLoader"))
                .count();
    }

    /** Names of the process's threads, without the numbers in them. */
    List<String> threads() throws IOException {
        Output dump =
                run(new ProcessBuilder("jcmd", Long.toString(process.process().pid()), "Thread.print"));
        return Stream.of(dump.text().split("\n", -1))
                .filter(line -> line.startsWith("\""))
                .map(line -> line.substring(1, line.indexOf('"', 1)))
                .map(name -> name.replaceAll("[0-9]+", "N"))
                .sorted()
                .toList();
    }

    static Output run(ProcessBuilder builder) throws IOException {
        Process run = builder.redirectErrorStream(true).start();
        run.getOutputStream().close();
        String text = new String(run.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            return new Output(run.waitFor(), text);
        } catch (InterruptedException e) {
            throw new IOException("interrupted", e);
        }
    }

    public boolean isAlive() {
        return process.process().isAlive();
    }

    public long pid() {
        return process.process().pid();
    }

    public int port() {
        return clientPort;
    }

    public String log() throws IOException {
        return process.log();
    }

    Path data() {
        return data;
    }

    @Override
    public void close() {
        try {
            process.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
