package dev.quoin.compat.soak;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import dev.quoin.rpc.grpc.v3lockpb.LockGrpc;
import dev.quoin.rpc.mvccpb.Event;
import dev.quoin.rpc.v3lockpb.LockRequest;
import dev.quoin.rpc.v3lockpb.LockResponse;
import io.grpc.CallOptions;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Five updates of 64 kB a second on 100 keys, and three visiting clients a second. A visitor connects, renews a lease, takes a lock with it,
 * watches its lock's key, and reads through the JSON gateway. Half of the visitors revoke their lease; the others just disconnect.
 */
final class SoakLoad implements AutoCloseable {
    static final int UPDATES_A_MINUTE = 300;
    static final String LOCKS = "/visitors/";

    private static final int VISITS_A_MINUTE = 180;
    private static final int KEYS = 100;
    private static final int VALUE_BYTES = 64_000;
    private static final int TTL_SECONDS = 15;

    final AtomicLong updates = new AtomicLong();
    final AtomicLong visits = new AtomicLong();
    final Queue<String> failures = new ConcurrentLinkedQueue<>();

    private final List<Server> members;
    private final List<Client> writers;
    private final List<CompletableFuture<Void>> loops = new ArrayList<>();
    private final SplittableRandom random = new SplittableRandom(1);
    private volatile boolean closed;

    private SoakLoad(List<Server> members) {
        this.members = members;
        this.writers = members.stream().map(Client::new).toList();
    }

    static SoakLoad start(List<Server> members) {
        SoakLoad load = new SoakLoad(members);
        load.repeat(UPDATES_A_MINUTE, load.updates, load::update);
        load.repeat(VISITS_A_MINUTE, load.visits, load::visit);
        return load;
    }

    private interface Step {
        void run(int number) throws IOException;
    }

    private void repeat(int timesAMinute, AtomicLong successes, Step step) {
        Runnable loop = () -> {
            for (int number = 0; !closed; number++) {
                long next = System.nanoTime() + TimeUnit.MINUTES.toNanos(1) / timesAMinute;
                try {
                    step.run(number);
                    successes.incrementAndGet();
                } catch (IOException | StatusRuntimeException e) {
                    failures.add(e.toString());
                }
                while (next - System.nanoTime() > 0) {
                    LockSupport.parkNanos(next - System.nanoTime());
                }
            }
        };
        loops.add(CompletableFuture.runAsync(loop, task -> new Thread(task).start()));
    }

    private void update(int number) {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        writers.get(number % writers.size())
                .keyValues()
                .put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("/objects/" + number % KEYS))
                        .setValue(ByteString.copyFrom(value))
                        .build());
    }

    private void visit(int number) throws IOException {
        Server member = members.get(number % members.size());
        try (Client client = new Client(member)) {
            CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(TTL_SECONDS, TimeUnit.SECONDS);
            long lease = client.leases()
                    .leaseGrant(
                            LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build())
                    .getID();
            LeaseKeepAliveRequest renewal =
                    LeaseKeepAliveRequest.newBuilder().setID(lease).build();
            LeaseKeepAliveResponse unused = ClientCalls.blockingUnaryCall(
                    client.channel(), LeaseGrpc.getLeaseKeepAliveMethod(), options, renewal);
            LockRequest request = LockRequest.newBuilder()
                    .setName(ByteString.copyFromUtf8(LOCKS + number))
                    .setLease(lease)
                    .build();
            LockResponse lock =
                    ClientCalls.blockingUnaryCall(client.channel(), LockGrpc.getLockMethod(), options, request);
            WatchRequest create = WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder().setKey(lock.getKey()))
                    .build();
            Iterator<WatchResponse> watch = ClientCalls.blockingServerStreamingCall(
                    client.channel(), WatchGrpc.getWatchMethod(), options, create);
            assertThat(watch.next().getCreated()).isTrue();
            member.post("/v3/kv/range", "{\"key\":\"YQ==\"}");
            if (number % 2 == 0) {
                client.leases()
                        .leaseRevoke(
                                LeaseRevokeRequest.newBuilder().setID(lease).build());
                assertThat(watch.next().getEvents(0).getType()).isEqualTo(Event.EventType.DELETE);
            }
        }
    }

    /** Waits for that many updates since the start. A loop that a wrong answer has ended fails here. */
    void awaitUpdates(long count) {
        Await.until(Await.LIMIT.multipliedBy(2), () -> count + " updates", () -> updates.get() >= count);
        loops.forEach(loop -> loop.getNow(null));
    }

    @Override
    public void close() {
        closed = true;
        try {
            loops.forEach(CompletableFuture::join);
        } finally {
            writers.forEach(Client::close);
        }
    }
}
