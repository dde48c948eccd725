package dev.quoin.compat.archive;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.rpc.authpb.Permission;
import dev.quoin.rpc.etcdserverpb.AuthEnableRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleDeleteRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserChangePasswordRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserGrantRoleRequest;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import io.grpc.Status;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Seeded requests of all kinds that change a snapshot. Some of them are refused when they are applied. */
final class RandomWrites {

    static final String PASSWORD = "never-in-the-archive";

    private final Client client;
    private final Random random;

    RandomWrites(Client client, Random random) {
        this.client = client;
        this.random = random;
    }

    void enableAuth() {
        client.call(
                        AuthGrpc.getUserAddMethod(),
                        AuthUserAddRequest.newBuilder()
                                .setName("root")
                                .setPassword(PASSWORD)
                                .build())
                .join();
        client.call(
                        AuthGrpc.getUserGrantRoleMethod(),
                        AuthUserGrantRoleRequest.newBuilder()
                                .setUser("root")
                                .setRole("root")
                                .build())
                .join();
        client.call(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance())
                .join();
    }

    void run(int count, long revision) {
        for (int i = 0; i < count; i++) {
            try {
                next(revision).join();
            } catch (CompletionException e) {
                assertThat(Status.fromThrowable(e).getCode())
                        .as(e.toString())
                        .isIn(
                                Status.Code.NOT_FOUND,
                                Status.Code.FAILED_PRECONDITION,
                                Status.Code.OUT_OF_RANGE,
                                Status.Code.UNAVAILABLE);
            }
        }
    }

    private CompletableFuture<?> next(long revision) {
        String user = "u" + random.nextInt(3);
        String role = "r" + random.nextInt(3);
        return switch (random.nextInt(24)) {
            case 0, 1 ->
                client.call(
                        LeaseGrpc.getLeaseGrantMethod(),
                        LeaseGrantRequest.newBuilder()
                                .setID(lease())
                                .setTTL(3_000 + random.nextInt(99))
                                .build());
            case 2 ->
                client.call(
                        LeaseGrpc.getLeaseRevokeMethod(),
                        LeaseRevokeRequest.newBuilder().setID(lease()).build());
            case 3 ->
                client.call(
                        KVGrpc.getCompactMethod(),
                        CompactionRequest.newBuilder()
                                .setRevision(Math.max(1, revision - random.nextInt(20)))
                                .build());
            case 4 ->
                client.call(
                        AuthGrpc.getUserAddMethod(),
                        AuthUserAddRequest.newBuilder()
                                .setName(user)
                                .setPassword(PASSWORD)
                                .build());
            case 5 ->
                client.call(
                        AuthGrpc.getUserChangePasswordMethod(),
                        AuthUserChangePasswordRequest.newBuilder()
                                .setName(user)
                                .setPassword(PASSWORD + 1)
                                .build());
            case 6 ->
                client.call(
                        AuthGrpc.getRoleAddMethod(),
                        AuthRoleAddRequest.newBuilder().setName(role).build());
            case 7 ->
                client.call(
                        AuthGrpc.getRoleGrantPermissionMethod(),
                        AuthRoleGrantPermissionRequest.newBuilder()
                                .setName(role)
                                .setPerm(Permission.newBuilder().setKey(key()))
                                .build());
            case 8 ->
                client.call(
                        AuthGrpc.getUserGrantRoleMethod(),
                        AuthUserGrantRoleRequest.newBuilder()
                                .setUser(user)
                                .setRole(role)
                                .build());
            case 9 ->
                client.call(
                        AuthGrpc.getRoleDeleteMethod(),
                        AuthRoleDeleteRequest.newBuilder().setRole(role).build());
            case 10 -> client.delete(delete());
            case 11, 12, 13, 14 ->
                client.txn(txn().addSuccess(RequestOp.newBuilder()
                                .setRequestTxn(TxnRequest.newBuilder()
                                        .addSuccess(RequestOp.newBuilder()
                                                .setRequestPut(put().setKey(Keys.of("/nested"))))))
                        .build());
            default -> client.put(put().build());
        };
    }

    private TxnRequest.Builder txn() {
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(key())
                        .setTarget(Compare.CompareTarget.VERSION)
                        .setResult(Compare.CompareResult.GREATER)
                        .setVersion(0))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put()))
                .addFailure(RequestOp.newBuilder().setRequestDeleteRange(delete()));
    }

    private PutRequest.Builder put() {
        return PutRequest.newBuilder()
                .setKey(key())
                .setValue(Keys.of("v" + random.nextLong()))
                .setLease(random.nextInt(3) == 0 ? lease() : 0);
    }

    private DeleteRangeRequest delete() {
        ByteString prefix = key().substring(0, 3);
        return DeleteRangeRequest.newBuilder()
                .setKey(prefix)
                .setRangeEnd(Keys.prefixEnd(prefix))
                .build();
    }

    private ByteString key() {
        return Keys.of("/" + random.nextInt(8) + "/" + random.nextInt(5));
    }

    private long lease() {
        return 1L + random.nextInt(4);
    }
}
