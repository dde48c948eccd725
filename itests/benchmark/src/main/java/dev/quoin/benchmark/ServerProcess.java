package dev.quoin.benchmark;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;

/** A {@link Server} that is bound to its processors and measured from outside. */
final class ServerProcess implements Closeable {

    /** The longest wait for one step, such as a start with a store of 8 GB. */
    static final Duration STEP_LIMIT = Duration.ofMinutes(20);

    private static final Duration READY_POLL_INTERVAL = Duration.ofMillis(5);
    private static final int LINES = 20;
    private static final String PUBLISHED = "published local member to cluster through raft";

    private final Subject subject;
    private final Server server;
    private final Path temporary;
    private final String metricsUrl = "http://127.0.0.1:" + Ports.free();
    private long begun;

    private ServerProcess(Subject subject, String cpus, Server server) {
        this.subject = subject;
        this.server = server;
        this.temporary = Path.of(server.data() + ".tmp");
        try {
            Files.createDirectories(temporary);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.command(Subject.taskset(cpus, subject.command())).variable("TMPDIR", temporary.toString());
        // Instead of the tests' small heap. Empty means the shipped default.
        server.variable("QUOIN_HEAP", System.getenv().getOrDefault("QUOIN_HEAP", ""));
    }

    /** Makes a server that does not run yet a member of the subject. */
    static ServerProcess member(Subject subject, String cpus, Server server, List<String> tlsFlags) {
        ServerProcess member = new ServerProcess(subject, cpus, tlsFlags.isEmpty() ? server : server.https());
        server.flags("--listen-metrics-urls=" + member.metricsUrl, "--quota-backend-bytes=8589934592");
        tlsFlags.forEach(server::flags);
        subject.options().forEach(server::flags);
        return member;
    }

    /** Starts a member that is a cluster of its own, and brings it to the subject's age. */
    static ServerProcess start(Subject subject, String cpus, boolean tls) throws IOException {
        ServerProcess member = member(subject, cpus, newServer(subject), Certificates.flags(tls));
        member.launch();
        member.awaitReady();
        MixedLoad.age(List.of(member));
        return member;
    }

    /** Starts a proxy with a {@link Server#commandLine}, and waits until it has printed a line. */
    static ServerProcess proxy(Subject subject, String cpus, List<String> arguments, String line) throws IOException {
        ServerProcess proxy =
                new ServerProcess(subject, cpus, newServer(subject).commandLine(arguments));
        proxy.launch();
        proxy.awaitLine(line);
        return proxy;
    }

    private static Server newServer(Subject subject) throws IOException {
        return Server.of(subject.kind(), Files.createTempDirectory("benchmark-"));
    }

    /** Starts its process, also after {@link #kill}, and does not wait. */
    void launch() throws IOException {
        for (Path jar : subject.bundles()) {
            Path added = Files.createDirectories(server.data().resolve("quoin.bundles"))
                    .resolve(jar.getFileName());
            if (!Files.exists(added)) {
                Files.copy(jar, added);
            }
        }
        begun = System.nanoTime();
        server.launch();
    }

    /** Waits until it says that it serves. Asking a page instead would add to a cold server's work. */
    void awaitReady() throws IOException {
        awaitLine(PUBLISHED);
    }

    boolean hasPublished() {
        return server.log().contains(PUBLISHED);
    }

    private void awaitLine(String line) throws IOException {
        try {
            Await.that(line)
                    .atMost(STEP_LIMIT)
                    .pollInterval(READY_POLL_INTERVAL)
                    .failFast(server::hasExited)
                    .until(() -> server.log().contains(line));
        } catch (ConditionTimeoutException | TerminalFailureException e) {
            throw new IOException("not ready: " + lastLines(), e);
        }
    }

    /** The last lines that it printed, but for those about single requests. */
    String lastLines() {
        List<String> lines = server.log()
                .lines()
                .filter(line -> !line.contains("took too long"))
                .toList();
        return server + "\n" + String.join("\n", lines.subList(Math.max(0, lines.size() - LINES), lines.size()));
    }

    /** Whether it says that it leads. */
    boolean leads() {
        return Http.tryGet(metricsUrl + "/metrics").orElse("").lines().anyMatch("etcd_server_is_leader 1"::equals);
    }

    /** The sum of the samples whose name and labels match a regular expression. */
    double metric(String pattern) throws IOException {
        Pattern sample = Pattern.compile("^(?:" + pattern + ") (?<value>\\S+)$", Pattern.MULTILINE);
        Matcher found = sample.matcher(Http.get(metricsUrl + "/metrics"));
        double sum = 0;
        while (found.find()) {
            sum += Double.parseDouble(found.group("value"));
        }
        return sum;
    }

    /** Needs {@code --enable-pprof}. Both kinds collect their garbage for a profile of the heap. */
    double liveHeapMebibytes() throws IOException {
        Http.get(server.endpoint() + "/debug/pprof/heap?gc=1");
        return metric("go_memstats_heap_alloc_bytes|jvm_memory_used_bytes\\{area=\"heap\"\\}") / (1 << 20);
    }

    Subject subject() {
        return subject;
    }

    Server server() {
        return server;
    }

    /** A directory that is deleted with the server. */
    Path temporaryDirectory() {
        return temporary;
    }

    int port() {
        return server.clientPort();
    }

    boolean tls() {
        return server.endpoint().startsWith("https:");
    }

    double secondsSinceLaunch() {
        return (System.nanoTime() - begun) / 1e9;
    }

    /** Processor time used so far: user and system, all threads, and the commands that its start script ran. */
    double cpuSeconds() throws IOException {
        ProcessCpu used = ProcessCpu.of(server.process().toHandle());
        return used.ownSeconds() + used.childSeconds();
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
        return count("task");
    }

    /** Returns the number of its file descriptors, including sockets. */
    long openFiles() throws IOException {
        return count("fd");
    }

    private long count(String directory) throws IOException {
        try (Stream<Path> entries = Files.list(proc(directory))) {
            return entries.count();
        }
    }

    /** A size from the process's status: {@code VmRSS}, or {@code VmHWM} for the largest resident set so far. */
    double mebibytes(String field) throws IOException {
        return counter(proc("status"), field) / 1024;
    }

    private Path proc(String name) {
        return Path.of("/proc", Long.toString(server.pid()), name);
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
        String output = Program.output("du", "-sk", server.data());
        return Double.parseDouble(output.split("\\s", -1)[0]) / 1024;
    }

    /** {@code kill -9}; the directory stays. */
    void kill() {
        server.kill();
    }

    @Override
    public void close() throws IOException {
        server.close();
        Program.output("rm", "-rf", server.data(), temporary);
    }
}
