package dev.quoin.benchmark;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.DefragmentRequest;
import dev.quoin.rpc.etcdserverpb.HashKVRequest;
import dev.quoin.rpc.etcdserverpb.MemberAddRequest;
import dev.quoin.rpc.etcdserverpb.MemberRemoveRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Takes one member with a large store through lists, maintenance, restarts, a new member and a restore. */
final class StoreRows {
    private static final int CLIENTS = 100;
    private static final int PAGE_KEYS = 10_000;

    private final Options options;
    private final StoreContent content;
    private final ServerProcess server;
    private final Map<String, Double> figures = new LinkedHashMap<>();

    private StoreRows(Options options, ServerProcess server) {
        this.options = options;
        this.content = new StoreContent(options.unscaled(options.storeKeys, 300), options.storeValueBytes);
        this.server = server;
    }

    @FunctionalInterface
    private interface Step {
        void run(ManagedChannel channel) throws IOException, InterruptedException;
    }

    /** Runs etcd and then Quoin, so that each has the page cache to itself. */
    static void run(Pair pair) throws IOException, InterruptedException {
        Map<String, Double> ofEtcd = pair.options().quoinAlone ? Map.of() : measure(pair.options(), pair.etcd());
        measure(pair.options(), pair.quoin())
                .forEach((name, figure) -> Report.total(
                        name, new double[] {ofEtcd.getOrDefault(name, Double.NaN)}, new double[] {figure}));
    }

    private static Map<String, Double> measure(Options options, Subject subject)
            throws IOException, InterruptedException {
        Subject roomy = subject.with("--quota-backend-bytes=" + (32L << 30));
        try (ServerProcess server = ServerProcess.start(roomy, Options.BOTH_CPUS, false)) {
            StoreRows rows = new StoreRows(options, server);
            rows.requests();
            rows.maintenance();
            rows.restarts();
            if (options.wants("new member")) {
                rows.newMember();
            }
            if (options.wants("snapshot save and restore")) {
                rows.saveAndRestore();
            }
            return rows.figures;
        }
    }

    /** Fills the store of each in turn, and measures only restarts and warm lists, once in each round. */
    static void listsAndRestarts(Pair pair) throws IOException, InterruptedException {
        List<String> names = List.of("restart: seconds", "later list: seconds");
        if (names.stream().anyMatch(pair.options()::wants)) {
            double[][] ofEtcd = listsAndRestarts(pair.options(), pair.etcd(), names);
            double[][] ofQuoin = listsAndRestarts(pair.options(), pair.quoin(), names);
            for (int i = 0; i < names.size(); i++) {
                Report.total(names.get(i), ofEtcd[i], ofQuoin[i]);
            }
        }
    }

    private static double[][] listsAndRestarts(Options options, Subject subject, List<String> names)
            throws IOException, InterruptedException {
        double[][] rounds = new double[names.size()][options.rounds];
        try (ServerProcess server = ServerProcess.start(subject, Options.BOTH_CPUS, false)) {
            StoreRows rows = new StoreRows(options, server);
            rows.fill();
            for (int round = 0; round < options.rounds; round++) {
                server.server().stop();
                rows.start("restart");
                rows.timed("first list after a start", rows::list);
                rows.timed("later list", rows::list);
                for (int i = 0; i < names.size(); i++) {
                    rounds[i][round] = rows.figures.getOrDefault(names.get(i), Double.NaN);
                }
            }
        }
        return rounds;
    }

    private void fill() throws IOException, InterruptedException {
        // With a hundred large transactions waiting, a member would log each of them as a slow request.
        int writers = content.creationCount() < content.keys() ? CLIENTS / 10 : CLIENTS;
        timed("fill", channel -> new Load(List.of(channel), writers, content.creations()).run(content.creationCount()));
        record("fill: CPU seconds", server.cpuSeconds());
    }

    private void requests() throws IOException, InterruptedException {
        long count = Math.min(100_000, content.keys() / 3);
        fill();
        alone("watched updates", channel -> {
            try (StoreWatch watch = new StoreWatch(channel, revision(channel) + 1)) {
                new Load(List.of(channel), CLIENTS, content.updates()).run(count);
                watch.await(revision(channel));
            }
        });
        alone("random gets", channel -> new Load(List.of(channel), CLIENTS, content.gets()).run(count));
        underUpdates("list", this::list);
        underUpdates("a watcher catches up", channel -> {
            long newest = revision(channel);
            try (StoreWatch watch = new StoreWatch(channel, Math.max(1, newest - count * 3 / 10))) {
                watch.await(newest);
            }
        });
    }

    private void maintenance() throws IOException, InterruptedException {
        underUpdates(
                "compaction",
                channel -> KVGrpc.newBlockingStub(channel)
                        .compact(CompactionRequest.newBuilder()
                                .setRevision(revision(channel))
                                .setPhysical(true)
                                .build()));
        underUpdates(
                "HashKV",
                channel -> MaintenanceGrpc.newBlockingStub(channel).hashKV(HashKVRequest.getDefaultInstance()));
        underUpdates(
                "defragmentation",
                channel -> MaintenanceGrpc.newBlockingStub(channel).defragment(DefragmentRequest.getDefaultInstance()));
    }

    private void restarts() throws IOException, InterruptedException {
        if (options.wants("restart")) {
            server.server().stop();
            start("restart");
            underUpdates("list before a kill", this::list);
            server.kill();
            start("restart after a kill");
            alone("first list after a start", this::list);
            alone("later list", this::list);
        }
    }

    /** Adds a learner, and waits until it has the revision that the leader had when the learner began to serve. */
    private void newMember() throws IOException, InterruptedException {
        Server first = server.server();
        Server second =
                Server.of(first.kind(), Files.createTempDirectory("benchmark-")).named("second");
        second.flags(
                "--initial-cluster-state=existing",
                "--initial-cluster=" + first.name() + "=" + first.peerUrl() + ",second=" + second.peerUrl());
        try (ServerProcess learner = ServerProcess.member(server.subject(), Options.BOTH_CPUS, second, List.of())) {
            underUpdates("new member", channel -> {
                var cluster = ClusterGrpc.newBlockingStub(channel);
                long id = cluster.memberAdd(MemberAddRequest.newBuilder()
                                .addPeerURLs(second.peerUrl())
                                .setIsLearner(true)
                                .build())
                        .getMember()
                        .getID();
                learner.launch();
                learner.awaitReady();
                long wanted = revision(channel);
                try (Connections to = new Connections(learner, 1)) {
                    Await.until(
                            ServerProcess.STEP_LIMIT,
                            learner::lastLines,
                            () -> revision(to.channels().get(0)) >= wanted);
                }
                learner.kill();
                cluster.memberRemove(MemberRemoveRequest.newBuilder().setID(id).build());
            });
        }
    }

    private void saveAndRestore() throws IOException, InterruptedException {
        Server member = server.server();
        Path file = Path.of(member.data() + ".db");
        try {
            timedUnderUpdates(
                    "snapshot save",
                    channel ->
                            tool("etcdctl", "--endpoints=" + member.endpoint(), "snapshot", "save", file.toString()));
            server.kill();
            member.wipe();
            long begun = System.nanoTime();
            tool(
                    "etcdutl",
                    "snapshot",
                    "restore",
                    file.toString(),
                    "--data-dir=" + member.data(),
                    "--name=" + member.name(),
                    "--initial-cluster=" + member.name() + "=" + member.peerUrl(),
                    "--initial-advertise-peer-urls=" + member.peerUrl());
            record("snapshot restore: seconds", (System.nanoTime() - begun) / 1e9);
            start("start after the restore");
            record("restore and start: seconds", (System.nanoTime() - begun) / 1e9);
            alone("list after the restore", this::list);
        } finally {
            Files.deleteIfExists(file);
        }
    }

    private void tool(String name, String... arguments) throws IOException, InterruptedException {
        ProcessBuilder command =
                new ProcessBuilder(server.subject().program(name).toString()).redirectErrorStream(true);
        command.command().addAll(List.of(arguments));
        Process process = command.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(name + " failed: " + output);
        }
    }

    private void start(String name) throws IOException {
        server.launch();
        server.awaitReady();
        StartRows.put(server, "started");
        record(name + ": seconds", server.secondsSinceLaunch());
        record(name + ": CPU seconds", server.cpuSeconds());
    }

    private void list(ManagedChannel channel) throws IOException {
        RangeRequest.Builder request = RangeRequest.newBuilder()
                .setKey(StoreContent.FROM)
                .setRangeEnd(StoreContent.TO)
                .setLimit(PAGE_KEYS)
                .setRevision(revision(channel));
        long listed = 0;
        while (true) {
            RangeResponse page = KVGrpc.newBlockingStub(channel).range(request.build());
            listed += page.getKvsCount();
            if (!page.getMore()) {
                break;
            }
            request.setKey(page.getKvs(page.getKvsCount() - 1).getKey().concat(ByteString.copyFrom(new byte[1])));
        }
        if (listed != content.keys()) {
            throw new IOException("the list has " + listed + " of " + content.keys() + " keys");
        }
    }

    private static long revision(ManagedChannel channel) {
        return KVGrpc.newBlockingStub(channel)
                .range(RangeRequest.newBuilder()
                        .setKey(StoreContent.FROM)
                        .setSerializable(true)
                        .build())
                .getHeader()
                .getRevision();
    }

    private void alone(String name, Step step) throws IOException, InterruptedException {
        if (options.wants(name)) {
            double before = server.cpuSeconds();
            timed(name, step);
            record(name + ": CPU seconds", server.cpuSeconds() - before);
        }
    }

    private void underUpdates(String name, Step step) throws IOException, InterruptedException {
        if (options.wants(name)) {
            timedUnderUpdates(name, step);
        }
    }

    private void timedUnderUpdates(String name, Step step) throws IOException, InterruptedException {
        try (SteadyUpdates updates = new SteadyUpdates(server, content)) {
            timed(name, step);
            record(name + ": p99 of updates in ms", updates.finish());
        }
    }

    private void timed(String name, Step step) throws IOException, InterruptedException {
        try (Connections to = new Connections(server, 1)) {
            long begun = System.nanoTime();
            step.run(to.channels().get(0));
            record(name + ": seconds", (System.nanoTime() - begun) / 1e9);
        } catch (StatusRuntimeException | IllegalStateException e) {
            throw new IOException(name + " failed: " + server.lastLines(), e);
        }
        double anonymous = server.mebibytes("RssAnon");
        Report.progress(server.subject().kind() + " " + name + ": anonymous MiB", anonymous);
        figures.merge("most anonymous memory after a step: MiB", anonymous, Math::max);
    }

    private void record(String name, double figure) {
        figures.put(name, figure);
        Report.progress(server.subject().kind() + " " + name, figure);
    }
}
