package dev.quoin.ctl.training;

import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import dev.quoin.client.ClientTls;
import dev.quoin.client.Keys;
import dev.quoin.rpc.authpb.Permission;
import dev.quoin.rpc.etcdserverpb.AuthEnableRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserGrantRoleRequest;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.MemberListRequest;
import dev.quoin.rpc.etcdserverpb.MemberRemoveRequest;
import dev.quoin.rpc.etcdserverpb.MoveLeaderRequest;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;

/**
 * The requests from which the JVM learns a member's profiles: as a follower, as a leader and alone, through every interface, and with
 * and without authentication.
 */
final class TrainingLoad {
    private static final Duration WAIT_MAX = Duration.ofSeconds(TrainingMember.WAIT_SECONDS_MAX);

    /** Enough clients that their requests share batches. */
    private static final int CROWD = 24;

    private static final int CONNECTIONS = 4;

    /** The visits of a step. A visit has about 15 requests, and the steps together give each kind of request a few thousand calls. */
    private static final int VISITS = 480;

    private final ClientTls tls;
    private final int visits;

    /** @param full false for only as many requests as load the classes */
    TrainingLoad(Path work, boolean full) throws IOException {
        visits = full ? VISITS : CROWD;
        tls = ClientTls.fromFiles(
                null, work.resolve(TrainingMember.CERTIFICATE), work.resolve(TrainingMember.KEY), true);
    }

    private interface Step {
        void run() throws InterruptedException, ExecutionException, TimeoutException;
    }

    /** Leaves some data, so that the next start has something to recover. */
    void prepare(TrainingMember member) throws InterruptedException {
        step("a first start", () -> grpc(List.of(to(member)), 1, 2));
    }

    /** Sends all requests. The first member is the recorded one, and is alone in the end. */
    void send(List<TrainingMember> members) throws InterruptedException {
        TrainingMember recorded = members.getFirst();
        if (members.size() > 1) {
            TrainingMember other = members.getLast();
            step("a follower", () -> inCluster(other, recorded));
            step("a leader", () -> inCluster(recorded, other));
            step("the removal of a member", () -> remove(other, recorded));
            other.kill();
        }
        step("a single member", () -> aloneAndInCrowd(List.of(to(recorded))));
        step("the JSON gateway and the v2 API", () -> http(recorded));
        step("authentication", () -> asUser(recorded));
    }

    /** A failure is only reported: a distribution may lack an API, and the class cache is of use all the same. */
    private static void step(String name, Step step) throws InterruptedException {
        System.err.println("training: " + name);
        try {
            step.run();
        } catch (ExecutionException | TimeoutException | RuntimeException e) {
            System.err.println("share-classes: going on without " + name + ": " + e);
        }
    }

    private void inCluster(TrainingMember leader, TrainingMember follower)
            throws InterruptedException, ExecutionException, TimeoutException {
        try (Client toLeader = to(leader).build();
                Client toFollower = to(follower).build()) {
            StatusResponse status = status(toLeader);
            long id = status.getHeader().getMemberId();
            if (status.getLeader() != id) {
                MoveLeaderRequest move =
                        MoveLeaderRequest.newBuilder().setTargetID(id).build();
                toFollower.call(MaintenanceGrpc.getMoveLeaderMethod(), move).get();
            }
        }
        aloneAndInCrowd(List.of(to(leader), to(follower)));
    }

    private void remove(TrainingMember other, TrainingMember recorded) throws InterruptedException, ExecutionException {
        try (Client toOther = to(other).build();
                Client client = to(recorded).build()) {
            client.call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
                    .get();
            MemberRemoveRequest removal = MemberRemoveRequest.newBuilder()
                    .setID(status(toOther).getHeader().getMemberId())
                    .build();
            client.call(ClusterGrpc.getMemberRemoveMethod(), removal).get();
        }
    }

    private static StatusResponse status(Client client) throws InterruptedException, ExecutionException {
        return client.call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
                .get();
    }

    /** A lone request passes between fewer threads than one of many. */
    private void aloneAndInCrowd(List<ClientBuilder> targets)
            throws InterruptedException, ExecutionException, TimeoutException {
        grpc(targets, targets.size(), visits / 8);
        grpc(targets, CROWD, visits);
    }

    private static void grpc(List<ClientBuilder> targets, int visitors, int visits)
            throws InterruptedException, ExecutionException, TimeoutException {
        List<Client> clients = new ArrayList<>();
        try {
            for (int i = 0; i < Math.min(visitors, CONNECTIONS); i++) {
                clients.add(targets.get(i % targets.size()).build());
            }
            run(number -> new GrpcRequests(clients.get(number % clients.size()), number), visitors, visits);
            Client client = clients.getFirst();
            CompactionRequest compaction = CompactionRequest.newBuilder()
                    .setRevision(client.put("last", "").get().getHeader().getRevision())
                    .build();
            client.call(KVGrpc.getCompactMethod(), compaction).get();
        } finally {
            clients.forEach(Client::close);
        }
    }

    private void http(TrainingMember member) throws InterruptedException, ExecutionException, TimeoutException {
        HttpClient http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(tls.sslContext())
                .build();
        try {
            run(number -> new HttpRequests(http, member.clientUrl(), number), CROWD / 2, 4 * visits);
        } finally {
            http.shutdownNow();
        }
    }

    private void asUser(TrainingMember member) throws InterruptedException, ExecutionException, TimeoutException {
        String password = UUID.randomUUID().toString();
        try (Client client = to(member).build()) {
            AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(client.channel())
                    .withDeadlineAfter(WAIT_MAX.toSeconds(), TimeUnit.SECONDS);
            for (String name : List.of("root", "user")) {
                auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
                auth.userAdd(AuthUserAddRequest.newBuilder()
                        .setName(name)
                        .setPassword(password)
                        .build());
                auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                        .setUser(name)
                        .setRole(name)
                        .build());
            }
            auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                    .setName("user")
                    .setPerm(Permission.newBuilder()
                            .setPermType(Permission.Type.READWRITE)
                            .setKey(Keys.of("/"))
                            .setRangeEnd(Keys.of("z")))
                    .build());
            auth.authEnable(AuthEnableRequest.getDefaultInstance());
        }
        // Only root may compact, and the first connection does that.
        grpc(
                List.of(to(member).credentials("root", password), to(member).credentials("user", password)),
                CROWD,
                visits / 2);
    }

    private static void run(IntFunction<Visitor> visitors, int count, int visits)
            throws InterruptedException, ExecutionException, TimeoutException {
        ExecutorService threads =
                Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());
        try {
            List<Future<Integer>> running = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                int number = i;
                running.add(threads.submit(() -> {
                    try (Visitor visitor = visitors.apply(number)) {
                        for (int visit = 0; visit < Math.ceilDiv(visits, count); visit++) {
                            visitor.visit();
                        }
                    }
                    return number;
                }));
            }
            for (Future<Integer> each : running) {
                each.get(WAIT_MAX.toSeconds(), TimeUnit.SECONDS);
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private ClientBuilder to(TrainingMember member) {
        return Client.builder()
                .endpoints(member.clientUrl())
                .tls(tls)
                .failoverTimeout(WAIT_MAX)
                .requestTimeout(WAIT_MAX);
    }
}
