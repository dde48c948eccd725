package dev.quoin.benchmark;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.authpb.Permission;
import dev.quoin.rpc.etcdserverpb.AuthDisableRequest;
import dev.quoin.rpc.etcdserverpb.AuthEnableRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserGrantRoleRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserListRequest;
import dev.quoin.rpc.etcdserverpb.AuthenticateRequest;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A closed loop of unary calls by a user who is not root. Authentication is enabled for the run and disabled after it.
 *
 * @param storm the password with which other clients log in meanwhile, as fast as they are answered; null for no such clients
 */
record AuthOperation(
        String name,
        int connections,
        int clients,
        long requests,
        Load.RequestSource source,
        @Nullable String storm) implements Operation {
    static final String PASSWORD = "benchmark";

    private static final int STORM_CLIENTS_MAX = 32;

    @Override
    public Figures run(ServerProcess server) throws IOException, InterruptedException {
        try (Connections admin = new Connections(server, 1)) {
            AuthGrpc.AuthBlockingStub auth =
                    AuthGrpc.newBlockingStub(admin.channels().get(0));
            addUsers(auth);
            auth.authEnable(AuthEnableRequest.getDefaultInstance());
            Figures figures =
                    measure(server, token(auth, "user"), admin.channels().get(0));
            auth.withInterceptors(token(auth, "root")).authDisable(AuthDisableRequest.getDefaultInstance());
            return figures;
        }
    }

    private Figures measure(ServerProcess server, ClientInterceptor token, ManagedChannel logins)
            throws IOException, InterruptedException {
        int stormClients = Math.min(STORM_CLIENTS_MAX, clients / 3);
        AtomicBoolean finished = new AtomicBoolean();
        CountDownLatch ended = new CountDownLatch(storm == null ? 0 : stormClients);
        try (Connections to = new Connections(List.of(server), connections, List.of(token))) {
            new Load(to.channels(), clients, source).run(Math.min(requests, 10L * clients));
            for (int i = 0; storm != null && i < stormClients; i++) {
                logIn(logins, login("user", storm), finished, ended);
            }
            Load load = new Load(to.channels(), clients, source);
            double cpuBefore = server.cpuSeconds();
            double seconds = load.run(requests);
            return Figures.of(requests, seconds, server.cpuSeconds() - cpuBefore, load.latencies());
        } finally {
            finished.set(true);
            ended.await(1, TimeUnit.MINUTES);
        }
    }

    private static void logIn(
            ManagedChannel channel, AuthenticateRequest request, AtomicBoolean finished, CountDownLatch ended) {
        if (finished.get()) {
            ended.countDown();
        } else {
            AuthGrpc.newFutureStub(channel)
                    .authenticate(request)
                    .addListener(
                            () -> logIn(channel, request, finished, ended),
                            java.util.concurrent.ForkJoinPool.commonPool());
        }
    }

    static void addUsers(AuthGrpc.AuthBlockingStub auth) {
        if (auth.userList(AuthUserListRequest.getDefaultInstance()).getUsersCount() > 0) {
            return;
        }
        ByteString all = ByteString.copyFrom(new byte[1]);
        for (String name : List.of("root", "user")) {
            auth.userAdd(AuthUserAddRequest.newBuilder()
                    .setName(name)
                    .setPassword(PASSWORD)
                    .build());
            auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
            auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                    .setName(name)
                    .setPerm(Permission.newBuilder()
                            .setPermType(Permission.Type.READWRITE)
                            .setKey(all)
                            .setRangeEnd(all))
                    .build());
            auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                    .setUser(name)
                    .setRole(name)
                    .build());
        }
    }

    static ClientInterceptor token(AuthGrpc.AuthBlockingStub auth, String user) {
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                auth.authenticate(login(user, PASSWORD)).getToken());
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    private static AuthenticateRequest login(String user, String password) {
        return AuthenticateRequest.newBuilder()
                .setName(user)
                .setPassword(password)
                .build();
    }
}
