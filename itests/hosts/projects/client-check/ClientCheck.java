package example;

import com.google.protobuf.Message;
import dev.quoin.client.Client;
import dev.quoin.client.ClientTls;
import dev.quoin.client.Keys;
import dev.quoin.client.Lease;
import dev.quoin.client.Ownership;
import dev.quoin.client.Watch;
import dev.quoin.rpc.etcdserverpb.AuthenticateRequest;
import dev.quoin.rpc.etcdserverpb.MemberListRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** What every host does with the client. It uses only the API of release 1.0.0, and prints what it observes. */
public final class ClientCheck {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    public static void main(String... arguments) throws Exception {
        ClientTls tls = ClientTls.fromFiles(Path.of(System.getenv("CHECK_CA")), null, null, false);
        try (Client client = connect(tls, "secret", MINUTE)) {
            watch(client);
            lock(client);
            var members =
                    ClusterGrpc.newBlockingStub(client.channel()).memberList(MemberListRequest.getDefaultInstance());
            System.out.println("members: " + members.getMembersCount());
        }
        ownChannels();
        System.out.println(
                "wrong password: " + putStatus(connect(tls, "wrong", MINUTE)).getCode());
        Status wrongName = putStatus(connect(tls.withServerName("127.0.0.2"), "secret", Duration.ZERO));
        System.out.println("wrong name: " + wrongName.getCause());
        System.out.println("unverified: "
                + putStatus(connect(ClientTls.fromFiles(null, null, null, true), "secret", MINUTE))
                        .getCode());
    }

    /** Uses the host's gRPC transport if it has one, and otherwise the client's. */
    private static void ownChannels() throws Exception {
        ManagedChannel plain = ManagedChannelBuilder.forTarget(System.getenv("CHECK_PLAIN"))
                .usePlaintext()
                .build();
        Metadata token = new Metadata();
        token.put(
                Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                AuthGrpc.newBlockingStub(plain)
                        .authenticate(AuthenticateRequest.newBuilder()
                                .setName("root")
                                .setPassword("secret")
                                .build())
                        .getToken());
        var trust = TlsChannelCredentials.newBuilder().trustManager(new File(System.getenv("CHECK_CA")));
        ManagedChannel secure = Grpc.newChannelBuilder(
                        System.getenv("CHECK_URL").replace("https://", ""), trust.build())
                .intercept(MetadataUtils.newAttachHeadersInterceptor(token))
                .build();
        System.out.println("own channel: " + putStatus(Client.over(secure)).getCode());
        plain.shutdownNow();
        secure.shutdownNow();
    }

    private static Client connect(ClientTls tls, String password, Duration failover) {
        return Client.builder()
                .endpoints(System.getenv("CHECK_URL"))
                .tls(tls)
                .credentials("root", password)
                .failoverTimeout(failover)
                .requestTimeout(MINUTE)
                .build();
    }

    private static Status putStatus(Client client) {
        try (client) {
            return client.put("plum", "blue")
                    .thenApply(response -> Status.OK)
                    .exceptionally(Status::fromThrowable)
                    .join();
        }
    }

    private static void watch(Client client) throws Exception {
        CompletableFuture<KeyValue> changed = new CompletableFuture<>();
        try (Watch watch = client.watch(
                Keys.watchOfPrefix(Keys.of("pear")).build(),
                response -> response.getEventsList().forEach(event -> changed.complete(event.getKv())))) {
            watch.created().get();
            client.put("pear", "green").get();
            KeyValue pear = changed.get();
            Message value = pear.toBuilder().clear().setValue(pear.getValue()).build();
            System.out.println("watched: " + pear.getDescriptorForType().getName() + " "
                    + value.toString().strip());
        }
    }

    private static void lock(Client client) throws Exception {
        try (Lease first = client.lease(MINUTE).get();
                Lease second = client.lease(MINUTE).get()) {
            CompletableFuture<Long> renewed = new CompletableFuture<>();
            client.keepAlive(first.id(), response -> renewed.complete(response.getTTL()));
            System.out.println("renewed: " + renewed.get());
            Ownership held = client.lock("jobs", first).get();
            CompletableFuture<Ownership> next = client.lock("jobs", second);
            first.revoke().get();
            System.out.println("locks held: " + isHeld(client, held) + " " + isHeld(client, next.get()));
            second.revoke().get();
        }
    }

    private static boolean isHeld(Client client, Ownership lock) {
        return client.txn(TxnRequest.newBuilder().addCompare(lock.fence()).build())
                .join()
                .getSucceeded();
    }
}
