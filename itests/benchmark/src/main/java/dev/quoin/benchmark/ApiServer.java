package dev.quoin.benchmark;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;

/** A kube-apiserver on loopback whose store is a cluster with TLS. */
final class ApiServer implements AutoCloseable {
    private static final Duration WRITE_MAX = Duration.ofSeconds(90);
    private static final String CONFIG_MAP = "{\"metadata\":{\"generateName\":\"benchmark-\"},\"data\":{\"k\":\"v\"}}";

    /** In which its watch caches fill again, and its connections' backoff is reset. */
    private static final long REST_MILLIS = 3_000;

    private static final int WRITERS = 32;
    private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
    private static final String DATA = "x".repeat(1_000);

    private final Program process;
    private final int port;
    private final ServerProcess store;
    private final HttpClient http;

    private ApiServer(Program process, int port, ServerProcess store, HttpClient http) {
        this.process = process;
        this.port = port;
        this.store = store;
        this.http = http;
    }

    static ApiServer start(String program, List<ServerProcess> members) throws IOException {
        int port = Ports.free();
        Certificates files = Certificates.get();
        Path tokens = Files.writeString(Files.createTempFile("benchmark-tokens-", ""), "test,test,1,system:masters\n");
        tokens.toFile().deleteOnExit();
        List<String> command = List.of(
                program,
                members.stream()
                        .map(member -> member.server().endpoint())
                        .collect(Collectors.joining(",", "--etcd-servers=", "")),
                "--etcd-cafile=" + files.authority(),
                "--etcd-certfile=" + files.certificate(),
                "--etcd-keyfile=" + files.key(),
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--secure-port=" + port,
                "--tls-cert-file=" + files.certificate(),
                "--tls-private-key-file=" + files.key(),
                "--endpoint-reconciler-type=none",
                "--service-cluster-ip-range=127.96.0.0/16",
                "--authorization-mode=RBAC",
                // No controller runs that would create the default service account.
                "--disable-admission-plugins=ServiceAccount",
                "--token-auth-file=" + tokens,
                "--service-account-issuer=https://localhost",
                "--service-account-key-file=" + files.key(),
                "--service-account-signing-key-file=" + files.key());
        Path log = Files.createTempFile("benchmark-kube-apiserver-", ".log");
        log.toFile().deleteOnExit();
        Program process = Program.start(new ProcessBuilder(Subject.taskset(Options.BOTH_CPUS, command)), log);
        process.awaitLine("Serving securely");
        ApiServer server = new ApiServer(process, port, members.get(0), client());
        server.write();
        return server;
    }

    private static HttpClient client() throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
            return HttpClient.newBuilder().sslContext(context).build();
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    /** Kills the store, starts it again at once, and creates a ConfigMap. */
    double secondsToFirstWrite() throws IOException {
        Await.millis(REST_MILLIS);
        write();
        long begun = System.nanoTime();
        store.kill();
        store.launch();
        write();
        return (System.nanoTime() - begun) / 1e9;
    }

    /** Creates ConfigMaps of 1 kB. */
    double creationsPerSecond(int objects) throws IOException, InterruptedException {
        String run = UUID.randomUUID().toString();
        String body = "{\"metadata\":{\"name\":\"%s-%d\"},\"data\":{\"k\":\"%s\"}}";
        return objects / inParallel(objects, number -> send("POST", CONFIG_MAPS, body.formatted(run, number, DATA)));
    }

    @FunctionalInterface
    interface Task {
        void run(int number) throws IOException, InterruptedException;
    }

    /** Runs a task so many times, from several clients at once, and returns the seconds that all took. */
    double inParallel(int times, Task task) throws IOException, InterruptedException {
        List<Callable<Integer>> writes = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            int number = i;
            writes.add(() -> {
                task.run(number);
                return number;
            });
        }
        ExecutorService writers = Executors.newFixedThreadPool(WRITERS);
        try {
            long begun = System.nanoTime();
            for (Future<Integer> written : writers.invokeAll(writes)) {
                written.get();
            }
            return (System.nanoTime() - begun) / 1e9;
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        } finally {
            writers.shutdown();
        }
    }

    void send(String method, String path, String body) throws IOException, InterruptedException {
        HttpRequest request = request(method, path, body);
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() / 100 != 2) {
            throw new IOException("kube-apiserver refused " + request + ": " + response.body());
        }
    }

    private HttpRequest request(String method, String path, String body) {
        return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
                .header("Authorization", "Bearer test")
                .header("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
                .timeout(WRITE_MAX)
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
    }

    private void write() {
        HttpRequest request = request("POST", CONFIG_MAPS, CONFIG_MAP);
        Callable<String> attempt = () -> {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            return response.statusCode() + " " + response.body();
        };
        Await.that("a write through kube-apiserver")
                .atMost(WRITE_MAX)
                .until(attempt, answer -> answer.startsWith("201"));
    }

    @Override
    public void close() {
        process.close();
    }
}
