package dev.quoin.benchmark;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import dev.quoin.rpc.authpb.Permission;
import dev.quoin.rpc.etcdserverpb.AuthDisableRequest;
import dev.quoin.rpc.etcdserverpb.AuthEnableRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserGrantRoleRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserListRequest;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The jobs of {@link GrowthRows}. Each prepares its data, and returns the server's CPU seconds for the job alone. */
final class GrowthJobs {
    private static final int KEYS_PER_WATCHER = 30;
    private static final int WATCHERS_PER_STREAM = 500;
    private static final int PUTS_AT_ONCE = 100;
    private static final ByteString FIRST = ByteString.copyFromUtf8("/t/");
    private static final ByteString END = ByteString.copyFromUtf8("/t0");

    private final ServerProcess server;
    private final ManagedChannel channel;
    private final KVGrpc.KVBlockingStub keys;
    private final Arrivals arrivals = new Arrivals();

    GrowthJobs(ServerProcess server, ManagedChannel channel) {
        this.server = server;
        this.channel = channel;
        this.keys = KVGrpc.newBlockingStub(channel);
    }

    /** Removes the keys and the history of the last job. */
    void clear() {
        fill(1, 1, 0);
        compact(deleteAll());
    }

    double deletionUnderWatchers(int watchers) throws IOException, InterruptedException {
        fill(watchers, KEYS_PER_WATCHER, 0);
        watch(watchers, 0);
        arrivals.await(watchers);
        double before = server.settledCpuSeconds();
        deleteAll();
        arrivals.await(watchers * KEYS_PER_WATCHER);
        return server.settledCpuSeconds() - before;
    }

    double resumingWatchers(int watchers) throws IOException, InterruptedException {
        long start = list() + 1;
        fill(watchers, KEYS_PER_WATCHER, 0);
        double before = server.settledCpuSeconds();
        watch(watchers, start);
        arrivals.await(watchers * (1 + KEYS_PER_WATCHER));
        return server.settledCpuSeconds() - before;
    }

    double leasedPuts(int roles) throws IOException {
        long lease = LeaseGrpc.newBlockingStub(channel)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(86_400).build())
                .getID();
        fill(roles, 10, lease);
        AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(channel);
        AuthOperation.addUsers(auth);
        String user = "roles-" + roles;
        if (!auth.userList(AuthUserListRequest.getDefaultInstance())
                .getUsersList()
                .contains(user)) {
            addUser(auth, user, roles);
        }
        auth.authEnable(AuthEnableRequest.getDefaultInstance());
        KVGrpc.KVBlockingStub asUser = keys.withInterceptors(AuthOperation.token(auth, user));
        double before = server.settledCpuSeconds();
        for (int i = 0; i < 100; i++) {
            asUser.put(
                    PutRequest.newBuilder().setKey(key(0, "/0")).setLease(lease).build());
        }
        double seconds = server.settledCpuSeconds() - before;
        auth.withInterceptors(AuthOperation.token(auth, "root")).authDisable(AuthDisableRequest.getDefaultInstance());
        return seconds;
    }

    private static void addUser(AuthGrpc.AuthBlockingStub auth, String user, int roles) {
        auth.userAdd(AuthUserAddRequest.newBuilder()
                .setName(user)
                .setPassword(AuthOperation.PASSWORD)
                .build());
        for (int i = 0; i < roles; i++) {
            String role = user + "-" + i;
            auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(role).build());
            auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                    .setName(role)
                    .setPerm(Permission.newBuilder()
                            .setPermType(Permission.Type.READWRITE)
                            .setKey(key(i, "/"))
                            .setRangeEnd(key(i, "0")))
                    .build());
            auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                    .setUser(user)
                    .setRole(role)
                    .build());
        }
    }

    double hotKey(int revisions) throws IOException, InterruptedException {
        long start = list() + 1;
        PutRequest put = PutRequest.newBuilder().setKey(key(0, "/hot")).build();
        KVGrpc.KVFutureStub writer = KVGrpc.newFutureStub(channel);
        double before = server.settledCpuSeconds();
        for (int left = revisions; left > 0; left -= PUTS_AT_ONCE) {
            Stream.generate(() -> writer.put(put))
                    .limit(Math.min(left, PUTS_AT_ONCE))
                    .toList()
                    .forEach(Futures::getUnchecked);
        }
        watch(1, start);
        arrivals.await(1 + revisions);
        compact(list());
        return server.settledCpuSeconds() - before;
    }

    double tombstones(int count) throws IOException {
        fill(count, 1, 0);
        double before = server.settledCpuSeconds();
        deleteAll();
        for (int i = 0; i < 20; i++) {
            list();
        }
        // From 3.5 on, a compaction keeps the tombstones of its own revision.
        clear();
        return server.settledCpuSeconds() - before;
    }

    private static ByteString key(int prefix, String suffix) {
        return FIRST.concat(ByteString.copyFromUtf8((1_000_000 + prefix) + suffix));
    }

    /** Writes to the prefixes in turn, so that the events of each are spread over the whole history. */
    private void fill(int prefixes, int keysOfEach, long lease) {
        int count = prefixes * keysOfEach;
        for (int from = 0; from < count; from += PUTS_AT_ONCE) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = from; i < Math.min(count, from + PUTS_AT_ONCE); i++) {
                txn.addSuccessBuilder()
                        .getRequestPutBuilder()
                        .setKey(key(i % prefixes, "/" + i / prefixes))
                        .setLease(lease);
            }
            keys.txn(txn.build());
        }
    }

    /** Lists the first key, and returns the store's revision. */
    private long list() {
        return keys.range(RangeRequest.newBuilder()
                        .setKey(FIRST)
                        .setRangeEnd(END)
                        .setLimit(1)
                        .build())
                .getHeader()
                .getRevision();
    }

    private long deleteAll() {
        return keys.deleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(FIRST)
                        .setRangeEnd(END)
                        .build())
                .getHeader()
                .getRevision();
    }

    private void compact(long revision) {
        keys.compact(CompactionRequest.newBuilder()
                .setRevision(revision)
                .setPhysical(true)
                .build());
    }

    private void watch(int prefixes, long start) {
        for (int from = 0; from < prefixes; from += WATCHERS_PER_STREAM) {
            StreamObserver<WatchRequest> stream = WatchGrpc.newStub(channel).watch(arrivals);
            for (int i = from; i < Math.min(prefixes, from + WATCHERS_PER_STREAM); i++) {
                stream.onNext(WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder()
                                .setKey(key(i, "/"))
                                .setRangeEnd(key(i, "0"))
                                .setStartRevision(start))
                        .build());
            }
        }
    }

    /** Counts created watchers and events. */
    private static final class Arrivals implements StreamObserver<WatchResponse> {
        private final Semaphore arrived = new Semaphore(0);
        private volatile @Nullable Throwable failure;

        @Override
        public void onNext(WatchResponse response) {
            if (response.getCanceled()) {
                failure = new IOException("a watcher was canceled: " + response);
            } else {
                arrived.release(response.getCreated() ? 1 : response.getEventsCount());
            }
        }

        @Override
        public void onError(Throwable cause) {
            failure = cause;
        }

        @Override
        public void onCompleted() {
            failure = new IOException("the server ended a watch stream");
        }

        void await(int count) throws IOException, InterruptedException {
            for (long seconds = 0; !arrived.tryAcquire(count, 1, TimeUnit.SECONDS); seconds++) {
                if (failure != null || seconds > ServerProcess.STEP_LIMIT.toSeconds()) {
                    throw new IOException(
                            "only " + arrived.availablePermits() + " of " + count + " deliveries arrived", failure);
                }
            }
        }
    }
}
