package dev.quoin.compat.auth;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.quoin.compat.Credentials;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.AuthenticateResponse;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import dev.quoin.rpc.grpc.health.HealthGrpc;
import dev.quoin.rpc.grpc.v3electionpb.ElectionGrpc;
import dev.quoin.rpc.grpc.v3lockpb.LockGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Calls any RPC by name, with a request in protobuf's text format and a token. */
final class Rpcs implements AutoCloseable {
    /** By {@code Service/Method}. */
    static final Map<String, MethodDescriptor<Message, Message>> ALL = Stream.of(
                    KVGrpc.getServiceDescriptor(),
                    WatchGrpc.getServiceDescriptor(),
                    LeaseGrpc.getServiceDescriptor(),
                    ClusterGrpc.getServiceDescriptor(),
                    MaintenanceGrpc.getServiceDescriptor(),
                    AuthGrpc.getServiceDescriptor(),
                    LockGrpc.getServiceDescriptor(),
                    ElectionGrpc.getServiceDescriptor(),
                    HealthGrpc.getServiceDescriptor())
            .flatMap(service -> service.getMethods().stream())
            .collect(Collectors.toUnmodifiableMap(
                    method -> method.getFullMethodName().replaceFirst(".*\\.", ""), Rpcs::untyped));

    private static final long CALL_SECONDS_MAX = 60;

    private final ManagedChannel channel;

    Rpcs(Server server) {
        channel = ManagedChannelBuilder.forAddress("127.0.0.1", server.clientPort())
                .usePlaintext()
                .build();
    }

    static Message request(String method, String text) {
        var marshaller =
                (MethodDescriptor.PrototypeMarshaller<Message>) ALL.get(method).getRequestMarshaller();
        Message.Builder builder = marshaller.getMessagePrototype().newBuilderForType();
        try {
            TextFormat.merge(text, builder);
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(method + " " + text, e);
        }
        return builder.build();
    }

    /** The first response; throws the status of a call that ends without one. */
    Message call(String token, String method, String text) {
        CallOptions options =
                CallOptions.DEFAULT.withWaitForReady().withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS);
        ClientCall<Message, Message> call = new Credentials(token).interceptCall(ALL.get(method), options, channel);
        CompletableFuture<Message> first = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(Message message) {
                        first.complete(message);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        first.completeExceptionally(status.asRuntimeException());
                    }
                },
                new Metadata());
        call.request(2);
        call.sendMessage(request(method, text));
        call.halfClose();
        try {
            return first.join();
        } catch (CompletionException e) {
            throw new StatusRuntimeException(Status.fromThrowable(e));
        } finally {
            call.cancel("answered", null);
        }
    }

    /** The first response or the status, as text. */
    String outcome(String token, String method, String text) {
        try {
            return "OK " + call(token, method, text);
        } catch (StatusRuntimeException e) {
            return e.getMessage();
        }
    }

    String login(String user, String password) {
        String request = "name: '%s' password: '%s'".formatted(user, password);
        return ((AuthenticateResponse) call("", "Auth/Authenticate", request)).getToken();
    }

    /** Adds a user with a role of the same name that may read and write the keys below {@code /NAME/}. */
    void addUser(String token, String name, String password) {
        call(token, "Auth/UserAdd", "name: '%s' password: '%s'".formatted(name, password));
        addOwnRole(token, name);
    }

    /** The same for a user who logs in through an authenticator. */
    void addUserWithoutPassword(String token, String name) {
        call(token, "Auth/UserAdd", "name: '%s' options { no_password: true }".formatted(name));
        addOwnRole(token, name);
    }

    private void addOwnRole(String token, String name) {
        call(token, "Auth/RoleAdd", "name: '%s'".formatted(name));
        call(
                token,
                "Auth/RoleGrantPermission",
                "name: '%1$s' perm { permType: READWRITE key: '/%1$s/' range_end: '/%1$s0' }".formatted(name));
        call(token, "Auth/UserGrantRole", "user: '%1$s' role: '%1$s'".formatted(name));
    }

    /** Enables authentication; root's token. */
    String enable(String rootPassword) {
        addUser("", "root", rootPassword);
        call("", "Auth/AuthEnable", "");
        return login("root", rootPassword);
    }

    @SuppressWarnings("unchecked") // the stubs of protobuf take messages only
    private static MethodDescriptor<Message, Message> untyped(MethodDescriptor<?, ?> method) {
        return (MethodDescriptor<Message, Message>) method;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
