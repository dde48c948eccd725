package dev.quoin.operator.cluster;

import com.google.protobuf.ByteString;
import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import dev.quoin.operator.model.MemberImage;
import dev.quoin.operator.plan.Findings.Alarm;
import dev.quoin.operator.plan.MemberChecks;
import dev.quoin.operator.runtime.EtcdConnection;
import dev.quoin.os.FailureText;
import dev.quoin.rpc.etcdserverpb.AlarmRequest;
import dev.quoin.rpc.etcdserverpb.AlarmType;
import dev.quoin.rpc.etcdserverpb.AuthenticateRequest;
import dev.quoin.rpc.etcdserverpb.DefragmentRequest;
import dev.quoin.rpc.etcdserverpb.Member;
import dev.quoin.rpc.etcdserverpb.MemberAddRequest;
import dev.quoin.rpc.etcdserverpb.MemberListRequest;
import dev.quoin.rpc.etcdserverpb.MemberPromoteRequest;
import dev.quoin.rpc.etcdserverpb.MemberRemoveRequest;
import dev.quoin.rpc.etcdserverpb.MoveLeaderRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.fabric8.kubernetes.api.model.Secret;
import io.grpc.CallOptions;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Calls members over gRPC, and by {@link MemberHttp} for what gRPC does not tell. */
final class GrpcEtcdAdmin implements EtcdAdmin {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration DEFRAGMENT_TIMEOUT = Duration.ofMinutes(10);
    private static final Pattern ALARM = Pattern.compile("(?:memberID:(\\d{1,20})\\s+)?alarm:(NOSPACE|CORRUPT)");
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final RangeRequest HEALTH =
            RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("health")).build();

    private final @Nullable EtcdConnection connection;
    private final Map<String, Client> clients = new TreeMap<>();
    private final Map<String, MemberHttp> http = new TreeMap<>();

    /** It has one thread for each member. */
    private final ExecutorService httpThreads = Executors.newCachedThreadPool();

    private final @Nullable Login login;
    private final Metadata headers = new Metadata();
    private @Nullable String loginFailure;

    private GrpcEtcdAdmin(@Nullable EtcdConnection connection, @Nullable Login login) {
        this.connection = connection;
        this.login = login;
    }

    static EtcdAdmin connect(Map<String, String> urls, @Nullable Secret tls, @Nullable Login login) throws IOException {
        if (urls.isEmpty()) {
            return new GrpcEtcdAdmin(null, null);
        }
        ClientBuilder builder = Client.builder()
                .endpoints(List.copyOf(urls.values()))
                .failoverTimeout(CONNECT_TIMEOUT)
                .proxyVariables(Map.of())
                .requestTimeout(PROBE_TIMEOUT);
        EtcdConnection connection = EtcdConnection.open(builder, tls);
        GrpcEtcdAdmin admin = new GrpcEtcdAdmin(connection, login);
        urls.forEach((name, url) -> admin.clients.put(name, connection.client().forEndpoint(url)));
        urls.forEach((name, url) -> admin.http.put(name, new MemberHttp(url, connection.tls())));
        return admin;
    }

    @Override
    public Survey survey(boolean usage) {
        Map<String, CompletableFuture<MemberChecks>> checks = new TreeMap<>();
        Map<String, CompletableFuture<Report>> calls = new TreeMap<>();
        if (login != null) {
            logIn(login);
        }
        for (String name : clients.keySet()) {
            Client client = member(name);
            var status = client.call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
            calls.put(
                    name,
                    status.thenCompose(it -> alarms(client, it).thenCompose(alarms -> report(client, it, alarms))));
            // A member answers Status only when it has caught up. Its usage means nothing before that.
            CompletableFuture<Boolean> turn =
                    usage ? status.handle((it, failure) -> true) : CompletableFuture.completedFuture(true);
            checks.put(
                    name, turn.thenCompose(unused -> overHttp(() -> http(name).checks(usage))));
        }
        Survey survey = new Survey();
        checks.forEach((name, call) -> {
            try {
                survey.checks().put(name, await(call));
            } catch (IOException e) {
                survey.errors().put(name, "cannot read /readyz or /metrics: " + e.getMessage());
            }
        });
        calls.forEach((name, call) -> {
            try {
                survey.reports().put(name, await(call));
            } catch (IOException e) {
                survey.errors().put(name, explain(e));
            }
        });
        return survey;
    }

    @Override
    public boolean hasV2Keys(String member) throws IOException {
        return await(overHttp(http(member)::hasV2Keys));
    }

    private MemberHttp http(String name) {
        return Objects.requireNonNull(http.get(name), name);
    }

    private <T> CompletableFuture<T> overHttp(Callable<T> request) {
        CompletableFuture<T> result = new CompletableFuture<>();
        httpThreads.execute(() -> {
            try {
                result.complete(request.call());
            } catch (Exception e) {
                result.completeExceptionally(
                        Status.UNAVAILABLE.withDescription(e.getMessage()).asException());
            }
        });
        return result.orTimeout(CHANGE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** From etcd 3.4 on the status has the alarms. Asking for them writes a log entry, so only an older leader is asked. */
    private static CompletableFuture<List<Alarm>> alarms(Client client, StatusResponse status) {
        if (MemberImage.minorOf(status.getVersion()).orElse(4) < 4
                && status.getLeader() == status.getHeader().getMemberId()) {
            return client.call(MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance())
                    .thenApply(response -> response.getAlarmsList().stream()
                            .map(alarm -> new Alarm(
                                    alarm.getMemberID(), alarm.getAlarm().name()))
                            .toList())
                    .exceptionally(failure -> List.of());
        }
        return CompletableFuture.completedFuture(status.getErrorsList().stream()
                .flatMap(error -> ALARM.matcher(error).results())
                .map(alarm ->
                        new Alarm(alarm.group(1) == null ? 0 : Long.parseUnsignedLong(alarm.group(1)), alarm.group(2)))
                .toList());
    }

    @Override
    public void disarm(String via, Alarm alarm) throws IOException {
        AlarmRequest request = AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                .setMemberID(alarm.memberId())
                .setAlarm(AlarmType.valueOf(alarm.type()))
                .build();
        call(via, MaintenanceGrpc.getAlarmMethod(), request, CHANGE_TIMEOUT);
    }

    /** One token serves for all members: a learner accepts it, but gives none. The first voter that answers gives it. */
    private void logIn(Login user) {
        AuthenticateRequest request = AuthenticateRequest.newBuilder()
                .setName(user.user())
                .setPassword(user.password())
                .build();
        CompletableFuture<String> token = new CompletableFuture<>();
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (Client client : clients.values()) {
            calls.add(client.call(AuthGrpc.getAuthenticateMethod(), request).whenComplete((response, failure) -> {
                if (failure == null) {
                    token.complete(response.getToken());
                } else if (Status.fromThrowable(failure).getCode() == Status.Code.INVALID_ARGUMENT) {
                    token.completeExceptionally(failure);
                } else if (String.valueOf(failure.getMessage()).contains("authentication is not enabled")) {
                    token.complete("");
                }
            }));
        }
        try {
            await(CompletableFuture.anyOf(token, CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))));
            if (!token.getNow("").isEmpty()) {
                headers.put(TOKEN, token.join());
            }
        } catch (IOException e) {
            loginFailure = "cannot log in with spec.clientAuthSecret: " + e.getMessage();
        }
    }

    private Client member(String name) {
        return Objects.requireNonNull(clients.get(name), name)
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private String explain(IOException failure) {
        String message = String.valueOf(failure.getMessage());
        if (!message.contains("user name is empty") && !message.contains("etcdserver: permission denied")) {
            return message;
        }
        return Objects.requireNonNullElse(
                loginFailure, message + "; set spec.clientAuthSecret to a Secret of a user with the root role");
    }

    private static CompletableFuture<Report> report(Client client, StatusResponse status, List<Alarm> alarms) {
        long cluster = status.getHeader().getClusterId();
        long id = status.getHeader().getMemberId();
        if (status.getIsLearner()) {
            return CompletableFuture.completedFuture(new Report(
                    cluster,
                    id,
                    status.getLeader(),
                    status.getRaftTerm(),
                    status.getVersion(),
                    false,
                    List.of(),
                    alarms));
        }
        CompletableFuture<Boolean> read = status.getLeader() == 0
                ? CompletableFuture.completedFuture(false)
                : client.range(HEALTH).handle((response, failure) -> failure == null || deniedAfterQuorum(failure));
        return read.thenCompose(linearizable -> client.call(
                        ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
                .thenApply(list -> {
                    List<Member> members = list.getMembersList();
                    return new Report(
                            cluster,
                            id,
                            status.getLeader(),
                            status.getRaftTerm(),
                            status.getVersion(),
                            linearizable,
                            members,
                            alarms);
                }));
    }

    /** etcd checks permissions after the read index, so these refusals show a quorum too. */
    private static boolean deniedAfterQuorum(Throwable failure) {
        Status status = Status.fromThrowable(failure);
        return status.getCode() == Status.Code.PERMISSION_DENIED
                || "etcdserver: user name is empty".equals(status.getDescription());
    }

    @Override
    public void add(String via, String peerUrl, boolean learner) throws IOException {
        MemberAddRequest request = MemberAddRequest.newBuilder()
                .addPeerURLs(peerUrl)
                .setIsLearner(learner)
                .build();
        call(via, ClusterGrpc.getMemberAddMethod(), request, CHANGE_TIMEOUT);
    }

    @Override
    public void promote(String via, long id) throws IOException {
        MemberPromoteRequest request =
                MemberPromoteRequest.newBuilder().setID(id).build();
        call(via, ClusterGrpc.getMemberPromoteMethod(), request, CHANGE_TIMEOUT);
    }

    @Override
    public void remove(String via, long id) throws IOException {
        MemberRemoveRequest request = MemberRemoveRequest.newBuilder().setID(id).build();
        call(via, ClusterGrpc.getMemberRemoveMethod(), request, CHANGE_TIMEOUT);
    }

    @Override
    public void moveLeader(String leader, long id) throws IOException {
        MoveLeaderRequest request =
                MoveLeaderRequest.newBuilder().setTargetID(id).build();
        call(leader, MaintenanceGrpc.getMoveLeaderMethod(), request, CHANGE_TIMEOUT);
    }

    @Override
    public void defragment(String member) throws IOException {
        call(member, MaintenanceGrpc.getDefragmentMethod(), DefragmentRequest.getDefaultInstance(), DEFRAGMENT_TIMEOUT);
    }

    private <Q, R> void call(String via, MethodDescriptor<Q, R> method, Q request, Duration timeout)
            throws IOException {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
        try {
            await(member(via).call(method, request, options));
        } catch (IOException e) {
            throw new IOException(method.getBareMethodName() + " failed: " + explain(e), e);
        }
    }

    private static <T> T await(CompletableFuture<T> call) throws IOException {
        try {
            return call.get();
        } catch (ExecutionException e) {
            Status status = Status.fromThrowable(e);
            if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
                throw new IOException("timed out", e);
            }
            String description = Objects.requireNonNullElse(
                    status.getDescription(), status.getCode().name());
            Throwable cause = status.getCause();
            throw new IOException(cause == null ? description : description + ": " + FailureText.of(cause), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    @Override
    public void close() {
        httpThreads.shutdownNow();
        clients.values().forEach(Client::close);
        if (connection != null) {
            connection.close();
        }
    }
}
