package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.compat.Client;
import dev.quoin.compat.Distribution;
import dev.quoin.compat.Etcdutl;
import dev.quoin.compat.Release;
import dev.quoin.compat.Server.Kind;
import dev.quoin.env.fixture.Etcdctl;
import dev.quoin.env.fixture.Ports;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One member of a {@link ReleaseCluster}: its ports and directory, on which etcd and Quoin may take turns. */
final class ReleaseMember implements AutoCloseable {

    private static final int LOG_CHARACTERS_MAX = 3_000;

    private final String name;
    private final Path data;
    private final Path log;
    private final int clientPort = Ports.free();
    private final String peerUrl = "http://127.0.0.1:" + Ports.free();
    private final Client client = new Client(clientPort);
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<String> flags = new ArrayList<>();
    private Kind kind = Kind.QUOIN;
    private @Nullable Process process;

    ReleaseMember(String name, Path directory) {
        this.name = name;
        this.data = directory.resolve(name);
        this.log = directory.resolve(name + ".log");
    }

    void configure(String initialCluster, String state, String... more) {
        flags.addAll(List.of("--name=" + name, "--data-dir=" + data));
        flags.addAll(List.of("--listen-client-urls=" + endpoint(), "--advertise-client-urls=" + endpoint()));
        flags.addAll(List.of("--listen-peer-urls=" + peerUrl, "--initial-advertise-peer-urls=" + peerUrl));
        flags.addAll(List.of("--initial-cluster=" + initialCluster, "--initial-cluster-state=" + state));
        addFlags(more);
    }

    /** Flags for all later starts. */
    void addFlags(String... more) {
        flags.addAll(List.of(more));
    }

    void start(Kind as, Release release) throws IOException {
        kind = as;
        launch(as == Kind.ETCD ? List.of(release.server().toString()) : List.of(quoin(), release.flag()));
    }

    /** Starts Quoin without {@code --compatibility-level}. */
    void startAtDefaultLevel() throws IOException {
        kind = Kind.QUOIN;
        launch(List.of(quoin()));
    }

    private static String quoin() {
        return Distribution.program("etcd").toString();
    }

    private void launch(List<String> program) throws IOException {
        List<String> command = new ArrayList<>(program);
        command.addAll(flags);
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().put("QUOIN_HEAP", "400m");
        process = builder.start();
    }

    /** Sends SIGTERM and waits for the exit. */
    void stop() throws IOException {
        Process running = process;
        if (running != null) {
            running.destroy();
            Await.until(name + " stops", () -> !running.isAlive());
            process = null;
        }
    }

    void writeBack(Release release) throws IOException {
        Etcdctl.Output written = Etcdutl.writeBack(data, release.toString());
        assertThat(written.status()).as(written.text()).isZero();
    }

    /** Whether it was started and has exited by itself. */
    boolean exited() {
        return process != null && !process.isAlive();
    }

    boolean listens() throws IOException {
        return send(HttpRequest.newBuilder(URI.create(peerUrl + "/version"))).contains("etcdserver");
    }

    boolean put(String key) {
        ByteString bytes = ByteString.copyFromUtf8(key);
        return client.keyValues()
                .put(PutRequest.newBuilder().setKey(bytes).setValue(bytes).build())
                .hasHeader();
    }

    long keys() {
        ByteString all = ByteString.copyFrom(new byte[1]);
        return client.keyValues()
                .range(RangeRequest.newBuilder()
                        .setKey(all)
                        .setRangeEnd(all)
                        .setCountOnly(true)
                        .build())
                .getCount();
    }

    StatusResponse status() {
        return client.maintenance().status(StatusRequest.getDefaultInstance());
    }

    /** The body of a page on the client port; empty if the member does not answer. */
    String get(String path) throws IOException {
        return send(HttpRequest.newBuilder(URI.create(endpoint() + path)));
    }

    /** Sets a key of the v2 API; the response's body. */
    String putV2(String key, String value) throws IOException {
        return send(HttpRequest.newBuilder(URI.create(endpoint() + "/v2/keys/" + key + "?value=" + value))
                .PUT(HttpRequest.BodyPublishers.noBody()));
    }

    private String send(HttpRequest.Builder request) throws IOException {
        try {
            return http.send(request.timeout(Duration.ofSeconds(10)).build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        } catch (InterruptedException e) {
            throw new IOException("interrupted", e);
        } catch (IOException e) {
            return "";
        }
    }

    Client client() {
        return client;
    }

    Kind kind() {
        return kind;
    }

    Path data() {
        return data;
    }

    String peerUrl() {
        return peerUrl;
    }

    String endpoint() {
        return "http://127.0.0.1:" + clientPort;
    }

    boolean printed(String text) throws IOException {
        return Files.readString(log).contains(text);
    }

    /** The end of its log. */
    String log() {
        try {
            String text = Files.readString(log);
            return "\n" + log + " (" + kind + "): " + text.substring(Math.max(0, text.length() - LOG_CHARACTERS_MAX));
        } catch (IOException e) {
            return "\n" + e;
        }
    }

    @Override
    public void close() {
        client.close();
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
