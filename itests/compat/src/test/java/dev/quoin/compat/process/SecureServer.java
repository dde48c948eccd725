package dev.quoin.compat.process;

import dev.quoin.itests.support.Etcdctl;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A server whose clients use TLS; that it serves is seen on a listener for metrics without. */
final class SecureServer implements AutoCloseable {

    private final Server server;
    private final String endpoint;

    private SecureServer(Server server, String endpoint) {
        this.server = server;
        this.endpoint = endpoint;
    }

    static SecureServer start(Kind kind, Path data, String... options) throws IOException, InterruptedException {
        String metrics = "http://127.0.0.1:" + Ports.free();
        String endpoint = "https://127.0.0.1:" + Ports.free();
        List<String> all = new ArrayList<>(List.of("--listen-client-urls=" + endpoint));
        all.add("--advertise-client-urls=" + endpoint);
        all.add("--listen-metrics-urls=" + metrics);
        all.addAll(List.of(options));
        Server server = Server.launch(kind, data, Map.of(), all.toArray(String[]::new));
        try {
            server.await(
                    "health", () -> Http.tryGet(metrics + "/health").orElse("").contains("\"health\":\"true\""));
        } catch (AssertionError e) {
            server.close();
            throw e;
        }
        return new SecureServer(server, endpoint);
    }

    String endpoint() {
        return endpoint;
    }

    String log() throws IOException {
        return server.log();
    }

    /** Whether {@code etcdctl} with these options puts a key; it may take its time. */
    boolean admitsEtcdctl(Object... options) throws IOException {
        return put("20s", options) == 0;
    }

    /** Whether it does not, which it says only at the end of its time: refused, it dials again. */
    boolean refusesEtcdctl(Object... options) throws IOException {
        return put("3s", options) != 0;
    }

    private int put(String timeout, Object... options) throws IOException {
        List<String> command = words(options);
        command.addAll(List.of("--endpoints=" + endpoint, "--dial-timeout=" + timeout, "--command-timeout=" + timeout));
        command.addAll(List.of("put", "k", "v"));
        return Etcdctl.run("", command.toArray(String[]::new)).status();
    }

    /** The exit status of {@code curl} on a page that, unlike {@code /health}, waits for no entry of the log. */
    int curl(Object... options) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("curl", "--silent", "--show-error", "--max-time", "60"));
        command.addAll(words(options));
        command.add(endpoint + "/version");
        Output curl = Program.run(new ProcessBuilder(command), "");
        return curl.status() == 0 && !curl.text().contains("\"etcdserver\"") ? -1 : curl.status();
    }

    private static List<String> words(Object... options) {
        List<String> words = new ArrayList<>();
        for (Object option : options) {
            words.add(option.toString());
        }
        return words;
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
