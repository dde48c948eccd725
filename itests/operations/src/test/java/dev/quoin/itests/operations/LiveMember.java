package dev.quoin.itests.operations;

import dev.quoin.api.operations.AdminSocketLink;
import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Etcdctl;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A member in a process of its own, and the commands that are run beside it. */
public final class LiveMember implements AutoCloseable {

    private static final String SERVES = "ready to serve client requests";

    private final Server server;

    LiveMember(Server server) {
        this.server = server.variables(Extent.environment()).stoppedOnClose();
    }

    /** One member alone; it serves when this returns. */
    static LiveMember start(Path data, String... options) throws IOException {
        LiveMember member = new LiveMember(Server.of(Server.Kind.QUOIN, data).flags(options));
        try {
            member.server.launch();
            member.awaitReady();
        } catch (IOException | RuntimeException | Error e) {
            member.close();
            throw e;
        }
        return member;
    }

    /** Waits until it serves clients, says so, and takes commands: it does so one after the other. */
    public void awaitReady() throws IOException {
        server.awaitHealthy();
        server.await("the admin socket", () -> log().contains(SERVES) && takesCommands());
    }

    private boolean takesCommands() {
        try (SocketChannel channel = SocketChannel.open(
                UnixDomainSocketAddress.of(AdminSocketLink.resolve(data()).orElse(data())))) {
            return channel.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    void awaitAnswer(String path, String text) throws IOException {
        server.awaitAnswer(path, text);
    }

    /** Ends the process with SIGTERM; its exit status. */
    public int stop() throws IOException {
        return server.stop();
    }

    /** Ends the process with SIGKILL. */
    public void kill() throws IOException {
        server.kill();
    }

    /** Stops the process and starts it again on the same directory. */
    void restart() throws IOException {
        relaunch(Map.of());
        awaitReady();
    }

    /** Starts a new process on the same directory and ports, and does not wait for it. */
    public void relaunch(Map<String, String> environment) throws IOException {
        if (server.isAlive()) {
            server.stop();
        }
        server.variables(environment).launch();
    }

    /** Runs a command of {@code bin/quoin} in this process, which saves a JVM's start; both outputs together. */
    public Output quoin(String... arguments) {
        List<String> words = new ArrayList<>(List.of("--data-dir=" + data()));
        words.addAll(List.of(arguments));
        return QuoinCommands.run(words);
    }

    /** Runs {@code bin/quoin} itself against it; standard output and error together. */
    Output script(String... arguments) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(Distribution.program("quoin").toString());
        builder.command().addAll(List.of(arguments));
        builder.environment().put("ETCD_DATA_DIR", data().toString());
        return Program.run(builder, "");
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

    /** Runs the real {@code etcdctl}, which waits for a member that restarts; both outputs together. */
    String etcdctl(String... command) throws IOException {
        List<String> words = new ArrayList<>(
                List.of("--endpoints=127.0.0.1:" + port(), "--dial-timeout=60s", "--command-timeout=60s"));
        words.addAll(List.of(command));
        return Etcdctl.run("", words.toArray(String[]::new)).text();
    }

    /** How many class loaders of bundles the process has, after a collection. */
    long bundleLoaders() throws IOException {
        Program.output("jcmd", pid(), "GC.run");
        return Program.output("jcmd", pid(), "VM.classloader_stats")
                .lines()
                .filter(line -> line.contains("BundleClassLoader"))
                .count();
    }

    /** Names of the process's threads, without the numbers in them. */
    List<String> threads() throws IOException {
        return Program.output("jcmd", pid(), "Thread.print")
                .lines()
                .filter(line -> line.startsWith("\""))
                .map(line -> line.substring(1, line.indexOf('"', 1)))
                .map(name -> name.replaceAll("[0-9]+", "N"))
                .sorted()
                .toList();
    }

    public boolean isAlive() {
        return server.isAlive();
    }

    public long pid() {
        return server.pid();
    }

    public int port() {
        return server.clientPort();
    }

    public String log() throws IOException {
        return server.log();
    }

    Path data() {
        return server.data();
    }

    @Override
    public void close() {
        server.close();
    }
}
