package dev.quoin.benchmark;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** A server under test: one process on a fresh directory, bound to its processors, watched from outside. */
final class ServerProcess implements AutoCloseable {

    private static final double TICKS_PER_SECOND = 100;
    private static final Duration READY_MAX = Duration.ofMinutes(2);
    private static final int LINES = 20;

    private final Subject subject;
    private final ProcessBuilder builder;
    private final Path directory;
    private final int port;
    private final boolean tls;
    private Program process;
    private long begun;

    private ServerProcess(Subject subject, String cpus, int port, boolean tls, Function<Path, List<String>> arguments)
            throws IOException {
        this.subject = subject;
        this.directory = Files.createTempDirectory("benchmark-" + subject.name() + "-");
        this.port = port;
        this.tls = tls;
        List<String> command = Commands.on(cpus, subject.command());
        command.addAll(arguments.apply(directory));
        this.builder = new ProcessBuilder(command).directory(directory.toFile());
        builder.environment().put("TMPDIR", directory.toString());
        this.begun = System.nanoTime();
        this.process = Program.start(builder, directory.resolve("log"));
    }

    /** Starts a server that is a cluster of its own, and waits until it serves. */
    static ServerProcess start(Subject subject, String cpus, boolean tls) throws IOException {
        int port = subject.port();
        ServerProcess server =
                launch(subject, cpus, port, tls, "m", List.of("--initial-cluster=m=" + peerUrl(port, tls)));
        server.awaitReady();
        return server;
    }

    /**
     * Starts a member of a cluster, and waits for nothing.
     *
     * @param membership the flags that say which cluster it bootstraps or joins
     */
    static ServerProcess launch(
            Subject subject, String cpus, int port, boolean tls, String name, List<String> membership)
            throws IOException {
        String client = url(port, tls);
        String peer = peerUrl(port, tls);
        List<String> flags = new ArrayList<>(List.of("--name=" + name, "--data-dir=data", "--logger=zap"));
        flags.addAll(List.of("--listen-client-urls=" + client, "--advertise-client-urls=" + client));
        flags.addAll(List.of("--listen-peer-urls=" + peer, "--initial-advertise-peer-urls=" + peer));
        flags.addAll(List.of("--listen-metrics-urls=" + metricsUrl(port), "--quota-backend-bytes=8589934592"));
        if (tls) {
            flags.addAll(Certificates.get().flags());
        }
        flags.addAll(membership);
        flags.addAll(subject.options());
        return new ServerProcess(subject, cpus, port, tls, directory -> flags);
    }

    /** Starts another program, such as a proxy, with the arguments for its directory, and waits until it has printed a line. */
    static ServerProcess other(
            Subject subject, String cpus, int port, Function<Path, List<String>> arguments, String line)
            throws IOException {
        ServerProcess server = new ServerProcess(subject, cpus, port, false, arguments);
        server.awaitLine(line);
        return server;
    }

    /** Starts it again after {@link #kill}, with a new log. */
    void launchAgain() throws IOException {
        begun = System.nanoTime();
        process = Program.start(builder, directory.resolve("log"));
    }

    private static String url(int port, boolean tls) {
        return (tls ? "https" : "http") + "://127.0.0.1:" + port;
    }

    /** What the other members dial, beside a client port. */
    static String peerUrl(int port, boolean tls) {
        return url(port + 1, tls);
    }

    private static String metricsUrl(int port) {
        return "http://127.0.0.1:" + (port + 2);
    }

    /** Waits until it says that it serves. Asking a page instead would add to a cold server's work. */
    void awaitReady() throws IOException {
        awaitLine("published local member to cluster through raft");
    }

    private void awaitLine(String line) throws IOException {
        while (!process.log().contains(line)) {
            if (!process.isAlive() || secondsSinceLaunch() > READY_MAX.toSeconds()) {
                throw new IOException(subject.name() + " is not ready: " + lastLines());
            }
            Await.millis(5);
        }
    }

    /** The last lines that it printed, but for those about single requests. */
    String lastLines() throws IOException {
        List<String> lines = process.log()
                .lines()
                .filter(line -> !line.contains("took too long"))
                .toList();
        return directory + "\n" + String.join("\n", lines.subList(Math.max(0, lines.size() - LINES), lines.size()));
    }

    /** Whether it says that it leads. */
    boolean leads() throws IOException {
        return Http.tryGet(metricsUrl(port) + "/metrics")
                .orElse("")
                .lines()
                .anyMatch("etcd_server_is_leader 1"::equals);
    }

    Subject subject() {
        return subject;
    }

    int port() {
        return port;
    }

    boolean tls() {
        return tls;
    }

    double secondsSinceLaunch() {
        return (System.nanoTime() - begun) / 1e9;
    }

    /** Processor time used so far: user and system, all threads, and the commands that its start script ran. */
    double cpuSeconds() throws IOException {
        return cpuSeconds(process.process().toHandle());
    }

    static double cpuSeconds(ProcessHandle process) throws IOException {
        String stat = Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return Arrays.stream(fields, 11, 15).mapToLong(Long::parseLong).sum() / TICKS_PER_SECOND;
    }

    /** The same, once it uses a tenth of a processor or less, or after two seconds. */
    double settledCpuSeconds() throws IOException {
        double before = -1;
        double now = cpuSeconds();
        for (int polls = 0; polls < 13 && now - before > 0.015; polls++) {
            Await.millis(150);
            before = now;
            now = cpuSeconds();
        }
        return now;
    }

    /** How many threads it has now. */
    long threads() throws IOException {
        try (Stream<Path> tasks = Files.list(proc("task"))) {
            return tasks.count();
        }
    }

    /** A size from the process's status: {@code VmRSS}, or {@code VmHWM} for the largest resident set so far. */
    double mebibytes(String field) throws IOException {
        return counter(proc("status"), field) / 1024;
    }

    /** System calls that read or wrote so far: on sockets, files and event descriptors. */
    double readsAndWrites() throws IOException {
        return counter(proc("io"), "sysc");
    }

    /** How often its threads have waited so far. */
    double threadSwitches() throws IOException {
        double sum = 0;
        try (DirectoryStream<Path> tasks = Files.newDirectoryStream(proc("task"))) {
            for (Path task : tasks) {
                try {
                    sum += counter(task.resolve("status"), "voluntary_ctxt_switches");
                } catch (IOException e) {
                    // The thread has ended.
                }
            }
        }
        return sum;
    }

    private Path proc(String name) {
        return Path.of("/proc", Long.toString(process.pid()), name);
    }

    /** The sum of the numbers in the lines with a prefix. */
    private static double counter(Path file, String prefix) throws IOException {
        return Files.readAllLines(file).stream()
                .filter(line -> line.startsWith(prefix))
                .mapToDouble(line -> Double.parseDouble(line.replaceAll("[^0-9]", "")))
                .sum();
    }

    /** Bytes that the directory takes on disk, blocks as allocated. */
    double diskMebibytes() throws IOException {
        String output =
                Commands.output(List.of("du", "-sk", directory.resolve("data").toString()));
        return Double.parseDouble(output.split("\\s", -1)[0]) / 1024;
    }

    /** {@code kill -9}; the directory stays. */
    void kill() {
        process.kill();
    }

    @Override
    public void close() throws IOException {
        kill();
        Program.output("rm", "-rf", directory);
    }
}
