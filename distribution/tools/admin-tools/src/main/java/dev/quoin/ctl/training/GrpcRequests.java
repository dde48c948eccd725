package dev.quoin.ctl.training;

import com.google.protobuf.ByteString;
import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.client.Watch;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import dev.quoin.rpc.grpc.v3lockpb.LockGrpc;
import dev.quoin.rpc.v3lockpb.LockRequest;
import dev.quoin.rpc.v3lockpb.UnlockRequest;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * One client of the v3 API. Its requests vary at random in size and options, because the JVM compiles a method again as soon as a
 * request takes a branch that the profile lacks.
 */
final class GrpcRequests implements Visitor {
    private static final int KEYS = 40;
    private static final long LEASE_SECONDS = 3_600;
    private static final int RENEWALS = 3;
    private static final ByteString SHARED = Keys.of("/shared/");

    private final Client client;
    private final SplittableRandom random;
    private final ByteString prefix;
    private final long lease;
    private final List<Watch> watches = new ArrayList<>();
    private final BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> renewals;

    GrpcRequests(Client client, int number) {
        this.client = client;
        random = new SplittableRandom(number);
        prefix = Keys.of("/registry/" + number + "/");
        lease = grant();
        renewals = ClientCalls.blockingBidiStreamingCall(
                client.channel(), LeaseGrpc.getLeaseKeepAliveMethod(), CallOptions.DEFAULT);
        watches.add(watch(Keys.watchOfPrefix(SHARED)));
        watches.add(watch(WatchCreateRequest.newBuilder().setKey(key())));
        if (number % 2 == 0) {
            watches.add(watch(Keys.watchOfPrefix(prefix).setPrevKv(number % 4 == 0)));
        }
    }

    @Override
    public void visit() throws InterruptedException, StatusException {
        ByteString key = key();
        long revision =
                call(KVGrpc.getPutMethod(), put(key).build()).getHeader().getRevision();
        call(KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(key).build());
        call(KVGrpc.getTxnMethod(), update(key, oneIn(4) ? revision - 1 : revision));
        call(
                KVGrpc.getRangeMethod(),
                RangeRequest.newBuilder().setKey(key()).setSerializable(true).build());
        call(KVGrpc.getPutMethod(), put(oneIn(8) ? SHARED.concat(key) : key()).build());
        call(KVGrpc.getRangeMethod(), list(revision));
        call(KVGrpc.getTxnMethod(), batch());
        call(KVGrpc.getDeleteRangeMethod(), deletion());
        for (int i = 0; i < RENEWALS; i++) {
            renewals.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
            renewals.read();
        }
        switch (random.nextInt(4)) {
            case 0 -> useLease();
            case 1 -> watch(WatchCreateRequest.newBuilder().setKey(key)).close();
            case 2 ->
                watch(Keys.watchOfPrefix(prefix).setStartRevision(Math.max(1, revision - 200)))
                        .close();
            default -> useLock();
        }
    }

    private void useLease() {
        long id = grant();
        call(KVGrpc.getPutMethod(), put(key()).setLease(id).build());
        call(
                LeaseGrpc.getLeaseTimeToLiveMethod(),
                LeaseTimeToLiveRequest.newBuilder().setID(id).build());
        call(
                LeaseGrpc.getLeaseRevokeMethod(),
                LeaseRevokeRequest.newBuilder().setID(id).build());
        call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
    }

    private void useLock() {
        LockRequest lock = LockRequest.newBuilder()
                .setName(Keys.of("lock" + random.nextInt(3)))
                .setLease(lease)
                .build();
        ByteString held = call(LockGrpc.getLockMethod(), lock).getKey();
        call(LockGrpc.getUnlockMethod(), UnlockRequest.newBuilder().setKey(held).build());
    }

    private long grant() {
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build();
        return call(LeaseGrpc.getLeaseGrantMethod(), request).getID();
    }

    private Watch watch(WatchCreateRequest.Builder request) {
        Watch watch = client.watch(request.build(), _ -> {});
        watch.created().join();
        return watch;
    }

    private PutRequest.Builder put(ByteString key) {
        return PutRequest.newBuilder()
                .setKey(key)
                .setValue(Keys.of(Visitor.value(random)))
                .setPrevKv(oneIn(8))
                .setLease(oneIn(16) ? lease : 0);
    }

    /** Kubernetes writes in this way. */
    private TxnRequest update(ByteString key, long revision) {
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(key)
                        .setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(revision))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put(key)))
                .addFailure(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(key)))
                .build();
    }

    private TxnRequest batch() {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        if (oneIn(2)) {
            txn.addCompareBuilder()
                    .setKey(key())
                    .setTarget(oneIn(2) ? Compare.CompareTarget.CREATE : Compare.CompareTarget.VERSION)
                    .setResult(oneIn(2) ? Compare.CompareResult.GREATER : Compare.CompareResult.EQUAL);
        }
        boolean reads = oneIn(4);
        random.ints(0, KEYS).distinct().limit(1 + random.nextInt(4)).forEach(number -> {
            RequestOp.Builder operation = txn.addSuccessBuilder();
            if (reads) {
                operation.getRequestRangeBuilder().setKey(key(number));
            } else if (oneIn(8)) {
                operation.getRequestDeleteRangeBuilder().setKey(key(number));
            } else {
                operation.setRequestPut(put(key(number)));
            }
        });
        return txn.build();
    }

    private RangeRequest list(long revision) {
        return Keys.rangeOfPrefix(oneIn(16) ? Keys.of("/") : prefix)
                .setLimit(oneIn(2) ? 10 : oneIn(2) ? 200 : 0)
                .setCountOnly(oneIn(8))
                .setKeysOnly(oneIn(8))
                .setSerializable(oneIn(8))
                .setRevision(oneIn(8) ? revision : 0)
                .build();
    }

    private DeleteRangeRequest deletion() {
        ByteString key = key();
        return DeleteRangeRequest.newBuilder()
                .setKey(key)
                .setRangeEnd(oneIn(8) ? Keys.prefixEnd(key) : ByteString.EMPTY)
                .setPrevKv(oneIn(4))
                .build();
    }

    private ByteString key() {
        return key(random.nextInt(KEYS));
    }

    private ByteString key(int number) {
        return prefix.concat(Keys.of("object-" + number));
    }

    private boolean oneIn(int times) {
        return random.nextInt(times) == 0;
    }

    private <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
        CallOptions options = oneIn(2)
                ? CallOptions.DEFAULT
                : CallOptions.DEFAULT.withDeadlineAfter(TrainingMember.WAIT_SECONDS_MAX, TimeUnit.SECONDS);
        return ClientCalls.blockingUnaryCall(client.channel(), method, options, request);
    }

    @Override
    public void close() {
        watches.forEach(Watch::close);
        renewals.cancel("the training is over", null);
    }
}
