package dev.quoin.benchmark;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The load of a quiet cluster, without TLS. One client reads and updates values of 12 kB on 500 keys, through each member in turn.
 * Every second another client connects, watches a key, and keeps a lease alive for longer than its TTL; then it leaves.
 */
final class OrdinaryLoad implements AutoCloseable {
    private static final int KEYS = 500;
    private static final int VALUE_BYTES = 12_000;
    private static final int TTL_SECONDS = 15;
    private static final int RENEWALS = 4;
    private static final int DEADLINE_SECONDS = 5;

    private final List<Integer> ports;
    private final List<ManagedChannel> channels;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final SplittableRandom random = new SplittableRandom(1);
    private final AtomicLong updates = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private final AtomicLong lostLeases = new AtomicLong();

    private OrdinaryLoad(List<Integer> ports) {
        this.ports = ports;
        this.channels = ports.stream().map(OrdinaryLoad::connect).toList();
    }

    /**
     * Starts the load on the members that {@link Outages} spares. An update that takes longer than its interval delays the next one, and
     * the lost time is not made up.
     */
    static OrdinaryLoad start(ClusterProcesses cluster, int updatesPerSecond) {
        // A leader does more than a follower, so the measured members must include it.
        cluster.moveLeaderTo(cluster.members().getFirst());
        OrdinaryLoad load = new OrdinaryLoad(
                Outages.spared(cluster).stream().map(ServerProcess::port).toList());
        load.repeat(Duration.ofSeconds(1).dividedBy(updatesPerSecond), load::update);
        load.repeat(Duration.ofSeconds(1), number -> load.threads.execute(() -> load.attempt(load::holdLease, number)));
        return load;
    }

    long updates() {
        return updates.get();
    }

    long failures() {
        return failures.get();
    }

    long lostLeases() {
        return lostLeases.get();
    }

    @FunctionalInterface
    private interface Step {
        void run(int number) throws InterruptedException;
    }

    private void repeat(Duration interval, Step step) {
        threads.execute(() -> {
            for (int number = 0; !threads.isShutdown(); number++) {
                long next = System.nanoTime() + interval.toNanos();
                attempt(step, number);
                attempt(unused -> TimeUnit.NANOSECONDS.sleep(next - System.nanoTime()), number);
            }
        });
    }

    private void attempt(Step step, int number) {
        try {
            step.run(number);
        } catch (StatusRuntimeException e) {
            if (!threads.isShutdown()) {
                failures.incrementAndGet();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void update(int number) {
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channels.get(number % channels.size()))
                .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS);
        ByteString key = key(number);
        RangeResponse read = kv.range(RangeRequest.newBuilder().setKey(key).build());
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        TxnRequest update = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(key)
                        .setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(
                                read.getKvsCount() == 0 ? 0 : read.getKvs(0).getModRevision()))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(value))))
                .build();
        (kv.txn(update).getSucceeded() ? updates : failures).incrementAndGet();
    }

    private void holdLease(int number) throws InterruptedException {
        ManagedChannel channel = connect(ports.get(number % ports.size()));
        try {
            watch(channel, key(number));
            long lease = LeaseGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
                    .leaseGrant(
                            LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build())
                    .getID();
            for (int i = 0; i < RENEWALS; i++) {
                TimeUnit.SECONDS.sleep(TTL_SECONDS / 3);
                // A lost lease stays lost, so only the last renewal counts it.
                attempt(renewal -> renew(channel, lease, renewal == RENEWALS - 1), i);
            }
        } finally {
            channel.shutdownNow();
        }
    }

    private void renew(ManagedChannel channel, long lease, boolean last) {
        long ttl = ClientCalls.blockingUnaryCall(
                        channel,
                        LeaseGrpc.getLeaseKeepAliveMethod(),
                        CallOptions.DEFAULT.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS),
                        LeaseKeepAliveRequest.newBuilder().setID(lease).build())
                .getTTL();
        if (last && ttl <= 0) {
            lostLeases.incrementAndGet();
        }
    }

    private static void watch(ManagedChannel channel, ByteString key) {
        ClientCall<WatchRequest, WatchResponse> call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<WatchResponse>() {}, new Metadata());
        call.request(Integer.MAX_VALUE);
        call.sendMessage(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key))
                .build());
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("/objects/" + number % KEYS);
    }

    private static ManagedChannel connect(int port) {
        return NettyChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .directExecutor()
                .build();
    }

    @Override
    public void close() {
        threads.shutdownNow();
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
