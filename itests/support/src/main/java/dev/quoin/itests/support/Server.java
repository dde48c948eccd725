package dev.quoin.itests.support;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A process of {@code etcd}, the real one or Quoin's, on loopback. Its ports and directory stay the same over restarts, and the
 * two kinds can take turns on them.
 */
public final class Server extends Program {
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
    private @Nullable Release release;
    private @Nullable List<String> command;
    private @Nullable List<String> commandLine;
    private boolean stoppedOnClose;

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
        return launch(kind, data, variables, flags).awaitOrClose("/health", HEALTHY);
    }

    public static Server start(Kind kind, Release release, Path data, String... flags) throws IOException {
        return of(kind, data).at(release).flags(flags).start();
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

    /** The variables for the JVM options that are shipped. Other members run without the second compiler, to save time. */
    public static Map<String, String> asInstalled(String heap) {
        return Map.of("QUOIN_HEAP", heap, "QUOIN_JAVA_OPTS", "");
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

    /** Starts a process, with more flags for this start alone, and does not wait for it. */
    public Server launch(String... once) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                new ArrayList<>(command != null ? command : List.of(program().toString())));
        boolean leveled = kind == Kind.QUOIN && release != null;
        if (commandLine == null) {
            builder.command().addAll(memberFlags());
            builder.environment().put("QUOIN_HEAP", "400m");
            if (leveled) {
                builder.command().add(release().flag());
            }
        } else {
            commandLine.forEach(word -> builder.command().add(word.replace("PORT", Integer.toString(clientPort))));
            builder.directory(Files.createDirectories(data).toFile());
            if (leveled) {
                builder.environment().put("ETCD_COMPATIBILITY_LEVEL", release().toString());
            }
        }
        builder.command().addAll(flags);
        builder.command().addAll(List.of(once));
        builder.environment().putAll(variables);
        spawn(builder);
        return this;
    }

    /** Starts a process, and waits until it is healthy. */
    public Server start() throws IOException {
        return launch().awaitOrClose("/health", HEALTHY);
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
        all.add("--initial-cluster=" + initialCluster());
        // etcd 3.3 has no such flag, and from 3.5 on it is the default.
        if (release == null || release.minor() > 3) {
            all.add("--logger=zap");
        }
        return all;
    }

    /** Its part of {@code --initial-cluster}. */
    String initialCluster() {
        return name + "=" + peerUrl().replace(",", "," + name + "=");
    }

    /** {@link #awaitAnswer} for a caller that cannot close the server yet. */
    Server awaitOrClose(String path, String text) {
        try {
            awaitAnswer(path, text);
            return this;
        } catch (RuntimeException | AssertionError e) {
            super.close();
            throw e;
        }
    }

    public void awaitHealthy() {
        awaitAnswer("/health", HEALTHY);
    }

    /** Waits until a page of the client port contains a text. */
    public void awaitAnswer(String path, String text) {
        await(
                text + " in " + path,
                () -> Http.tryGet(endpoint() + path)
                        .filter(page -> page.contains(text))
                        .isPresent());
    }

    /** The body of a page of the client port; empty if there is no answer. */
    public String page(String path) {
        return Http.tryGet(endpoint() + path).orElse("");
    }

    /** Calls the JSON gateway, and returns the body of a successful response. */
    public String post(String path, String json) throws IOException {
        HttpResponse<String> response = Http.send("POST", endpoint() + path, json, "Content-Type", "application/json");
        if (response.statusCode() != 200) {
            throw new IOException(path + " " + json + ": " + response.statusCode() + " " + response.body());
        }
        return response.body();
    }

    /** Runs the real {@code etcdctl} against it. */
    public Output etcdctl(String... arguments) throws IOException {
        return etcdctlWithInput("", arguments);
    }

    public Output etcdctlWithInput(String input, String... arguments) throws IOException {
        return Etcdctl.run(input, after(arguments, "--endpoints=" + endpoint()));
    }

    /** Runs a command of the real {@code etcdctl} that must succeed, and returns its output. */
    public String print(String... arguments) throws IOException {
        return Etcdctl.print(
                after(arguments, "--endpoints=" + endpoint(), "--command-timeout=60s", "--dial-timeout=60s"));
    }

    /** Runs a command of {@code bin/quoin} that must succeed, and returns its output. */
    public String quoin(String... arguments) throws IOException {
        return output(new ProcessBuilder(
                after(arguments, Distribution.program("quoin").toString(), "--data-dir=" + data)));
    }

    private static String[] after(String[] arguments, String... first) {
        return Stream.concat(Stream.of(first), Stream.of(arguments)).toArray(String[]::new);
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
    public String endpoint() {
        return scheme + "://127.0.0.1:" + clientPort;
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
