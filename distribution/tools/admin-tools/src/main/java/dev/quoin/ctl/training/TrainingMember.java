package dev.quoin.ctl.training;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A member of the temporary cluster. Peers verify an RSA certificate, and clients get an ECDSA one, so both kinds are loaded. */
final class TrainingMember {
    /** Files of a certificate for 127.0.0.1. Only its holder gets into the temporary cluster. */
    static final String CERTIFICATE = "training.crt";

    static final String KEY = "training.key";
    static final String SHORT_LIVED = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

    /** Long, because training runs at the lowest priority. */
    static final long WAIT_SECONDS_MAX = 240;

    private static final int LOG_LINES = 10;

    /** All else is dropped: {@code ETCD_WAL_DIR} or {@code NOTIFY_SOCKET} would lead to the real member's. */
    private static final Set<String> INHERITED = Set.of("QUOIN_JAVA", "JAVA_HOME", "HOME", "PATH", "LD_LIBRARY_PATH");

    private final Path work;
    private final Path log;
    private final String features;
    private final String clientUrl;
    private final List<String> command;
    private volatile @Nullable Process process;

    private TrainingMember(Path work, String name, String features, String clientUrl, List<String> command) {
        this.work = work;
        this.log = work.resolve(name + ".log");
        this.features = features;
        this.clientUrl = clientUrl;
        this.command = command;
    }

    /** Members on free ports; none runs yet. Empty {@code features} are those of the distribution. */
    static List<TrainingMember> cluster(Path server, Path work, String features, int size) throws IOException {
        List<String> urls = freeUrls(2 * size);
        List<String> peers = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            peers.add("m" + i + "=" + urls.get(size + i));
        }
        List<TrainingMember> members = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            List<String> command = List.of(
                    server.toString(),
                    "--name=m" + i,
                    "--data-dir=m" + i,
                    "--listen-client-urls=" + urls.get(i),
                    "--advertise-client-urls=" + urls.get(i),
                    "--listen-peer-urls=" + urls.get(size + i),
                    "--initial-advertise-peer-urls=" + urls.get(size + i),
                    "--initial-cluster=" + String.join(",", peers),
                    // A custom distribution may lack the v2 API, and would then refuse to start.
                    "--enable-v2=" + !features.isEmpty(),
                    // The training does not wait for the five seconds after which a member counts as connected.
                    "--strict-reconfig-check=false",
                    "--auto-tls",
                    "--client-cert-auth",
                    "--trusted-ca-file=" + CERTIFICATE,
                    "--peer-client-cert-auth",
                    "--peer-cert-file=" + CERTIFICATE,
                    "--peer-key-file=" + KEY,
                    "--peer-trusted-ca-file=" + CERTIFICATE);
            members.add(new TrainingMember(work, "m" + i, features, urls.get(i), command));
        }
        return members;
    }

    private static List<String> freeUrls(int count) throws IOException {
        List<ServerSocket> held = new ArrayList<>();
        try {
            while (held.size() < count) {
                held.add(new ServerSocket(0, 1, InetAddress.getByAddress(new byte[] {127, 0, 0, 1})));
            }
            return held.stream()
                    .map(socket -> "https://127.0.0.1:" + socket.getLocalPort())
                    .toList();
        } finally {
            for (ServerSocket socket : held) {
                socket.close();
            }
        }
    }

    String clientUrl() {
        return clientUrl;
    }

    void start(String javaOptions) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(work.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        Map<String, String> variables = builder.environment();
        variables.keySet().retainAll(INHERITED);
        variables.put("TMPDIR", work.toString());
        variables.put("QUOIN_SHARE_CLASSES", "train");
        variables.put("QUOIN_FEATURES", features);
        variables.put("QUOIN_HEAP", "400m");
        variables.put("QUOIN_JAVA_OPTS", javaOptions);
        process = builder.start();
    }

    /** Waits until this member serves; fails as soon as one of the cluster has ended. */
    void awaitReady(List<TrainingMember> cluster) throws IOException, InterruptedException {
        long begun = System.nanoTime();
        while (!printed().contains("ready to serve client requests")) {
            for (TrainingMember member : cluster) {
                Process started = member.process;
                if (started != null && !started.isAlive()) {
                    throw new IOException("a member did not start:\n" + member.lastLines());
                }
            }
            if (System.nanoTime() - begun > TimeUnit.SECONDS.toNanos(WAIT_SECONDS_MAX)) {
                throw new IOException("a member is not ready after " + WAIT_SECONDS_MAX + " s:\n" + lastLines());
            }
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    /** Ends it in order, which is when its JVM writes the class cache. */
    void stop() throws IOException, InterruptedException {
        Process started = process;
        if (started != null) {
            started.destroy();
            if (!started.waitFor(WAIT_SECONDS_MAX, TimeUnit.SECONDS) || started.exitValue() != 0) {
                throw new IOException("a member did not stop cleanly:\n" + lastLines());
            }
        }
    }

    void kill() {
        Process started = process;
        if (started != null) {
            started.destroyForcibly().onExit().join();
        }
    }

    String lastLines() throws IOException {
        List<String> lines = printed().lines().toList();
        return String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
    }

    private String printed() throws IOException {
        return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    }
}
