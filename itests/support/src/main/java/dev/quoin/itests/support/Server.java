package dev.quoin.itests.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A process of {@code etcd}, the real one or Quoin's, on loopback. Its ports and directory stay the same over restarts, and the
 * two kinds can take turns on them.
 */
public final class Server extends ServingProgram {
    /** A new member's ID comes from its peer URL, so a directory keeps its URL. */
    private static final Map<Path, String> PEER_URLS = new ConcurrentHashMap<>();

    private static final String HEALTHY = "\"health\":\"true\"";

    public enum Kind {
        /** The real etcd. */
        ETCD,
        /** The built distribution. */
        QUOIN
    }

    private final Path data;
    private final List<String> flags = new ArrayList<>();
    private final Map<String, String> variables = new HashMap<>();
    private Kind kind;
    private String name = "m";
    private String scheme = "http";
    private int clientPort = Ports.free();
    private @Nullable String peerUrl;
    private @Nullable String healthUrl;
    private @Nullable String bootstrapFlag;
    private @Nullable Release release;
    private @Nullable List<String> command;
    private @Nullable List<String> commandLine;
    private boolean stoppedOnClose;
    private boolean embedded;
    private long thresholdSeed;

    private Server(Kind kind, Path data) {
        this.kind = kind;
        this.data = data;
    }

    /** A single member that does not run yet: the system's etcd, or Quoin at its default level. */
    public static Server of(Kind kind, Path data) {
        return new Server(kind, data);
    }

    /** Starts the system's etcd, or Quoin at its level, and waits until it is healthy. */
    public static Server start(Kind kind, Path data, String... flags) throws IOException {
        return start(kind, data, Map.of(), flags);
    }

    public static Server start(Kind kind, Path data, Map<String, String> variables, String... flags)
            throws IOException {
        return launch(kind, data, variables, flags).awaitOrClose(Server::awaitHealthy);
    }

    public static Server start(Kind kind, Release release, Path data, String... flags) throws IOException {
        return of(kind, data).at(release).flags(flags).start();
    }

    /** As {@link #start(Kind, Path, String...)}, but Quoin is {@link #embedded}. */
    public static Server startEmbedded(Kind kind, Path data, String... flags) throws IOException {
        return startEmbedded(kind, Release.INSTALLED, data, flags);
    }

    public static Server startEmbedded(Kind kind, Release release, Path data, String... flags) throws IOException {
        return of(kind, data).embedded().at(release).flags(flags).start();
    }

    /** Starts the system's etcd, or Quoin at its level, without waiting. */
    public static Server launch(Kind kind, Path data, Map<String, String> variables, String... flags)
            throws IOException {
        return launch(kind, Release.INSTALLED, data, variables, flags);
    }

    public static Server launch(Kind kind, Release release, Path data, Map<String, String> variables, String... flags)
            throws IOException {
        return of(kind, data).at(release).variables(variables).flags(flags).launch();
    }

    /** The kind of all later starts. */
    public Server as(Kind other) {
        kind = other;
        return this;
    }

    /** The release of etcd, or Quoin's compatibility level; null for the system's etcd and the default level. */
    public Server at(@Nullable Release other) {
        release = other;
        return this;
    }

    public Server named(String other) {
        name = other;
        return this;
    }

    public Server clientPort(int port) {
        clientPort = port;
        return this;
    }

    /** The peer URLs that it listens on and advertises, separated by commas. */
    public Server peerUrl(String urls) {
        peerUrl = urls;
        return this;
    }

    /** Another {@code etcd} program than that of its kind. */
    public Server program(Path other) {
        return command(List.of(other.toString()));
    }

    /** The words before the flags, such as {@code taskset -c 0 etcd}. */
    public Server command(List<String> words) {
        command = List.copyOf(words);
        return this;
    }

    /** Gives it {@code https} URLs. The caller adds the certificate flags, and waits for it with a client of its own or by its log. */
    public Server https() {
        scheme = "https";
        return this;
    }

    /** Gives it an {@code https} client URL, and a plain metrics listener for health checks. The caller adds the certificate flags. */
    public Server clientTls() {
        healthUrl = "http://127.0.0.1:" + Ports.free();
        return flags("--listen-metrics-urls=" + healthUrl);
    }

    /** Adds flags for all later starts. A later flag overrides an earlier one. */
    public Server flags(String... more) {
        flags.addAll(List.of(more));
        return this;
    }

    public Server variable(String variable, String value) {
        return variables(Map.of(variable, value));
    }

    public Server variables(Map<String, String> more) {
        variables.putAll(more);
        return this;
    }

    /** Replaces the flags of a member, as for a proxy. It runs in its directory, and {@code PORT} is its client port. */
    public Server commandLine(List<String> arguments) {
        commandLine = List.copyOf(arguments);
        return this;
    }

    /** Makes {@link #close} send SIGTERM instead of SIGKILL. */
    public Server stoppedOnClose() {
        stoppedOnClose = true;
        return this;
    }

    /**
     * Runs Quoin in this JVM at all later starts, for a fraction of a process's cost. Such a member cannot be killed or paused, shares
     * the test's heap, takes no log flags, and no variable but {@code QUOIN_FEATURES}. With {@code -Dfull} it is a process.
     */
    public Server embedded() {
        embedded = !Seeds.full();
        return this;
    }

    /** As {@link #embedded}, but also with {@code -Dfull}, for a long test that needs no process. */
    public Server alwaysEmbedded() {
        embedded = true;
        return this;
    }

    /** Makes Quoin draw {@link TinyThresholds} from a seed, unless that is 0. */
    public Server tinyThresholds(long seed) {
        thresholdSeed = seed;
        return variable(
                "QUOIN_JAVA_OPTS",
                System.getenv().getOrDefault("QUOIN_JAVA_OPTS", "") + " -Dquoin.test.threshold-seed=" + seed);
    }

    /** Starts it, with more flags for this start alone, and does not wait for it. */
    public Server launch(String... once) throws IOException {
        List<String> arguments = new ArrayList<>();
        if (commandLine == null) {
            arguments.addAll(memberFlags());
        } else {
            commandLine.forEach(word -> arguments.add(word.replace("PORT", Integer.toString(clientPort))));
        }
        arguments.addAll(flags);
        arguments.addAll(List.of(once));
        if (embedded && kind == Kind.QUOIN) {
            launchEmbedded(arguments);
        } else {
            launchProcess(arguments);
        }
        return this;
    }

    private void launchEmbedded(List<String> arguments) throws IOException {
        if (release != null) {
            arguments.add(0, release.flag());
        }
        if (commandLine != null) {
            // A process would make its data directory there too: that is its working directory.
            arguments.add(0, "--data-dir=" + Files.createTempDirectory(Files.createDirectories(data), "member-"));
        }
        String features = variables.get("QUOIN_FEATURES");
        embed(arguments, features == null ? List.of() : List.of(features.split(",", -1)), thresholdSeed);
    }

    private void launchProcess(List<String> arguments) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                new ArrayList<>(command != null ? command : List.of(program().toString())));
        boolean leveled = kind == Kind.QUOIN && release != null;
        if (commandLine == null) {
            builder.environment().put("QUOIN_HEAP", "400m");
            if (leveled) {
                builder.command().add(release().flag());
            }
        } else {
            builder.directory(Files.createDirectories(data).toFile());
            if (leveled) {
                builder.environment().put("ETCD_COMPATIBILITY_LEVEL", release().toString());
            }
        }
        builder.command().addAll(arguments);
        builder.environment().putAll(variables);
        spawn(builder);
    }

    /** Starts it, and waits until it is healthy. */
    public Server start() throws IOException {
        return launch().awaitOrClose(Server::awaitHealthy);
    }

    /** Starts a member of Quoin, and waits until it is {@linkplain #awaitReady ready}. */
    public Server startReady() throws IOException {
        return launch().awaitOrClose(Server::awaitReady);
    }

    /** Stops it if it runs, and calls {@link #startReady}. */
    public void restart() throws IOException {
        if (isAlive()) {
            stop();
        }
        startReady();
    }

    private Path program() {
        if (kind == Kind.QUOIN) {
            return Distribution.program("etcd");
        }
        return release == null ? SystemEtcd.SERVER : release.server();
    }

    private List<String> memberFlags() {
        List<String> all = new ArrayList<>(List.of("--name=" + name, "--data-dir=" + data));
        all.addAll(List.of("--listen-client-urls=" + endpoint(), "--advertise-client-urls=" + endpoint()));
        all.addAll(List.of("--listen-peer-urls=" + peerUrl(), "--initial-advertise-peer-urls=" + peerUrl()));
        all.add(bootstrapFlag != null ? bootstrapFlag : "--initial-cluster=" + initialCluster());
        // etcd 3.3 has no such flag, and from 3.5 on it is the default.
        if (release == null || release.minor() > 3) {
            all.add("--logger=zap");
        }
        return all;
    }

    /** Gives it {@code --members} in place of {@code --initial-cluster}. */
    public Server listedIn(String members) {
        bootstrapFlag = "--members=" + members;
        return this;
    }

    /** Its part of {@code --initial-cluster}. */
    String initialCluster() {
        return name + "=" + peerUrl().replace(",", "," + name + "=");
    }

    /** Waits, for a caller that cannot close the server yet. */
    Server awaitOrClose(Consumer<Server> wait) {
        try {
            wait.accept(this);
            return this;
        } catch (RuntimeException | AssertionError e) {
            super.close();
            throw e;
        }
    }

    public void awaitHealthy() {
        String page = (healthUrl == null ? endpoint() : healthUrl) + "/health";
        await(HEALTHY + " in " + page, () -> Http.tryGet(page).orElse("").contains(HEALTHY));
    }

    /** Waits until a member of Quoin is healthy, has logged that it serves, and takes the commands of {@code bin/quoin}. */
    public void awaitReady() {
        awaitHealthy();
        awaitLine("ready to serve client requests");
        await("the admin socket", () -> tryQuoin("features").status() == 0);
    }

    /** Calls a command of {@code bin/quoin} that must succeed, and returns its output. */
    public String quoin(String... arguments) throws IOException {
        Output output = tryQuoin(arguments);
        if (output.status() != 0) {
            throw new IOException("quoin " + String.join(" ", arguments) + " failed: " + output.text() + tail());
        }
        return output.text();
    }

    /** Calls a command of {@code bin/quoin} on its data directory; see {@link Tools}. */
    public Output tryQuoin(String... arguments) {
        return Tools.quoin(after(arguments, "--data-dir=" + data));
    }

    /** Deletes its data directory. It must not run. */
    public void wipe() throws IOException {
        output("rm", "-r", data);
    }

    public String name() {
        return name;
    }

    public Kind kind() {
        return kind;
    }

    /** The release that was set with {@link #at}. */
    public Release release() {
        return Objects.requireNonNull(release);
    }

    public Path data() {
        return data;
    }

    public int clientPort() {
        return clientPort;
    }

    /** {@code http://127.0.0.1:port}, or the same with {@code https}. */
    @Override
    public String endpoint() {
        return (healthUrl == null ? scheme : "https") + "://127.0.0.1:" + clientPort;
    }

    public String peerUrl() {
        return peerUrl != null
                ? peerUrl
                : PEER_URLS.computeIfAbsent(data, key -> scheme + "://127.0.0.1:" + Ports.free());
    }

    @Override
    public void close() {
        try {
            if (stoppedOnClose && isAlive()) {
                stop();
            }
        } finally {
            super.close();
        }
    }

    @Override
    public String toString() {
        return name + " (" + kind + ")";
    }
}
