package dev.quoin.operator.cluster;

import com.google.protobuf.ByteString;
import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import dev.quoin.operator.runtime.EtcdConnection;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Calls members over gRPC. */
final class GrpcEtcdAdmin implements EtcdAdmin {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration DEFRAGMENT_TIMEOUT = Duration.ofMinutes(10);
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final RangeRequest HEALTH =
            RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("health")).build();

    private final @Nullable EtcdConnection connection;
    private final Map<String, Client> clients = new TreeMap<>();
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
        return admin;
    }

    @Override
    public Survey survey() {
        Map<String, CompletableFuture<Report>> calls = new TreeMap<>();
        if (login != null) {
            logIn(login);
        }
        for (String name : clients.keySet()) {
            Client client = member(name);
            calls.put(
                    name,
                    client.call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
                            .thenCompose(status -> report(client, status)));
        }
        Survey survey = new Survey(new TreeMap<>(), new TreeMap<>());
        calls.forEach((name, call) -> {
            try {
                survey.reports().put(name, await(call));
            } catch (IOException e) {
                survey.errors().put(name, explain(e));
            }
        });
        return survey;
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

    private static CompletableFuture<Report> report(Client client, StatusResponse status) {
        long cluster = status.getHeader().getClusterId();
        long id = status.getHeader().getMemberId();
        if (status.getIsLearner()) {
            return CompletableFuture.completedFuture(new Report(
                    cluster, id, status.getLeader(), status.getRaftTerm(), status.getVersion(), false, List.of()));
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
                            members);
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
            throw new IOException(cause == null ? description : description + ": " + cause.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    @Override
    public void close() {
        clients.values().forEach(Client::close);
        if (connection != null) {
            connection.close();
        }
    }
}
