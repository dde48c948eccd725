package dev.quoin.compat.hardship;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** One client that renews many leases on one stream, each after a third of its TTL. Each lease has a key. */
final class ManyLeases implements StreamObserver<LeaseKeepAliveResponse> {

    private static final long TTL_SECONDS = 10;
    private static final long RENEWAL_NANOS = TimeUnit.SECONDS.toNanos(TTL_SECONDS) / 3;
    private static final long HOLD_MILLIS = TimeUnit.SECONDS.toMillis(TTL_SECONDS) * 3 / 2;

    /** As in etcd's Go client. */
    private static final long SEND_MILLIS = 500;

    private final Client client;

    /** When each lease is renewed next, in {@link System#nanoTime}. */
    private final Map<Long, Long> due = new ConcurrentHashMap<>();

    private @Nullable StreamObserver<LeaseKeepAliveRequest> stream;
    private volatile boolean ended;

    /** The longest time by which this client was late with a renewal. It tells a busy machine from a fault. */
    private final AtomicLong lateNanos = new AtomicLong();

    private ManyLeases(Client client) {
        this.client = client;
    }

    /** Runs one client at each of the members at the same time. Throws NOT_FOUND if a lease expires. */
    static void keep(List<Server> members, int count) {
        Bursts.inParallel(members.size(), index -> {
            try (Client client = new Client(members.get(index))) {
                new ManyLeases(client).keep(members.get(index).name(), count);
            }
        });
    }

    /** Waits until the keys of all leases that are no longer renewed are gone. */
    static void awaitExpiry(Server member) {
        RangeRequest keys = Calls.list("leased/").toBuilder().setCountOnly(true).build();
        try (Client client = new Client(member)) {
            Await.until(
                    "the leases to expire", () -> client.keyValues().range(keys).getCount() == 0);
        }
    }

    private void keep(String member, int count) throws IOException {
        String prefix = "leased/" + member + "/" + Calls.retried(client, client::revision) + "/";
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try {
            Future<?> renewals = timer.scheduleWithFixedDelay(this::renew, 0, SEND_MILLIS, TimeUnit.MILLISECONDS);
            Bursts.inParallel(count, index -> grant(prefix + index));
            Await.millis(HOLD_MILLIS);
            if (renewals.isDone()) {
                throw new AssertionError("the renewals ended early: " + Calls.result(renewals));
            }
            RangeRequest keys =
                    Calls.list(prefix).toBuilder().setCountOnly(true).build();
            long left =
                    Calls.retried(client, () -> client.keyValues().range(keys)).getCount();
            if (left != count) {
                throw Status.NOT_FOUND
                        .withDescription(
                                left + " of " + count + " leases are left at " + member + "; the client was up to "
                                        + TimeUnit.NANOSECONDS.toMillis(lateNanos.get()) + " ms late")
                        .asRuntimeException();
            }
        } finally {
            timer.shutdownNow();
        }
    }

    private void grant(String key) {
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build();
        long id =
                Calls.retried(client, () -> client.leases().leaseGrant(request)).getID();
        due.put(id, System.nanoTime());
        Calls.retried(
                client,
                () -> client.keyValues()
                        .put(Calls.put(key, Calls.bytes("")).setLease(id).build()));
    }

    private void renew() {
        long now = System.nanoTime();
        if (stream == null || ended) {
            ended = false;
            stream = LeaseGrpc.newStub(client.channel()).leaseKeepAlive(this);
            due.replaceAll((id, time) -> now);
        }
        for (Map.Entry<Long, Long> lease : due.entrySet()) {
            if (now - lease.getValue() >= 0) {
                lateNanos.accumulateAndGet(System.nanoTime() - lease.getValue(), Math::max);
                lease.setValue(now + RENEWAL_NANOS);
                stream.onNext(
                        LeaseKeepAliveRequest.newBuilder().setID(lease.getKey()).build());
            }
        }
    }

    @Override
    public void onNext(LeaseKeepAliveResponse response) {
        if (response.getTTL() <= 0) {
            due.remove(response.getID());
        }
    }

    @Override
    public void onError(Throwable error) {
        ended = true;
    }

    @Override
    public void onCompleted() {
        ended = true;
    }
}
