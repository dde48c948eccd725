package dev.quoin.benchmark;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Program;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The rows of cold processes, which get both processors. */
final class StartRows {
    static final String READY = "one member: seconds to ready";

    private static final String BOTH = Options.BOTH_CPUS;

    private final Pair pair;
    private final Options options;

    StartRows(Pair pair) {
        this.pair = pair;
        this.options = pair.options();
    }

    void run() throws IOException, InterruptedException {
        int rounds = options.rounds;
        pair.inTurn(
                rounds,
                List.of(
                        READY,
                        "one member: CPU seconds to ready",
                        "one member: resident MiB when ready",
                        "one member: seconds from SIGKILL to the first put"),
                StartRows::oneMember);

        throughKubernetes(System.getenv("KUBE_APISERVER"));
        etcdctl();
    }

    private static double[] oneMember(Subject subject) throws IOException {
        try (ServerProcess server = ServerProcess.start(subject, BOTH, false)) {
            return new double[] {
                server.secondsSinceLaunch(), server.cpuSeconds(), server.mebibytes("VmRSS"), secondsToFirstPut(server)
            };
        }
    }

    /** Kills a member, starts it again at once, and writes to it as soon as it is ready. */
    static double secondsToFirstPut(ServerProcess server) throws IOException {
        put(server, "before");
        long begun = System.nanoTime();
        server.kill();
        server.launch();
        server.awaitReady();
        put(server, "after");
        return (System.nanoTime() - begun) / 1e9;
    }

    static void put(ServerProcess server, String key) throws IOException {
        try (Connections to = new Connections(server, 1)) {
            put(to, key);
        }
    }

    static void put(Connections to, String key) {
        KVGrpc.newBlockingStub(to.channels().get(0))
                .withWaitForReady()
                .withDeadlineAfter(1, TimeUnit.MINUTES)
                .put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFrom(new byte[Requests.VALUE_BYTES]))
                        .build());
    }

    private void throughKubernetes(@Nullable String program) throws IOException, InterruptedException {
        String name = "seconds from SIGKILL to the first write through kube-apiserver";
        if (program == null || options.smoke || !options.wants(name)) {
            return;
        }
        try (ServerProcess a = ServerProcess.start(pair.etcd(), BOTH, true);
                ServerProcess b = ServerProcess.start(pair.quoin(), BOTH, true);
                ApiServer ofEtcd = ApiServer.start(program, List.of(a));
                ApiServer ofQuoin = ApiServer.start(program, List.of(b))) {
            pair.inTurn(options.rounds, List.of(name), subject ->
                    new double[] {pair.choose(subject, ofEtcd, ofQuoin).secondsToFirstWrite()});
        }
    }

    /** Both programs write to the same etcd. */
    private void etcdctl() throws IOException, InterruptedException {
        String name = "ms for `etcdctl put`";
        Path ofGo = options.etcd.resolveSibling("etcdctl");
        if (!options.wants(name) || !Files.isExecutable(ofGo)) {
            return;
        }
        try (ServerProcess server = ServerProcess.start(pair.etcd(), BOTH, false)) {
            pair.inTurn(3 * options.rounds, List.of(name), subject -> {
                Path program = pair.choose(subject, ofGo, Distribution.program("etcdctl"));
                List<String> put =
                        List.of(program.toString(), "--endpoints=127.0.0.1:" + server.port(), "put", "k", "v");
                return new double[] {millis(put)};
            });
        }
    }

    private static double millis(List<String> command) throws IOException {
        long begun = System.nanoTime();
        Program.output(new ProcessBuilder(Subject.taskset(BOTH, command)));
        return (System.nanoTime() - begun) / 1e6;
    }
}
